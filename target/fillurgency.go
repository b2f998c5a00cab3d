package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/storage/disktime"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
)

// oldHolders is what the members of the oldest replica sets of some slots have said of them. The map does not show which
// slots a failed disk had. It does get a new version, so the next pass asks again.
type oldHolders neighbor.Answers

// askOldHolders asks about the slots that must be copied from their beginning.
func (p *fillPass) askOldHolders(ctx context.Context, due *ais.SlotSet, counts []int) oldHolders {
	t := p.t
	questions := neighbor.Questions{}
	pass := t.pacer.SlotPass()
	for slot := range due.All() {
		pass.Next(ctx)
		for _, copies := range counts {
			if len(t.disks.View(slot, copies).Unstarted(slot, copies)) == 0 {
				continue
			}
			for _, id := range t.standingOf(p.m, slot, copies).Chain[0].Nodes {
				if id != t.opt.Self && running(p.m, id) {
					questions.Add(id, copies, slot)
				}
			}
		}
	}
	return oldHolders(t.neighbors.Words(ctx, p.m, questions))
}

// lost reports whether a node has said that it lacks records of a slot's oldest replica set.
func (h oldHolders) lost(id ais.NodeID, st *replica.Standing) bool {
	w, ok := neighbor.Answers(h).Word(id, st.Copies, st.Slot)
	return ok && w.Cut == st.Map.Cut() && len(w.Groups) > 0 && !w.Groups[0]
}

// urgency returns the class of a backfill, by how many copies of the slot's oldest replica set are left.
func (h oldHolders) urgency(v *diskset.View, st *replica.Standing, self ais.NodeID) disktime.Class {
	members := st.Chain[0].Nodes
	left := 0
	for _, id := range members {
		if id != self && running(st.Map, id) && !h.lost(id, st) {
			left++
		}
	}
	if left == len(members) {
		return disktime.Move
	}
	for _, role := range v.Roles {
		if role.InSync.Has(st.Copies) {
			left++
		}
	}
	return disktime.ForRepair(left - 1)
}
