package audit

import (
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/plural"
	"github.com/ais/ais/mountpath/volume/format"
)

// Leftover is a slot of which a target holds entries with a lower copy count than those that it is assigned.
// A conversion leaves tombstones with the old count wherever vacuum has not removed them yet, and a target cannot drop them
// without the rest of their bucket. Only a listing tells whether there is anything else.
type Leftover struct {
	Slot   ais.Slot
	Copies uint8
	Node   ais.NodeID
}

// mayBeLeftover reports whether a node outside one replica set of a slot is in a larger one, under a settled map.
func (j *judge) mayBeLeftover(slot ais.Slot, node ais.NodeID) bool {
	assigned := func(copies uint8) bool { return slices.Contains(j.m.Group(slot, int(copies)), node) }
	return j.m.Settled() == j.m.Version() && slices.ContainsFunc(j.q.Copies, assigned)
}

// JudgeLeftover adds a finding if the listed items of a leftover include more than tombstones.
func (v *Verdict) JudgeLeftover(l Leftover, items []format.Item) {
	live := 0
	for i := range items {
		if !isRemoval(&items[i]) {
			live++
		}
	}
	if live > 0 {
		text := fmt.Sprintf("node %s holds %s of slot %d not assigned to it", l.Node, plural.Of(live, "entry"), l.Slot)
		v.Findings = append(v.Findings, Finding{Severity: Wrong, Rule: RulePlacement, Node: l.Node, Text: text})
	}
}

// isRemoval reports whether an item only records that something is gone. Each replica drops those on its own.
func isRemoval(item *format.Item) bool {
	return item.Kind == format.ItemTombstone || item.Kind == format.ItemClosed
}
