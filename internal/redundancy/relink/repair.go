package relink

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/safety"
	"github.com/ais/ais/volume"
)

// setState is what one repair has found out about a coded set.
type setState int

const (
	setConfirmed   setState = iota // it exists
	setUnconfirmed                 // it may exist
	setGone                        // it can never be read again
)

// repair replaces the records in sets that cannot be confirmed. It does not wait until a set is known to be gone: that
// is never known while a node or a disk is away. final says that any records that are left are marked as damaged, and
// that no replica has supplied them.
func (r *Relinker) repair(ctx context.Context) (final bool, firstErr error) {
	// All marks come first, because reads repair marked records by themselves.
	marks := marker{sets: r.sets, states: map[ais.SetID]setState{}}
	defer marks.undoProvisional()
	var damaged []Disk
	for d := range r.target.Disks() {
		// A backfill after a loss brings no extents for the entries that are here.
		hadLosses := d.Store().LossesAfter(0, &ais.SlotSet{}) != 0
		marked := marks.mark(ctx, d.Store())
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

// marker marks records as damaged, for one repair.
type marker struct {
	sets        Sets
	states      map[ais.SetID]setState // so that the cluster is asked once for each set
	provisional []func()               // each undoes the mark of an unconfirmed set
}

// mark marks a store's records in the sets that are not confirmed, and reports whether there are any.
func (m *marker) mark(ctx context.Context, store *volume.Store) (marked bool) {
	for _, ref := range store.ShardRefs() {
		set, _ := ref.Volume.Shard()
		switch m.stateOf(ctx, set) {
		case setConfirmed:
			continue
		case setUnconfirmed:
			undo := store.DoubtShard(ref.Volume)
			m.provisional = append(m.provisional, undo)
		case setGone:
			store.ShardLost(ref.Volume)
		}
		marked = true
	}
	return marked
}

func (m *marker) stateOf(ctx context.Context, set ais.SetID) setState {
	state, known := m.states[set]
	switch {
	case known:
		return state
	case m.sets.Hold(ctx, set) == nil:
		state = setConfirmed
	case m.sets.Gone(ctx, set):
		state = setGone
	default:
		state = setUnconfirmed
	}
	m.states[set] = state
	return state
}

func (m *marker) undoProvisional() {
	for _, undo := range slices.Backward(m.provisional) {
		undo()
	}
}
