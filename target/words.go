package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// Words tells what this target may say of slots, and of which it holds nothing.
func (t *Target) Words(ctx context.Context, _ ais.NodeID, q *replica.Words) (*replica.Worded, error) {
	if err := t.awaitQuestion(ctx, q.Map, q.Copies); err != nil {
		return nil, err
	}
	t.disks.Pin()
	defer t.disks.Unpin()
	out, classes := &replica.Worded{Empty: &ais.SlotSet{}}, t.withMixed(int(q.Copies))
	for slot := range q.Slots.All() {
		before, _ := t.word(slot, int(q.Copies))
		held := t.disks.Holders(slot)
		nothing := !slices.ContainsFunc(classes, func(c int) bool { return t.incomplete(held, c) || !neighbor.HoldsNothing(held, slot, c) })
		after, view := t.word(slot, int(q.Copies))
		if !sameWord(&before, &after) {
			continue
		}
		if m := t.cluster.Load(); view.Outdated.Has(int(q.Copies)) && m.Version() == after.Map && m.Cut() == after.Cut {
			_, after.Groups = view.Witness(t.standingOf(m, slot, int(q.Copies)), t.opt.Self) // the asker need not wait for it
		}
		after.Stable = before.Stable
		if out.Words = append(out.Words, replica.SlotWord{Slot: slot, Word: after}); nothing {
			out.Empty.Add(slot)
		}
	}
	return out, nil
}
