package facts

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// The universe is small, so that records overlap.
const (
	slotCount   = 3
	bucketCount = 2
	stampCount  = 3
	madeAt      = 2
)

var names = []string{"a", "bb"}

func slotOf(bucket ais.BucketID, name string) ais.Slot {
	return ais.Slot((int(bucket) + len(name)) % slotCount)
}

func stamp(n int) ais.Stamp { return ais.MakeStamp(0, 1, 1, uint64(n)) }

func setOf(slots ...ais.Slot) *ais.SlotSet {
	set := &ais.SlotSet{}
	for _, slot := range slots {
		set.Add(slot)
	}
	return set
}

// history is system records as a store writes them. Record i has the LSN i+1.
type history []format.System

func drawHistory(t *rapid.T) (h history) {
	slot := rapid.Map(rapid.IntRange(0, slotCount-1), func(n int) ais.Slot { return ais.Slot(n) })
	bucket := rapid.Map(rapid.IntRange(0, bucketCount-1), func(n int) ais.BucketID { return ais.BucketID(n) })
	upTo := rapid.Map(rapid.IntRange(1, stampCount), stamp)
	kinds := []format.SystemKind{format.SystemFloor, format.SystemFloors, format.SystemPurge, format.SystemPurges, format.SystemMarks,
		format.SystemClaims, format.SystemLoss, format.SystemNameFloor, format.SystemSettled, format.SystemMade, format.SystemVolumeList}
	lost := []*ais.SlotSet{{}, {}} // by volume
	for i := range rapid.IntRange(1, 24).Draw(t, "records") {
		y := format.System{Kind: rapid.SampledFrom(kinds).Draw(t, "kind"), LSN: ais.LSN(i + 1)}
		y.Version = ais.MapVersion(rapid.IntRange(1, 9).Draw(t, "version"))
		y.Slots = setOf(rapid.SliceOfN(slot, 1, slotCount).Draw(t, "slots")...)
		switch y.Kind {
		case format.SystemFloor, format.SystemFloors:
			y.Buckets = rapid.SliceOfN(bucket, 0, bucketCount).Draw(t, "buckets")
			y.All = len(y.Buckets) == 0
			if y.Kind == format.SystemFloor {
				y.Slot = slot.Draw(t, "slot")
				y.Slots = setOf(y.Slot)
				y.Version = 0
			}
		case format.SystemPurge, format.SystemPurges:
			y.From = slot.Draw(t, "from")
			y.To = max(y.From, slot.Draw(t, "to"))
			y.UpTo = upTo.Draw(t, "up to")
			y.Purges = []format.Purge{{From: y.From, To: y.To, UpTo: y.UpTo}}
			if y.Kind == format.SystemPurges {
				other := slot.Draw(t, "other")
				y.Purges = append(y.Purges, format.Purge{From: other, To: other, UpTo: upTo.Draw(t, "up to")})
			}
		case format.SystemMarks:
			y.Above = uint8(i)
		case format.SystemClaims:
			y.Claim = fmt.Sprint("claim ", i)
		case format.SystemLoss:
			y.Volume = ais.VolumeID(rapid.IntRange(0, len(lost)-1).Draw(t, "volume"))
			addSlots(y.Slots, lost[y.Volume])
			lost[y.Volume] = y.Slots
		case format.SystemNameFloor:
			y.Bucket = bucket.Draw(t, "bucket")
			y.Name = rapid.SampledFrom(names).Draw(t, "name")
			y.UpTo = upTo.Draw(t, "up to")
			y.VersionID[0] = rapid.ByteRange(0, 2).Draw(t, "version")
			y.OfVersion = !y.VersionID.IsNull()
		case format.SystemVolumeList:
			y.Volumes = []ais.VolumeID{ais.VolumeID(i + 1), 0}
		}
		h = append(h, y)
	}
	return h
}

// drawOrder returns the LSNs of all records in any order, some of them more than once.
func (h history) drawOrder(t *rapid.T) (order []ais.LSN) {
	for i := range h {
		for range rapid.IntRange(1, 2).Draw(t, "times") {
			order = append(order, h[i].LSN)
		}
	}
	return rapid.Permutation(order).Draw(t, "order")
}

// apply returns a table of some records, and those that it has asked to keep.
func (h history) apply(order []ais.LSN) (*Table, []ais.LSN) {
	table := New(madeAt, slotOf)
	kept := map[ais.LSN]bool{}
	for _, lsn := range order {
		gone, keep := table.Apply(&h[lsn-1], lsn)
		for _, r := range gone {
			if h[r.LSN-1].Kind == r.Kind {
				delete(kept, r.LSN)
			}
		}
		if keep {
			kept[lsn] = true
		}
	}
	table.Opened(nil)
	return table, slices.Sorted(maps.Keys(kept))
}

// entries calls fn for every record that a floor of the history could make dead.
func (h history) entries(fn func(bucket ais.BucketID, name string, lsn ais.LSN, modified ais.Stamp)) {
	for bucket := range ais.BucketID(bucketCount) {
		for _, name := range names {
			for lsn := range ais.LSN(len(h) + 1) {
				for n := 1; n <= stampCount; n++ {
					fn(bucket, name, lsn, stamp(n))
				}
			}
		}
	}
}

// answers asks a table every question.
func (h history) answers(table *Table) (all []string) {
	say := func(values ...any) { all = append(all, fmt.Sprintln(values...)) }
	var lost, marked ais.SlotSet
	table.AddMarked(&marked)
	last := table.LossesAfter(0, &lost)
	say("list", table.List(), "settled", table.Settled(), "made", table.UnwrittenMade() == nil, "marked", marked[0])
	say("last loss", last, "slots", lost[0], "recorded", table.HasLossRecord(0), table.HasLossRecord(1))
	for slot := range ais.Slot(slotCount) {
		mark, ok := table.Mark(slot)
		say("slot", slot, "mark", mark, ok, "claim", table.Claim(slot), "since", table.Since(slot))
		say("slot", slot, "floor", table.Floor(slot), "purged", table.PurgedTo(setOf(slot)))
	}
	h.entries(func(bucket ais.BucketID, name string, lsn ais.LSN, modified ais.Stamp) {
		if slot := slotOf(bucket, name); table.Dead(slot, bucket, []byte(name), lsn, modified) {
			say("dead", bucket, name, lsn, modified, table.GivenUp(slot, bucket, lsn))
			return
		}
		versions := table.DeadVersions(bucket, []byte(name), lsn, modified)
		say("versions", slices.Contains(versions, ais.VersionID{1}), slices.Contains(versions, ais.VersionID{2}))
	})
	return all
}

func TestOrderOfRecordsDoesNotMatter(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t)
		order := h.drawOrder(t)
		written, wantKept := h.apply(slices.Compact(slices.Sorted(slices.Values(order))))
		want := h.answers(written)

		shuffled, kept := h.apply(order)
		if got := h.answers(shuffled); !slices.Equal(got, want) {
			t.Fatalf("in the order %v: got\n%s\nwant\n%s", order, got, want)
		}
		if !slices.Equal(kept, wantKept) {
			t.Fatalf("in the order %v: the records %v are kept, want %v", order, kept, wantKept)
		}
		restarted, _ := h.apply(rapid.Permutation(kept).Draw(t, "order of the kept"))
		if got := h.answers(restarted); !slices.Equal(got, want) {
			t.Fatalf("from the kept records %v: got\n%s\nwant\n%s", kept, got, want)
		}
	})
}

// kills is the definition of a floor.
func kills(y format.System, bucket ais.BucketID, name string, lsn ais.LSN, modified ais.Stamp) bool {
	switch y.Kind {
	case format.SystemFloor, format.SystemFloors:
		return lsn < y.LSN && y.Slots.Has(slotOf(bucket, name)) && (y.All || slices.Contains(y.Buckets, bucket))
	case format.SystemNameFloor:
		return !y.OfVersion && lsn < y.LSN && y.Bucket == bucket && y.Name == name && !y.UpTo.Less(modified)
	}
	return false
}

func TestDeadAndPurgeableExactlyIfOneRecordSaysSo(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t)
		table, _ := h.apply(h.drawOrder(t))
		var purges []format.Purge
		for i := range h {
			purges = append(purges, h[i].Purges...)
		}
		h.entries(func(bucket ais.BucketID, name string, lsn ais.LSN, modified ais.Stamp) {
			slot := slotOf(bucket, name)
			want := slices.ContainsFunc(h, func(y format.System) bool { return kills(y, bucket, name, lsn, modified) })
			if got := table.Dead(slot, bucket, []byte(name), lsn, modified); got != want {
				t.Fatalf("%d/%s with LSN %d and version %v: dead is %t, want %t", bucket, name, lsn, modified, got, want)
			}
			want = slices.ContainsFunc(purges, func(p format.Purge) bool { return p.From <= slot && slot <= p.To && !p.UpTo.Less(modified) })
			if got := table.Purgeable(slot, modified); got != want {
				t.Fatalf("version %v in slot %d: purgeable is %t, want %t", modified, slot, got, want)
			}
		})
	})
}

func TestFoundLossCountsBeforeItsRecord(t *testing.T) {
	table := New(madeAt, slotOf)
	table.Apply(&format.System{Kind: format.SystemLoss, Volume: 7, LSN: 1, Version: 3, Slots: setOf(0)}, 2)
	table.Apply(&format.System{Kind: format.SystemMarks, Version: 4, Slots: setOf(1, 2)}, 3)
	table.Opened([]*Loss{{Volume: 7, LSN: 4, Version: 5, Slots: setOf(1)}})
	check := func(when string) {
		var marked ais.SlotSet
		table.AddMarked(&marked)
		if marked != *setOf(2) || table.Since(1) != 5 || table.Claim(1) != (Claim{Damage: 4, IntactFrom: 5}) {
			t.Errorf("%s: marked %b, since %d, claim %+v; want the loss to count for slot 1", when, marked[0], table.Since(1), table.Claim(1))
		}
	}
	check("before its record")

	y := table.UnwrittenLoss()
	if y == nil || y.Volume != 7 || y.LSN != 4 || *y.Slots != *setOf(0, 1) {
		t.Fatal("want a record of volume 7 with the slots of both losses")
	}
	table.Apply(y, 5)
	check("after its record")
	if table.UnwrittenLoss() != nil {
		t.Error("the record is still due after it was applied")
	}
}

func TestDeadDoesNotAllocate(t *testing.T) {
	table := New(madeAt, slotOf)
	table.Apply(&format.System{Kind: format.SystemNameFloor, Name: "a", LSN: 2, UpTo: stamp(1)}, 2)
	name := []byte("a")
	if n := testing.AllocsPerRun(10, func() { table.Dead(slotOf(0, "a"), 0, name, 1, stamp(1)) }); n != 0 {
		t.Errorf("got %v allocations, want 0", n)
	}
}

// AddMarked adds the slots that have a mark to a set.
func (t *Table) AddMarked(slots *ais.SlotSet) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	for slot := range ais.Slots {
		if _, ok := t.mark(ais.Slot(slot)); ok {
			slots.Add(ais.Slot(slot))
		}
	}
}
