package cmap

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/ais/ais"
)

func TestPositionAgreesWithMap(t *testing.T) {
	base := joined(t, target(1), target(2), target(3))
	base = must(t)(base.Settle(base.Version()))
	known := map[string]*ranking{} // a ranking takes long to compute
	rapid.Check(t, func(rt *rapid.T) {
		m := base
		for range rapid.IntRange(0, 12).Draw(rt, "changes") {
			next, err := drawChange(rt, m)
			if err != nil || slices.ContainsFunc(next.Nodes(), func(n Node) bool { return n.Zone != "" || n.IsTarget() && n.Weight != 1000 }) {
				continue
			}
			m = next
			for i := range m.chain.points {
				p, ids := &m.chain.points[i], ""
				for _, x := range p.members {
					ids += x.ID.String()
				}
				if known[ids] == nil {
					known[ids] = p.ranking
				}
				p.ranking = known[ids]
			}
		}
		for id := ais.NodeID(1); id <= 5; id++ {
			memo := NewMemo(m, id)
			for slot := range ais.Slot(12) {
				checkPosition(rt, m, slot, id, memo.Position(slot))
			}
		}
	})
}

func checkPosition(t *rapid.T, m *Map, slot ais.Slot, id ais.NodeID, p *Position) {
	rank := slices.Index(m.Ranks(slot), id)
	if rank < 0 {
		rank = RanksMax
	}
	if p.Rank != rank {
		t.Fatalf("node %s, slot %d: rank %d, want %d", id, slot, p.Rank, rank)
	}
	for j, got := range p.Local {
		if want := m.LocalPlace(slot, id, j); got != want {
			t.Fatalf("node %s, slot %d: local copy %d has place %d, want %d", id, slot, j, got, want)
		}
	}
	for copies := 1; copies <= 6; copies++ {
		if group := m.SettledGroup(slot, copies); p.Settled < copies != slices.Contains(group, id) {
			t.Fatalf("node %s, slot %d: settled place %d, but the set of %d is %v", id, slot, p.Settled, copies, group)
		}
		groups := m.Groups(slot, copies)
		if p.Periods[0].Version != groups[0].Version {
			t.Fatalf("slot %d: periods %+v begin with another map than %v", slot, p.Periods, groups)
		}
		for v := m.Cut(); v <= m.Version(); v++ {
			var period Period
			var nodes []ais.NodeID
			for _, x := range p.Periods {
				if x.Version <= v {
					period = x
				}
			}
			for _, g := range groups {
				if g.Version <= v {
					nodes = g.Nodes
				}
			}
			others := slices.ContainsFunc(nodes, func(x ais.NodeID) bool { return x != id })
			if period.Place < copies != slices.Contains(nodes, id) || period.Other < copies != others ||
				period.Empty && len(nodes) > 0 || !period.Empty && len(nodes) == 0 && !m.HasForgotten() || period.Fewest != fewestBeside(m, id, v) {
				t.Fatalf("node %s, slot %d, map %d: %+v, but the set of %d is %v and at least %d were alive",
					id, slot, v, period, copies, nodes, fewestBeside(m, id, v))
			}
		}
	}
}

// fewestBeside is Map.FewestAlive for the maps in which a node is a live member.
func fewestBeside(m *Map, id ais.NodeID, v ais.MapVersion) int {
	fewest := RanksMax
	for _, p := range m.chain.points[:m.chain.at(v)+1] {
		serves := slices.ContainsFunc(p.members, func(x member) bool { return x.ID == id && x.Alive && !x.Lost })
		if serves && p.alive() < len(p.members) {
			fewest = min(fewest, p.alive())
		}
	}
	return fewest
}
