package diskset

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/redundancy/restore"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/holding"
	"github.com/ais/ais/volume"
)

// Witness finds a node that is a witness of a slot's first replica set, and returns how to list its items. It returns nil
// if no such node is left, and fails if one may return.
type Witness func(slot ais.Slot) (list func() ([]volume.Item, error), err error)

// Check makes the outdated records of slots usable for one copy count. It removes those that a witness lacks: they were
// deleted, and their tombstones purged. Without any witness they are the last copy, and all stay.
func (s *Set) Check(ctx context.Context, m *cmap.Map, slots *ais.SlotSet, copies int, witness Witness) (failed error) {
	checked := map[ais.Slot]token{}
	for slot := range slots.All() {
		t := s.token(slot)
		if t.view.Map != m {
			return ais.Errorf(ais.StaleMap, "a newer cluster map exists")
		}
		if err := s.check(ctx, t.view, slot, copies, witness); err != nil {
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
	if len(done) > 0 {
		s.Revived.Store(true)
		s.stale.Store(true) // a view may have counted records that were being dropped
		s.changed()
	}
	return cmp.Or(err, failed)
}

func (s *Set) check(ctx context.Context, v *View, slot ais.Slot, copies int, witness Witness) (err error) {
	if slices.Contains(v.state.stores, nil) {
		return ais.Errorf(ais.Unavailable, "a mountpath is out of service")
	}
	list := func() (all []volume.Item, err error) {
		for i, st := range v.state.stores {
			if v.Disks[i].Claim.Current.Has(copies) {
				items, e := Items(st, slot, copies, ais.Stamp{})
				all, err = append(all, items...), cmp.Or(err, e)
			}
		}
		return all, err
	}
	horizon, local := v.Horizon(replica.Stand(v.Map, slot, copies), s.opt.Self)
	if !local {
		if list, err = witness(slot); list == nil && v.Awaited {
			return ais.Errorf(ais.Unavailable, "slot %d waits for mountpath %s", slot, v.Lost.Path.Dir)
		} else if list == nil {
			return err
		}
	}
	own := map[*volume.Store][]volume.Item{} // read first: the witness then has no less
	for i, st := range v.state.stores {
		for c := 1; c <= ais.CopiesMax && (v.Disks[i].Held &^ v.Disks[i].Claim.Current).Has(copies); c++ {
			if v.Disks[i].Held.Has(c) {
				items, e := Items(st, slot, c, ais.Stamp{})
				own[st], err = append(own[st], items...), cmp.Or(err, e)
			}
		}
	}
	items, e := list()
	truth := newest(items)
	err = cmp.Or(err, e)
	for st, items := range own {
		for i := 0; i < len(items) && err == nil; i++ {
			it := &items[i]
			gone := it.Kind == volume.ItemTombstone || it.Kind == volume.ItemClosed
			if !gone && s.opt.Buckets.CountOf(it) == copies && momentOf(it.Modified) <= horizon && truth[keyOf(it)].Less(it.Modified) {
				err = st.DropName(ctx, it.Bucket, it.Name, it.Modified, nil)
			}
		}
	}
	return err
}

// Doubt withdraws the claims of all disks to maps of which they may have lost a write. It follows Start.
func (s *Set) Doubt(ctx context.Context, doubts []restore.Doubt) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	e, bySlot := s.edit(s.state()), map[ais.Slot][]restore.Doubt{}
	for _, x := range doubts {
		bySlot[x.Slot] = append(bySlot[x.Slot], x)
	}
	s.doubted.Store(new(time.Now()))
	defer s.changed()
	for slot, doubts := range bySlot {
		defer s.opt.Slots.Interrupt(slot)
		v := e.state.view(slot)
		for disk, d := range v.Disks {
			for _, x := range doubts {
				d.Claim = d.Claim.Doubted(1<<x.Copies, x.Map)
			}
			e.do(v, disk, holding.Effect{After: d.Claim}, slot)
		}
	}
	return e.commit(ctx)
}
