package diskset

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/target/internal/holding"
	"github.com/ais/ais/target/internal/pace"
)

// verifier reads a slot before its outdated records are dropped: one of them may be the last intact copy.
type verifier struct {
	set  *Set
	due  ais.SlotSet // guarded by Set.writing
	wake chan struct{}
}

// add is called with Set.writing held.
func (v *verifier) add(slots ...ais.Slot) {
	for _, slot := range slots {
		v.due.Add(slot)
	}
	flow.Wake(v.wake)
}

func (v *verifier) run(ctx context.Context) {
	for ; flow.Wait(ctx, v.wake); _ = flow.Sleep(ctx, retryAfter) {
		v.set.writing.Lock()
		due := v.due
		v.set.writing.Unlock()
		for slots := range slices.Chunk(slices.Collect(due.All()), stepSlots) {
			v.set.complain(ctx, v.release(ctx, slots))
		}
	}
}

// release drops the outdated records of the slots that can be repaired now. Step adds the others again.
func (v *verifier) release(ctx context.Context, slots []ais.Slot) error {
	s := v.set
	throttle, _ := s.opt.Throttle()
	paced, w := throttle.Worker(ctx)
	verified := slices.DeleteFunc(slices.Clone(slots), func(slot ais.Slot) bool { return cmp.Or(ctx.Err(), v.repair(paced, slot)) != nil })
	w.Rest(ctx)
	s.writing.Lock()
	defer s.writing.Unlock()
	for _, slot := range slots {
		v.due.Remove(slot)
	}
	st := s.state()
	_, err := s.step(ctx, st, verified, holding.Occasion{Next: st.next(), Verified: true})
	_, again := s.step(ctx, st, slots, holding.Occasion{Next: st.next()})
	return cmp.Or(err, again)
}

// repair reads all records of a slot's lead disks, and replaces the damaged ones from any other disk or node.
func (v *verifier) repair(ctx context.Context, slot ais.Slot) error {
	view := v.set.state().view(slot)
	for copies := 1; copies <= ais.CopiesMax; copies++ {
		lead := view.Lead(copies)
		if !view.Disks[lead].Held.Has(copies) {
			continue
		}
		st, err := view.state.live[lead].Serving()
		if err != nil {
			return err
		}
		items, err := Items(st, slot, copies, ais.Stamp{})
		for i := 0; i < len(items) && err == nil; i++ {
			if _, err = st.Verify(ctx, items[i]); err == nil || ais.IsKind(err, ais.Corrupt) || ais.IsKind(err, ais.Unavailable) {
				err = pace.Of(ctx).Next(ctx) // damage is repaired below, and neither disk has a copy of shards
			}
		}
		if err = cmp.Or(err, v.set.opt.Slots.Heal(ctx, view.state.live[lead], slot)); err != nil {
			return err
		}
	}
	return nil
}
