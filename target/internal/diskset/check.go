package diskset

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/replica"
)

// Witness finds a node that is a witness of a slot's first replica set, and returns how to list its items. It returns nil
// if no such node is left, and fails if one may return.
type Witness func(slot ais.Slot) (list func() ([]volume.Item, error), err error)

// Check makes the outdated records of slots usable for one copy count. It removes those that a witness lacks: they may have
// been deleted, and their tombstones purged. Without any witness they are the last copy, and all stay.
func (s *Set) Check(ctx context.Context, m *cmap.Map, slots *ais.SlotSet, copies int, witness Witness) error {
	var passed []extension
	var checkErr error
	for slot := range slots.All() {
		t := s.views.token(slot)
		if t.view.Map != m {
			return ais.Errorf(ais.StaleMap, "a newer cluster map exists")
		}
		c := slotCheck{opt: s.opt, received: s.received, view: t.view, slot: slot, copies: copies}
		if err := c.run(ctx, witness); err != nil {
			checkErr = err
			continue
		}
		passed = append(passed, extension{slot: slot, token: t, work: checked{copies: copies}})
	}
	if len(passed) > 0 {
		end := s.revivals.begin()
		defer end()
		if err := s.doubtSets(ctx); err != nil {
			return err
		}
	}
	usable, claimErr := s.claims.extend(ctx, passed)
	for _, slot := range usable {
		s.opt.Slots.Interrupt(slot)
		if s.View(slot, copies).Outdated == claims.None {
			s.received.forget(slot)
		}
	}
	if len(usable) > 0 {
		s.views.markStale() // a view may have counted records that were being dropped
		s.views.announce()
	}
	return cmp.Or(claimErr, checkErr)
}

// checked is the work of a slotCheck.
type checked struct{ copies int }

func (c checked) claim(v *View, disk int) claims.Claim {
	d := &v.Disks[disk]
	return d.Claim.Checked(d.Held.Intersect(claims.Only(c.copies)))
}

// slotCheck compares the outdated records of one slot and copy count with a witness.
type slotCheck struct {
	opt      *Options
	received *received
	view     *View
	slot     ais.Slot
	copies   int
}

func (c slotCheck) run(ctx context.Context, witness Witness) error {
	v := c.view
	if !v.state.allServing() {
		return ais.Errorf(ais.Unavailable, "a mountpath is out of service")
	}
	horizon, local := v.Horizon(replica.Stand(v.Map, c.slot, c.copies), c.opt.Self)
	if local && c.onlyCopies() {
		return nil
	}
	if local {
		return c.removeDeleted(ctx, horizon, c.currentItems)
	}
	list, err := witness(c.slot)
	switch {
	case list == nil && v.Awaited:
		return ais.Errorf(ais.Unavailable, "slot %d waits for mountpath %s", c.slot, v.Lost.Path.Dir)
	case err != nil:
		return err
	case list == nil:
		return nil // they are the last copy
	default:
		return c.removeDeleted(ctx, horizon, list)
	}
}

// onlyCopies reports whether the lead has something as new for every outdated record, as it has for the copies of an
// unfinished resilver. Unlike removeDeleted, it looks up only the keys in which the disks differ.
func (c slotCheck) onlyCopies() bool {
	v := c.view
	lead := v.Lead(c.copies)
	for i, d := range v.Disks {
		if !d.Outdated().Has(c.copies) {
			continue
		}
		if !v.disk(i).resilvered.Has(c.slot) || !v.Disks[lead].Claim.Current.HasAll(d.Held) {
			return false
		}
		for copies := 1; copies <= ais.CopiesMax; copies++ {
			if !d.Held.Has(copies) {
				continue
			}
			missing, err := v.copier(i, lead).missing(c.slot, copies, ais.Stamp{})
			if err != nil || len(missing) > 0 {
				return false
			}
		}
	}
	return true
}

// removeDeleted removes the outdated records up to a map for which a witness lists nothing as new. Its tombstones do not
// count: their purge may have been agreed, and vacuum can then remove them before the backfill has brought them here.
func (c slotCheck) removeDeleted(ctx context.Context, horizon replica.Moment, list func() ([]volume.Item, error)) error {
	outdated := func(disk int) bool { return c.view.Disks[disk].Outdated().Has(c.copies) }
	suspects, err := c.view.itemsOn(c.slot, outdated) // read first: the witness then has no less
	if err != nil {
		return err
	}
	witnessed, err := list()
	if err != nil {
		return err
	}
	withTombstones := newestOf(witnessed)
	witness := newestOf(slices.DeleteFunc(witnessed, isDeletion))
	for disk, items := range suspects {
		var lacked, unexplained []volume.Item
		for i := range items {
			it := &items[i]
			if !c.mayBePurged(it, horizon) || !witness.lacks(it) {
				continue
			}
			lacked = append(lacked, *it)
			if withTombstones.lacks(it) && !c.received.has(c.slot, it.Modified) {
				unexplained = append(unexplained, *it)
			}
		}
		// All come before the first removal, which takes the older versions of its key too.
		if err := c.view.withhold(ctx, c.opt, disk, c.slot, unexplained); err != nil {
			return err
		}
		for _, it := range lacked {
			remove := func() error { return c.view.store(disk).DropName(ctx, it.Bucket, it.Name, it.Modified, nil) }
			if err := c.received.unless(c.slot, it.Modified, remove); err != nil {
				return err
			}
		}
	}
	return nil
}

func isDeletion(it volume.Item) bool {
	return it.Kind == volume.ItemTombstone || it.Kind == volume.ItemClosed
}

// mayBePurged reports whether an item could revive a key whose tombstone the witness has purged.
func (c slotCheck) mayBePurged(it *volume.Item, horizon replica.Moment) bool {
	if isDeletion(*it) {
		return false
	}
	return c.opt.Buckets.CountOf(it) == c.copies && momentOf(it.Modified) <= horizon
}

// currentItems lists the disks whose records are usable.
func (c slotCheck) currentItems() ([]volume.Item, error) {
	var all []volume.Item
	for i, d := range c.view.Disks {
		if !d.Claim.Current.Has(c.copies) {
			continue
		}
		items, err := Items(c.view.store(i), c.slot, c.copies, ais.Stamp{})
		if err != nil {
			return nil, err
		}
		all = append(all, items...)
	}
	return all, nil
}
