package diskset

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/target/internal/pace"
	"github.com/ais/ais/volume"
)

// pageItems is the size of one page of a slot's log.
const pageItems = 256

// ItemKey is what two items have in common if the newer replaces the older.
type ItemKey struct {
	Bucket  ais.BucketID
	Name    string
	Version ais.VersionID
	Upload  ais.WriteID
	Part    uint32
}

func keyOf(it *volume.Item) ItemKey {
	return ItemKey{it.Bucket, it.Name, it.Version, it.Upload, it.Part}
}

// newest returns the newest stamp of each key.
func newest(items []volume.Item) map[ItemKey]ais.Stamp {
	all := make(map[ItemKey]ais.Stamp, len(items))
	for i := range items {
		if key := keyOf(&items[i]); all[key].Less(items[i].Modified) {
			all[key] = items[i].Modified
		}
	}
	return all
}

// Items returns the items of a slot after a stamp, oldest first.
func Items(st *volume.Store, slot ais.Slot, copies int, after ais.Stamp) (all []volume.Item, err error) {
	err = eachPage(st, slot, copies, after, func(page []volume.Item) error { all = append(all, page...); return nil })
	return all, err
}

func eachPage(st *volume.Store, slot ais.Slot, copies int, after ais.Stamp, visit func([]volume.Item) error) error {
	for {
		items, more, err := st.Log(slot, uint8(copies), after, pageItems)
		if err != nil || len(items) == 0 {
			return err
		}
		after = items[len(items)-1].Modified
		if err := visit(items); err != nil || !more {
			return err
		}
	}
}

// Alike reports whether two stores hold the same of a slot. A store that has failed is like no other.
func Alike(a, b *volume.Store, slot ais.Slot, copies int) bool {
	if a == b || a == nil || b == nil || !sameDigest(a, b, slot, copies) {
		return a == b && a != nil
	}
	x, errA := a.Newest(slot, uint8(copies)) // an upload that was opened and closed leaves the digest as it was
	y, errB := b.Newest(slot, uint8(copies))
	return errA == nil && errB == nil && x == y
}

func sameDigest(a, b *volume.Store, slot ais.Slot, copies int) bool {
	x, y := a.SlotDigest(slot, uint8(copies)), b.SlotDigest(slot, uint8(copies))
	return x.Sum == y.Sum && x.Count == y.Count
}

// pair is the source and the destination of a copy between two disks.
type pair struct{ from, to *volume.Store }

// copySlot copies the records after a stamp that the destination lacks.
func (p pair) copySlot(ctx context.Context, slot ais.Slot, copies int, after ais.Stamp) (gained Gain, err error) {
	if Alike(p.from, p.to, slot, copies) {
		return gained, nil
	}
	there, err := Items(p.to, slot, copies, after)
	if err != nil {
		return gained, err
	}
	have, in, w := newest(there), Intake{Cold: true, New: after.IsZero() && len(there) == 0}, pace.Of(ctx)
	err = eachPage(p.from, slot, copies, after, func(items []volume.Item) (err error) {
		items = slices.DeleteFunc(items, func(it volume.Item) bool { return !have[keyOf(&it)].Less(it.Modified) })
		for len(items) > 0 && err == nil {
			err = w.Next(ctx)
			for left := w.StepBytes(); err == nil && len(items) > 0 && left > 0; items = items[1:] {
				var records [][]byte
				if records, err = p.from.ReadItem(ctx, items[0], true); err == nil && !p.add(ctx, &in, &items[0], records) {
					break
				}
				left -= pace.ItemBytes + int(min(items[0].Size, pace.BytesIdle))
			}
			err = cmp.Or(err, in.Wait(ctx))
		}
		return err
	})
	return in.Gained, err
}

func (p pair) add(ctx context.Context, in *Intake, it *volume.Item, records [][]byte) bool {
	in.Count(it, records)
	return in.Add(ctx, p.to, it.Copies, records, func(w ais.WriteID, seq uint32) ([]byte, error) {
		if err := pace.Of(ctx).Next(ctx); err != nil {
			return nil, err
		}
		return p.from.ReadExtent(ctx, w, seq, true)
	})
}

// flushCopies makes the indexes cover what was copied to their disks. No later record proves that the last copies were
// synced, so after a crash their damage would pass for a torn write, and the disk would keep its claim without them.
func (s *Set) flushCopies(ctx context.Context) {
	for d, st := range s.Serving() {
		if d.copiedTo.Swap(false) {
			done := make(chan struct{})
			go func() { s.complain(ctx, st.Flush()); close(done) }()
			flow.Pause(ctx, resilverLongest, done) // the disk may hang
		}
	}
}
