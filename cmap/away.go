package cmap

import (
	"slices"

	"github.com/ais/ais"
)

// FewestAlive returns the lowest number of live members in any map, from the settled one up to version v, in which
// some but not all members were away. It returns RanksMax if there is no such map or the number is higher.
func (m *Map) FewestAlive(v ais.MapVersion) int {
	fewest := RanksMax
	for i := range m.chain.points[:m.chain.at(v)+1] {
		members, alive := m.chain.points[i].members, 0
		for k := 0; k < len(members) && alive < fewest; k++ {
			if members[k].Alive {
				alive++
			}
		}
		if alive > 0 && alive < len(members) {
			fewest = alive
		}
	}
	return fewest
}

// HasForgotten reports whether an operator has forgotten a member since the settled map.
func (m *Map) HasForgotten() bool {
	return slices.ContainsFunc(m.chain.points, func(p point) bool {
		return slices.ContainsFunc(p.members, func(x member) bool { return x.Lost })
	})
}

// WasMember reports whether a node may have been a member at any time since the settled map.
func (m *Map) WasMember(id ais.NodeID) bool { return m.cut != m.settled || m.chain.has(id) }

// SettledWithout reports whether a target that is to stay was no member of the settled map: it was out, or is new.
func (m *Map) SettledWithout(id ais.NodeID) bool {
	n, ok := m.Node(id)
	if !ok || n.State == Decommission || m.settled == 0 {
		return false
	}
	return !slices.ContainsFunc(m.chain.points[0].members, func(x member) bool { return x.ID == id })
}

// Returned reports whether a target may have been out since the settled map, and a member before that.
func (m *Map) Returned(id ais.NodeID) bool {
	if n, ok := m.Node(id); !ok || n.State == Out || n.Since <= m.settled {
		return false
	}
	has := func(p point) bool { return slices.ContainsFunc(p.members, func(x member) bool { return x.ID == id }) }
	first := slices.IndexFunc(m.chain.points, has)
	return m.cut != m.settled || first >= 0 && slices.ContainsFunc(m.chain.points[first:], func(p point) bool { return !has(p) })
}

// OutUnsettled returns the targets that are out, and whose records count until a map settles without them.
func (m *Map) OutUnsettled() (ids []ais.NodeID) {
	for _, n := range m.Targets() {
		if n.State == Out && m.WasMember(n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}
