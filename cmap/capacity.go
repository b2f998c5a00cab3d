package cmap

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
)

// SetCapacity records how many MiB clients can fill on a target. Precondition if it changes nothing.
func (m *Map) SetCapacity(id ais.NodeID, capacityMiB uint32) (*Map, error) {
	return changeAll(m, []ais.NodeID{id}, func(n *Node, _ ais.NodeID) error {
		n.Capacity = capacityMiB
		return nil
	}, func(id ais.NodeID) ais.NodeID { return id })
}

// Exact reports whether placement follows the capacities, which it does once every member has one.
func (m *Map) Exact() bool {
	members := m.chain.now().members
	return len(members) > 0 && members[0].Exact
}

// weigh makes members exact if all have a capacity. Their weights are whole GiB and include the reserve, so the
// capacities replace them, unless the two are proportional within 2 %: then no slot has to move.
func weigh(members []member, capacities []uint32) {
	if len(members) == 0 || slices.Contains(capacities, 0) {
		return
	}
	ratios := make([]uint64, len(members))
	for i := range members {
		ratios[i] = uint64(capacities[i]) << 24 / uint64(members[i].Weight)
	}
	differ := 100*slices.Max(ratios) > 102*slices.Min(ratios)
	for i := range members {
		if members[i].Exact = true; differ {
			members[i].Weight = capacities[i]
		}
	}
}

// relievePasses bounds the passes of relieve.
const relievePasses = 16

// relieve follows deal for exact members. Bids leave a member above its limit if the others that had room already hold
// its last slots: a target with half of the capacity must hold one of two copies of every slot, and chance does not give
// it all. A member that is more than 1 % above its limit therefore hands slots to others, as far as zones allow.
func (d *dealer) relieve(rank int) {
	limits := d.limits(rank)
	giving := make([]bool, len(limits))
	for pass := range relievePasses {
		over := false
		for at, limit := range limits {
			if d.load[at] > limit+limit/100 {
				giving[at], over = true, true
			}
		}
		// The first pass respects all limits. Later ones fill any member that stays emptier, which then gives in turn.
		if !over || !d.handOver(rank, limits, giving, pass == 0) && pass > 0 {
			return
		}
	}
}

// handOver tries each slot of the giving members once, and reports whether any has moved.
func (d *dealer) handOver(rank int, limits []uint32, giving []bool, strict bool) (moved bool) {
	for slot := range ais.Slots {
		from := d.taken[slot][rank]
		if !giving[from] || d.load[from] <= limits[from] {
			continue
		}
		for c, ok := d.next(slot, rank, nil); ok; c, ok = d.next(slot, rank, &c) {
			if load := d.load[c.at] + 1; load <= limits[c.at] || !strict && uint64(load)*uint64(limits[from]) < uint64(d.load[from])*uint64(limits[c.at]) {
				d.load[from]--
				d.taken[slot][rank], d.load[c.at], moved = c.at, load, true
				break
			}
		}
	}
	return moved
}

// Allowance returns how many replicas a member with some disks could hold for a copy count while the cluster still counts
// as even: its fair share, plus the margin that placement allows but at least 4 %.
func (m *Map) Allowance(id ais.NodeID, copies, disks int) int {
	const least = 4 << marginShift / 100
	members := m.chain.now().members
	at := slices.IndexFunc(members, func(x member) bool { return x.ID == id })
	if at < 0 {
		return 0
	}
	fair := uint64(0)
	if copies <= len(members) {
		fair = fairShares(members, newZoning(members), copies)[at] / shareUnit
	} else {
		for slot := range ais.Slots {
			rank, _ := m.RankOf(ais.Slot(slot), id)
			fair += uint64(min(disks, (copies-rank+len(members)-1)/len(members)))
		}
	}
	return int(fair + fair*max(least, margin(len(members)))>>marginShift)
}

// WithoutCapacities returns the map in the form that earlier releases can decode. Its nodes and versions are those of m,
// but it places slots by the weights alone.
func (m *Map) WithoutCapacities() *Map {
	plain := *m
	plain.nodes = slices.Clone(m.nodes)
	for i := range plain.nodes {
		plain.nodes[i].Capacity = 0
	}
	for i, p := range m.chain.points {
		members := slices.Clone(p.members)
		for k := range members {
			if n, ok := m.Node(members[k].ID); ok && n.IsTarget() && members[k].Exact {
				members[k].Weight = n.Weight
			}
			members[k].Exact = false
		}
		if i == 0 {
			plain.chain.points = []point{{p.version, members, newRanking(members)}}
		} else {
			plain.chain = plain.chain.with(p.version, members)
		}
	}
	return &plain
}

// Shrunk reports whether a member of the settled map has left, or has lost weight against another.
func (m *Map) Shrunk() bool {
	before := m.chain.points[0].members
	now := m.chain.now().members
	var ratios []uint64
	for _, old := range before {
		at, found := slices.BinarySearchFunc(now, old.ID, func(x member, id ais.NodeID) int { return cmp.Compare(x.ID, id) })
		if !found {
			return true
		}
		ratios = append(ratios, uint64(now[at].Weight)<<24/uint64(old.Weight))
	}
	if len(ratios) == 0 {
		return false
	}
	// The unit of the weights may have changed (see weigh), so the median stands for a member that is as it was.
	slices.Sort(ratios)
	return 100*ratios[0] < 97*ratios[len(ratios)/2]
}
