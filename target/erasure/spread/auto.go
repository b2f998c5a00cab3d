package spread

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// PlaceBy is Place, with the rules of the policy auto for the sets that auto names. auto may be nil.
func PlaceBy(auto func(ais.SetID) bool, m *cmap.Map, set ais.SetID, nodes []Node) Plan {
	if auto != nil && auto(set) {
		return placeAuto(m, set, nodes)
	}
	return Place(m, set, nodes)
}

// placeAuto is Place for a set of the policy auto, which is rewritten if the hardware no longer suits it. Until then, a
// set stays on its nodes if the moves would cost it a zone, a node or a disk of its tolerance. It also stays if they would
// gain nothing, and leave it weaker than copies. A missing or leaving shard gets a holder in any case, so the moves are
// compared with that repair alone.
//
// For example, a server with 6+2 is joined by a second. The map gives four shards to each. The set would then be lost
// with either of them, instead of only with the first.
func placeAuto(m *cmap.Map, set ais.SetID, nodes []Node) Plan {
	p := placer{m: m, set: set, nodes: nodes, Plan: Place(m, set, nodes)}
	shards := p.current()
	stay := p
	stay.Plan = Plan{Holders: make([]ais.NodeID, len(shards)), Cramped: p.Cramped}
	for i, at := range shards {
		stay.Holders[i] = cmp.Or(at.Node, p.Holders[i])
	}
	if slices.Equal(stay.Holders, p.Holders) {
		return p.Plan
	}
	if slices.Contains(shards, Location{}) {
		stay.Plan = placeFrom(m, set, nodes, stay.Holders)
		shards = stay.outcome()
	}
	_, parity, _ := set.Shape()
	before, after := p.tolerance(shards), p.tolerance(p.outcome())
	loses := after.below(before) || after.Disks < before.Disks
	futile := after == before && ofHolders(m, set, m.Holders(set)).below(ofCopies(m, parity+1))
	if loses || futile {
		return stay.Plan
	}
	return p.Plan
}

// ofCopies returns the zones and nodes that so many copies survive on the members of a map.
func ofCopies(m *cmap.Map, copies int) Tolerance {
	members := m.Members()
	zones := map[string]bool{}
	for _, n := range members {
		zones[n.Zone] = true
	}
	return Tolerance{Zones: min(len(zones), copies) - 1, Nodes: min(len(members), copies) - 1}
}
