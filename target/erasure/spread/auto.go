package spread

import (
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
// complete set stays on its nodes if the moves would cost it a zone, a node or a disk of its tolerance. It also stays if
// they would gain nothing, and leave it weaker than copies.
//
// For example, a server with 6+2 is joined by a second. The map gives four shards to each. The set would then be lost
// with either of them, instead of only with the first.
func placeAuto(m *cmap.Map, set ais.SetID, nodes []Node) Plan {
	p := placer{m: m, set: set, nodes: nodes, Plan: Place(m, set, nodes)}
	now := p.current()
	holders := make([]ais.NodeID, len(now))
	for i, at := range now {
		holders[i] = at.Node
	}
	if slices.Contains(holders, 0) || slices.Equal(holders, p.Holders) {
		return p.Plan
	}
	_, parity, _ := set.Shape()
	before, after := p.tolerance(now), p.tolerance(p.outcome())
	loses := after.below(before) || after.Disks < before.Disks
	futile := after == before && ofHolders(m, set, m.Holders(set)).below(ofCopies(m, parity+1))
	if loses || futile {
		return Plan{Holders: holders, Cramped: p.Cramped}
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
