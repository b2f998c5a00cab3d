package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

// Replaces returns the words of those slots whose former replicas this target no longer needs. Each of them meets the
// conditions under which the target would let the map settle.
func (t *Target) Replaces(ctx context.Context, _ ais.NodeID, q *replica.Words) (*replica.Worded, error) {
	if err := t.awaitQuestion(ctx, q.Map, q.Copies); err != nil {
		return nil, err
	}
	overclaims := t.opt.Overclaims() // before the claims are read
	m := t.Map()
	out := &replica.Worded{Empty: &ais.SlotSet{}}
	for slot := range q.Slots.All() {
		word, view := t.word(slot, int(q.Copies))
		if view.Map == m && view.Replaces(int(q.Copies)) {
			out.Words = append(out.Words, replica.SlotWord{Slot: slot, Word: word})
		}
	}
	t.disks.FlushCopies(ctx)

	relinking := t.relinker.Due(m)
	damaged := slices.ContainsFunc(t.Inspections(0), InspectionStatus.MayNeedRepair)
	if overclaims || relinking || damaged || t.Sealed() < m.Version() || t.disks.Unborn(m) {
		return nil, ais.Errorf(ais.Unavailable, "node %s may still need the former replicas", t.opt.Self)
	}
	return out, nil
}

// MayNeedRepair reports whether the disk may have damage for which no inspection has asked the other nodes yet.
func (s InspectionStatus) MayNeedRepair() bool {
	return s.Unchecked > 0 || s.Hurt > 0 && s.HurtSince == 0
}
