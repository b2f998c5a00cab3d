package neighbor

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/replica"
)

// Inquiry is a home's search for a witness of each replica set. What its own disks claim from before they were lost
// counts only when no live node is left to ask.
type Inquiry struct {
	*replica.Inquiry
	self    ais.NodeID
	m       *cmap.Map
	reserve []bool // nil once it has been counted
}

// NewInquiry begins an inquiry with the answer of the local disks.
func NewInquiry(v *diskset.View, st *replica.Standing, self ais.NodeID) *Inquiry {
	q := &Inquiry{Inquiry: replica.NewInquiry(st), self: self, m: st.Map, reserve: OwnWords(v, st, self)}
	firm, _ := v.Witness(st, self)
	q.Answer(self, firm)
	return q
}

// Next returns the node to ask, or 0 if the inquiry is final or all have been asked.
func (q *Inquiry) Next(asked map[ais.NodeID]bool) ais.NodeID {
	for !q.Final() {
		id := q.firstUnasked(asked)
		node, ok := q.m.Node(id)
		live := ok && node.State != cmap.Down && node.State != cmap.Out
		if live || q.reserve == nil {
			return id
		}
		q.Answer(q.self, q.reserve)
		q.reserve = nil
	}
	return 0
}

func (q *Inquiry) firstUnasked(asked map[ais.NodeID]bool) ais.NodeID {
	for _, id := range q.Ask(q.self) {
		if !asked[id] {
			return id
		}
	}
	return 0
}

// OwnWords reports, for each replica set in a slot's history, whether the local disks hold all that it acknowledged.
func OwnWords(v *diskset.View, st *replica.Standing, self ais.NodeID) []bool {
	_, words := v.Witness(st, self)
	if v.Outdated.Has(st.Copies) {
		return words[:len(st.Chain)] // no waiver: a salvage must wait for these records
	}
	return words
}

// UndoubtedWords is OwnWords for the keys that are not in doubt.
func UndoubtedWords(v *diskset.View, st *replica.Standing, self ais.NodeID) []bool {
	undoubted := *v
	undoubted.Verdict = v.Undoubted()
	return OwnWords(&undoubted, st, self)
}

// InDoubt is the error for a request that damage to a disk may have affected.
func InDoubt(self ais.NodeID, dir string) error {
	return ais.NounErrorf(ais.Unavailable, ais.NounLost,
		"damage to a disk may have destroyed the last write or delete of the requested keys, and no other replica has it: "+
			"write the key again, or accept the loss with 'ais storage mountpath accept-loss %s %s'", self, dir)
}

// HoldsNothing reports whether some disks have no record of a slot for a copy count. It ignores a disk that is out of
// service, because that is no witness.
func HoldsNothing(disks []*diskset.Disk, slot ais.Slot, copies int) bool {
	for _, d := range disks {
		store := d.Store()
		if store == nil {
			continue
		}
		empty, err := store.Empty(slot, uint8(copies))
		if err != nil || !empty {
			return false
		}
	}
	return true
}

// NoWitness says why a slot has no witness. If a lost disk is the reason, that takes an operator. While a disk is
// paused, callers are to wait as for a node that is down.
func NoWitness(disks *diskset.Set, self ais.NodeID, slot ais.Slot) error {
	paused := len(disks.Paused()) > 0 // before the view, because the pause may end meanwhile
	v := disks.View(slot, 1)
	if doubters := v.Doubters(); len(doubters) > 0 && !paused && v.Lost == nil {
		return InDoubt(self, doubters[0].Dir)
	}
	if paused || v.Lost == nil {
		return ais.Errorf(ais.Unavailable, "slot %d: no in-sync replica reachable", slot)
	}
	return ais.NounErrorf(ais.Unavailable, ais.NounLost,
		"no disk in service has the requested data: it was on mountpath %s of node %s, which is %s; 'ais show cluster' has the next step",
		v.Lost.Path.Dir, self, v.Lost.Path.State())
}
