package relink

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/mountpath/volume"
)

// repair replaces the records in sets that cannot be confirmed. It does not wait until a set is known to be gone: that
// is never known while a node or a disk is away. final says that any records that are left are marked as damaged, and
// that no replica has supplied them.
func (r *Relinker) repair(ctx context.Context) (final bool, firstErr error) {
	// All marks come first, because reads repair marked records by themselves.
	disks := slices.Collect(r.target.Disks())
	marks, end, err := r.mark(ctx, disks)
	if err != nil {
		return false, err
	}
	defer end()
	var damaged []Disk
	for _, d := range disks {
		// A backfill after a loss brings no extents for the entries that are here.
		hadLosses := d.Store().LossesAfter(0, &ais.SlotSet{}) != 0
		if hadLosses || marks.marked[d.Store()] {
			damaged = append(damaged, d)
		}
	}

	final = len(marks.provisional) == 0
	for _, d := range damaged {
		for _, held := range d.Store().HeldSlots() {
			healed, err := d.Heal(ctx, held.Slot)
			if healed > 0 || ais.IsKind(err, ais.Exhausted) {
				final = false // another repair may get more
			}
			if firstErr == nil {
				firstErr = err
			}
		}
	}
	return final && ctx.Err() == nil, firstErr
}

// WhileMarked marks the records in sets that cannot be confirmed as damaged, and calls repair for each store that has
// any. gone says that none of those sets can return. It may be called during Step.
func (r *Relinker) WhileMarked(ctx context.Context, repair func(store *volume.Store, gone bool)) error {
	disks := slices.Collect(r.target.Disks())
	marks, end, err := r.mark(ctx, disks)
	if err != nil {
		return err
	}
	defer end()
	for _, d := range disks {
		if marks.marked[d.Store()] {
			repair(d.Store(), len(marks.provisional) == 0)
		}
	}
	return nil
}

// mark marks the records of some disks. Unless it fails, the provisional marks last until end is called.
func (r *Relinker) mark(ctx context.Context, disks []Disk) (marks *marker, end func(), err error) {
	select {
	case r.marking <- struct{}{}:
	case <-ctx.Done():
		return nil, nil, context.Cause(ctx)
	}
	marks = &marker{sets: r.sets, marked: map[*volume.Store]bool{}}
	end = func() {
		marks.undoProvisional()
		<-r.marking
	}
	var stores []*volume.Store
	for _, d := range disks {
		stores = append(stores, d.Store())
	}
	err = marks.mark(ctx, stores)
	if err != nil {
		end()
		return nil, nil, err
	}
	if len(marks.marked) > 0 {
		invariant.Mark(r.log, invariant.Event{Step: invariant.SetMissed})
	}
	return marks, end, nil
}
