package tolerance

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// writable reports whether enough disks are left for the writes to a bucket.
func (s Survey) writable(b Spec, x Removal) bool {
	var left []int
	for _, n := range s.Map.Members() {
		if n.State == cmap.Alive && !x.hasNode(n.ID) {
			left = append(left, s.slotDisks(n.ID, x, false))
		}
	}
	return s.suffice(left, b)
}

// suffice reports whether targets with so many disks can acknowledge the writes to a bucket. Any of them can stand in for
// another, and the home adds further disks of its own. The rule is that of package slots.
func (s Survey) suffice(disks []int, b Spec) bool {
	if len(disks) == 0 {
		return false
	}
	counted := s.counted()
	possible := len(counted)
	if possible == 1 {
		possible = s.slotDisks(counted[0].ID, Removal{}, true)
	}
	atHome := max(slices.Min(disks), 1)
	return len(disks)-1+atHome >= min(b.MinCopies, b.Copies, possible)
}

// counted returns the targets that are neither decommissioned nor joining.
func (s Survey) counted() []*cmap.Node {
	return slices.DeleteFunc(s.Map.Targets(), func(n *cmap.Node) bool { return n.State == cmap.Decommission || s.joins(n) })
}

// joins reports whether a target that is out is a newcomer to all members. A settled map does not tell.
func (s Survey) joins(n *cmap.Node) bool {
	counts := func(member *cmap.Node) bool {
		r := s.report(member.ID)
		return r == nil || !slices.Contains(r.Newcomers, n.ID)
	}
	return n.State == cmap.Out && !slices.ContainsFunc(s.Map.Members(), counts)
}

// slotDisks counts the disks of a target that hold slots and are not removed, with or without those out of service. A
// target that did not answer is taken to have plenty.
func (s Survey) slotDisks(id ais.NodeID, x Removal, offlineToo bool) (disks int) {
	r := s.report(id)
	if r == nil {
		return ais.CopiesMax
	}
	pooled := slices.ContainsFunc(r.Disks, func(d Disk) bool { return d.Closed })
	for _, d := range r.Disks {
		holdsSlots := !pooled || d.Closed || len(d.Shares) > 0
		if holdsSlots && !x.hasDisk(id, d) && (offlineToo || !d.Offline) {
			disks++
		}
	}
	return disks
}

// indispensable reports whether a removal would stop reads or writes even if all other nodes and disks worked. It is false
// where that may change by itself: while a part of the removal is being emptied, or further voters are due.
func (s Survey) indispensable(buckets []Spec, x Removal) bool {
	if s.empties(x) {
		return false
	}
	var left []int
	for _, n := range s.counted() {
		if !x.hasNode(n.ID) {
			left = append(left, s.slotDisks(n.ID, x, true))
		}
	}
	takesSlots := func(n *cmap.Node) bool {
		return n.Member() && (x.hasNode(n.ID) || s.slotDisks(n.ID, x, false) < s.slotDisks(n.ID, Removal{}, false))
	}
	stopsSlots := slices.ContainsFunc(s.Map.Targets(), takesSlots)
	stopped := func(b Spec) bool { return b.Policy.Copies == 1 || !s.suffice(left, b) }
	return stopsSlots && slices.ContainsFunc(buckets, stopped) || s.takesMajority(x)
}

// empties reports whether a part of a removal is being decommissioned or drained.
func (s Survey) empties(x Removal) bool {
	for _, r := range s.Reports {
		if slices.ContainsFunc(r.Disks, func(d Disk) bool { return d.Draining && x.hasDisk(r.Node, d) }) {
			return true
		}
	}
	return slices.ContainsFunc(x.involved(), func(id ais.NodeID) bool { return s.inState(id, cmap.Decommission) })
}

// takesMajority reports whether a removal has half of the voters, and too few other proxies exist to add two.
func (s Survey) takesMajority(x Removal) bool {
	removed, others := 0, 0
	for _, n := range s.Map.Nodes() {
		_, votes := s.Voters[n.ID]
		switch {
		case votes && x.hasNode(n.ID):
			removed++
		case !votes && n.Roles.Has(ais.RoleProxy):
			others++
		}
	}
	return removed > 0 && 2*removed >= len(s.Voters) && others < 2
}
