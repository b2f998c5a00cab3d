package volume

import (
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
)

// walkInto copies a store in small steps through one buffer, and returns the items that the walk has found.
func walkInto(from, to *bench) (items []WalkedItem) {
	ctx := from.t.Context()
	walker := NewWalker(from.s)
	filler := NewFiller(to.s)
	walk := Walk{Wants: func(ais.Slot) uint32 { return ^uint32(0) }}
	buffer := make([]byte, 1000)
	for ahead := 1; ahead > 0; {
		stretch, err := walker.Step(ctx, walk, buffer)
		from.must(err)
		var extents [][]byte
		for _, it := range stretch.Items {
			items = append(items, it.Clone())
			if !it.HasExtents() {
				continue
			}
			lacking, err := filler.Lacks(&it)
			to.must(err)
			for len(lacking) > 0 {
				some, err := walker.Extents(ctx, lacking, nil)
				from.must(err)
				extents = append(extents, some...)
				lacking = lacking[len(some):]
			}
		}
		_, err = filler.Add(ctx, extents, stretch.Items)
		to.must(err)
		clear(buffer)
		walk.From = stretch.Next
		ahead = stretch.Ahead
	}
	_, err := filler.Commit(ctx)
	to.must(err)
	return items
}

func TestAWalkCopiesEveryKindOfRecord(t *testing.T) {
	src := newSource(t)
	src.put("large", noise(1, ais.ExtentMax+1), false)
	src.put("versions", noise(2, 10), true)
	src.put("versions", noise(3, 2000), true)
	src.marker("versions")
	src.put("deleted", noise(4, 10), false)
	src.remove("deleted", ais.VersionID{})
	src.part(src.upload("open"), 1, noise(5, 10))
	completed := src.upload("completed")
	src.part(completed, 1, noise(6, 10))
	src.complete(completed, false, 1)
	src.abort(src.upload("aborted"))
	to := newCopy(t)
	walkInto(src.bench, to)
	to.same(src)
}

// The other replicas may have purged the tombstone of a dead record, and a walk may end before it gets to this one's.
func TestAWalkOmitsDeadRecords(t *testing.T) {
	src := newSource(t)
	src.put("deleted", noise(1, 10), false)
	src.remove("deleted", ais.VersionID{})
	src.put("dropped", noise(2, 10), false)
	var dropped ais.SlotSet
	dropped.Add(src.s.opt.Slot(testBucket, "dropped"))
	src.must(src.s.GiveUp(t.Context(), &dropped, nil, 1))
	if items := walkInto(src.bench, newCopy(t)); len(items) != 1 || items[0].Object {
		t.Errorf("got %d items, want only the tombstone", len(items))
	}
}

func TestAWalkCopiesLocationsWithoutReadingShards(t *testing.T) {
	from := &arrivals{}
	large := noise(1, 3*ais.ExtentMax)
	staged := from.stage(t, large)
	from.must(staged.Index(t.Context()))
	from.must(from.commit(staged))
	small := noise(2, ais.InlineMax)
	names := []string{"b", "c", "d", "e"}
	for _, name := range names {
		from.put(name, small)
	}
	from.must(from.s.SealOpen(t.Context(), false))
	plan, _, err := from.s.Plan(t.Context(), PlanOptions{Set: ais.MakeSetID(99, 2, 1), Bucket: testBucket, Body: 1 << 20, All: true,
		Want: func(ais.Slot) bool { return true }})
	from.must(err)
	defer plan.Close()
	from.must(from.shelf.put(plan))
	from.must(plan.References(t.Context(), func(all []Packed) error {
		var references [][]byte
		for _, x := range all {
			references = append(references, x.Reference)
		}
		return from.s.Take(t.Context(), references, TakeOptions{Held: true})
	}))

	to := &arrivals{bench: newBench(t, disk.NewMem(disk.Options{})), shelf: from.shelf.clone()}
	to.open(false)
	defer to.end()
	from.shelf.mu.Lock()
	clear(from.shelf.bodies)
	from.shelf.mu.Unlock()
	twice := &arrivals{bench: newBench(t, disk.NewMem(disk.Options{})), shelf: to.shelf.clone()}
	twice.open(false)
	defer twice.end()
	items := walkInto(from.bench, to.bench)
	for _, it := range items {
		if !it.HasExtents() && !IsReference(it.Records[0]) {
			t.Error("the walk has sent the payload of an erasure-coded object")
		}
	}
	to.want("a", large)
	for _, name := range names {
		to.want(name, small)
	}

	// A page that is sent again is no progress.
	references := slices.DeleteFunc(items, func(it WalkedItem) bool { return it.HasExtents() })
	for _, want := range []int{len(names), 0} {
		filler := NewFiller(twice.s)
		_, err := filler.Add(t.Context(), nil, references)
		twice.must(err)
		gained, err := filler.Commit(t.Context())
		twice.must(err)
		if gained.Objects != int64(want) {
			t.Errorf("got %d new objects, want %d", gained.Objects, want)
		}
	}
}
