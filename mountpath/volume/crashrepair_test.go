package volume

import (
	"errors"
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// The repair of an ordeal makes the calls that a target makes: it backfills the slots that the store has put in doubt,
// inspects each volume, fetches the lost items, and has the damaged volumes emptied.

// copyToReplica opens a copy of the disk as another replica.
func (o *ordeal) copyToReplica() error {
	o.replica = &life{ctx: o.ctx, mem: o.mem.Clone(), epoch: o.epoch, now: o.now, shelf: o.shelf}
	if err := o.replica.open(false); o.replica.s == nil {
		return err
	}
	o.replica.start()
	return nil
}

func (o *ordeal) repair() error {
	for o.chance(3) {
		crash, err := o.crashDuring(20, o.healAndDischarge)
		if err != nil {
			return err
		}
		if !crash {
			break
		}
		if err := o.wantOnlyHarm(); err != nil {
			return err
		}
	}
	if _, err := o.heal(); err != nil {
		return err
	}
	// Behind a damaged header the records stay readable until the next start, so only Discharge rescues them.
	if !slices.ContainsFunc(o.injuries, func(x injury) bool { return x.from < format.HeaderSize }) {
		o.harm = harm{lists: o.harm.lists}
	}
	if o.chance(2) { // the damaged records and their repairs lie side by side
		if err := o.restart(); err != nil {
			return err
		}
	}
	if err := o.wantOnlyHarm(); err != nil {
		return err
	}
	if err := o.healAndDischarge(); err != nil {
		return err
	}
	return o.endRepair()
}

func (o *ordeal) endRepair() error {
	if err := errors.Join(o.wantNoFalseReport(), o.replica.stop(false)); err != nil {
		return err
	}
	o.forgetRemoved()
	for _, v := range o.s.Inspections() {
		if v.Hurt {
			return fmt.Errorf("volume %s is still damaged after the repair", v.Volume)
		}
	}
	for _, r := range o.attested {
		if o.isInjured(r.volume) {
			return fmt.Errorf("volume %s stays with damage to its %s", r.volume, r)
		}
	}
	o.relearnMarks()
	o.damage, o.attested, o.replica, o.harm, o.forgot = nil, nil, nil, harm{}, false
	o.records, o.late = nil, nil // they could bring back what was purged or given up meanwhile
	return nil
}

// heal replaces all that is lost, and returns the damaged volumes.
func (o *ordeal) heal() (damaged []ais.VolumeID, err error) {
	if err := o.backfill(); err != nil {
		return nil, fmt.Errorf("backfill: %w", err)
	}
	for _, v := range o.s.Inspections() {
		found, err := o.s.Inspect(o.ctx, v.Volume, unpaced)
		if err != nil {
			return nil, fmt.Errorf("inspection of volume %s: %w", v.Volume, err)
		}
		if (found.Hurt || found.Lost > 0) && !o.mayReport(v.Volume) {
			return nil, fmt.Errorf("the inspection finds damage in volume %s, which has none", v.Volume)
		}
		for _, k := range sortedNames(o.m.past) {
			if slot := o.slotOf(k); found.Slots.Has(slot) {
				if err := o.healSlot(slot); err != nil {
					return nil, fmt.Errorf("repair of %d/%q: %w", k.bucket, k.name, err)
				}
			}
		}
		if found.Hurt {
			damaged = append(damaged, v.Volume)
		}
	}
	o.note("repair of %v", damaged)
	return damaged, o.s.RestateFacts()
}

// backfill copies the names whose slots are in doubt. It first drops those that may have lost a floor.
func (o *ordeal) backfill() error {
	names := slices.DeleteFunc(sortedNames(o.m.past), func(k nameKey) bool { return !o.inDoubt(k) })
	dropped := &ais.SlotSet{}
	for _, k := range names {
		if o.forgot && o.harm.names[k] {
			dropped.Add(o.slotOf(k))
		}
	}
	if dropped.Count() > 0 {
		o.note("%d slots are dropped", dropped.Count())
		for _, k := range names {
			o.harm.names[k] = o.harm.names[k] || dropped.Has(o.slotOf(k))
		}
		if err := o.s.GiveUp(o.ctx, dropped, nil, 1); err != nil {
			return err
		}
	}
	for _, k := range names {
		if err := copyName(o.replica, o.life, k, ais.Stamp{}); err != nil {
			return fmt.Errorf("%d/%q: %w", k.bucket, k.name, err)
		}
	}
	return nil
}

func (o *ordeal) healSlot(slot ais.Slot) error {
	lost, err := o.s.LostItems(slot)
	if err != nil {
		return err
	}
	for _, it := range lost {
		restatable := it.Kind == ItemMarker || it.Kind == ItemTombstone || it.Kind == ItemClosed
		if restatable && o.chance(3) { // as if no replica had it
			err = o.s.Restate(o.ctx, it)
		} else {
			err = copyItem(o.replica, o.life, it, AdoptOptions{Copies: it.Copies, Repairs: &it})
		}
		if err != nil {
			return err
		}
	}
	if lost, err = o.s.LostItems(slot); err != nil {
		return err
	}
	for _, it := range lost { // the replica has purged it
		if it.Kind != ItemTombstone && it.Kind != ItemClosed {
			return fmt.Errorf("still lost: %+v", it)
		}
		err = errors.Join(err, o.s.Restate(o.ctx, it))
	}
	return err
}

func (o *ordeal) healAndDischarge() error {
	damaged, err := o.heal()
	if err != nil {
		return err
	}
	for _, id := range damaged {
		o.note("discharge of %s", id)
		later, err := o.s.Discharge(o.ctx, id)
		if later {
			if err = o.sealOpen(false); err == nil {
				later, err = o.s.Discharge(o.ctx, id)
			}
		}
		if later || err != nil {
			return fmt.Errorf("discharge of volume %s: later %t: %w", id, later, err)
		}
		if err := o.s.SetChecked(id); err != nil {
			return err
		}
	}
	return o.upkeep()
}

// copyName copies the items of a name that are newer than a stamp.
func copyName(from, to *life, k nameKey, since ais.Stamp) error {
	items, err := from.s.NameItems(k.bucket, k.name)
	for _, it := range items {
		if err == nil && since.Less(it.Modified) {
			err = copyItem(from, to, it, AdoptOptions{})
		}
	}
	return err
}

// copyItem copies an item, after the extents that are missing.
func copyItem(from, to *life, it Item, options AdoptOptions) error {
	records, err := from.s.ReadItem(from.ctx, it, false)
	if err != nil || len(records) == 0 {
		return err
	}
	writes, err := to.s.Missing(records)
	if err != nil {
		return err
	}
	for _, w := range writes {
		if err := copyWrite(from, to, w); err != nil {
			return err
		}
	}
	done := make(chan error, 1)
	to.s.Adopt(records, options, func(err error) { done <- err })
	return <-done
}

func copyWrite(from, to *life, w WriteRange) error {
	for sequence := range w.Extents {
		extent, err := from.s.ReadExtent(from.ctx, w.Write, sequence, false)
		if err != nil {
			return err
		}
		if err := to.s.AdoptExtent(to.ctx, w.Write, extent, false); err != nil {
			return err
		}
	}
	return to.s.SyncWrite(to.ctx, w.Write)
}
