package relink

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/safety"
	"github.com/ais/ais/volume"
)

// repair replaces the records in sets that cannot be confirmed. It does not wait until a set is known to be gone: that
// is never known while a node or a disk is away. final says that any records that are left are marked as damaged, and
// that no replica has supplied them.
func (r *Relinker) repair(ctx context.Context) (final bool, firstErr error) {
	// All marks come first, because reads repair marked records by themselves.
	marks := marker{sets: r.sets, marked: map[*volume.Store]bool{}}
	defer marks.undoProvisional()
	disks := slices.Collect(r.target.Disks())
	var stores []*volume.Store
	for _, d := range disks {
		stores = append(stores, d.Store())
	}
	err := marks.mark(ctx, stores)
	if err != nil {
		return false, err
	}
	var damaged []Disk
	for _, d := range disks {
		// A backfill after a loss brings no extents for the entries that are here.
		hadLosses := d.Store().LossesAfter(0, &ais.SlotSet{}) != 0
		marked := marks.marked[d.Store()]
		if marked {
			safety.Mark(r.log, safety.Event{Step: safety.SetMissed})
		}
		if hadLosses || marked {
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
