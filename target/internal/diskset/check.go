package diskset

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/holding"
	"github.com/ais/ais/volume"
)

// Witness returns all items of a slot on a node that is a witness of its first replica set. ok is false if no such node
// is left. It fails if one may return.
type Witness func(slot ais.Slot) (items []volume.Item, ok bool, err error)

// Check makes the outdated records of slots usable for one copy count. It removes those that a witness lacks: they were
// deleted, and their tombstones purged. Without any witness they are the last copy, and all stay.
func (s *Set) Check(ctx context.Context, m *cmap.Map, slots *ais.SlotSet, copies int, witness Witness) (failed error) {
	checked := map[ais.Slot]token{}
	for slot := range slots.All() {
		t := s.token(slot)
		if t.view.Map != m {
			return ais.Errorf(ais.StaleMap, "a newer cluster map exists")
		}
		if err := t.view.check(ctx, s, slot, copies, witness); err != nil {
			failed = err
		} else {
			checked[slot] = t
		}
	}
	done, err := s.extend(ctx, checked, func(t token, disk int) holding.Claim {
		return t.view.Disks[disk].Claim.Checked(t.view.Disks[disk].Held & (1 << copies))
	})
	for _, slot := range done {
		s.opt.Slots.Interrupt(slot)
	}
	s.stale.Store(true) // a view may have counted records that were being dropped
	s.changed()
	return cmp.Or(err, failed)
}

func (v *View) check(ctx context.Context, s *Set, slot ais.Slot, copies int, witness Witness) error {
	if slices.Contains(v.state.stores, nil) {
		return ais.Errorf(ais.Unavailable, "a mountpath is out of service")
	}
	horizon, local := v.Horizon(replica.Stand(v.Map, slot, copies), s.opt.Self)
	for disk, d := range v.Disks {
		if !(d.Held &^ d.Claim.Current).Has(copies) {
			continue
		}
		var own []volume.Item // read first: the witness then has no less
		var err error
		for c := 1; c <= ais.CopiesMax && err == nil; c++ {
			if d.Held.Has(c) {
				err = EachPage(v.state.stores[disk], slot, c, ais.Stamp{}, func(page []volume.Item) error { own = append(own, page...); return nil })
			}
		}
		var truth map[itemKey]volume.Item
		if err == nil {
			truth, err = v.truth(slot, copies, local, witness)
		}
		for _, it := range own {
			gone := it.Kind == volume.ItemTombstone || it.Kind == volume.ItemClosed || s.opt.Buckets.CountOf(&it) != copies
			if err == nil && truth != nil && !gone && momentOf(it.Modified) <= horizon && truth[keyOf(&it)].Modified.Less(it.Modified) {
				err = v.state.stores[disk].DropName(ctx, it.Bucket, it.Name, it.Modified, nil)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// truth returns the items of a witness, or nil if none is left.
func (v *View) truth(slot ais.Slot, copies int, local bool, witness Witness) (map[itemKey]volume.Item, error) {
	if local {
		var current []*volume.Store
		for i, st := range v.state.stores {
			if v.Disks[i].Claim.Current.Has(copies) {
				current = append(current, st)
			}
		}
		return newestItems(slot, copies, ais.Stamp{}, current...)
	}
	items, ok, err := witness(slot)
	switch {
	case err == nil && !ok && v.Awaited:
		return nil, ais.Errorf(ais.Unavailable, "slot %d waits for mountpath %s", slot, v.Lost.Path.Dir)
	case err != nil || !ok:
		return nil, err
	}
	truth := make(map[itemKey]volume.Item, len(items))
	keepNewest(truth, items)
	return truth, nil
}
