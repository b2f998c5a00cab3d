package control

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Load is how full a target is, in bytes, as it says itself.
type Load struct {
	Node ais.NodeID
	Used int64 // by what it holds
	Room int64 // for more, without the reserve that client writes must leave free
}

// CheckSpared reports why the cluster cannot do without a target that is to be drained: too few targets would
// be left for the copies of some bucket, or what it holds would not fit on the others. loads are of all
// members; one that is missing cannot be counted on. The error is of kind Precondition.
func CheckSpared(v *View, id ais.NodeID, loads []Load) error {
	n, ok := v.nodes.Node(id)
	if !ok || !n.Member() {
		return nil
	}
	left := 0
	var used, room int64
	for _, other := range v.nodes.Members() {
		at := slices.IndexFunc(loads, func(l Load) bool { return l.Node == other.ID })
		switch {
		case other.ID != id:
			if other.State != cmap.Alive || v.Departs(Departure{Node: other.ID}) {
				continue
			}
			left++
			if at >= 0 {
				room += max(loads[at].Room, 0)
			}
		case at >= 0:
			used = loads[at].Used
		case other.State == cmap.Alive:
			return ais.Errorf(ais.Precondition, "node %s has not reported its usage, so it is unknown whether its data fits on the other targets: if it has just failed, try again once it is down", id)
		}
	}
	for _, b := range v.byName {
		copies := v.Copies(b)
		needed := copies
		if SuitsAnySize(b) {
			needed = max(2, b.WriteMinimum(CopiesDefault))
		}
		if needed > left {
			return ais.Errorf(ais.Precondition, "removing node %s would leave %d targets alive, but bucket %q requires %d copies: change its policy first, or use --force", id, left, b.Name, copies)
		}
	}
	if used > room {
		return ais.Errorf(ais.Precondition, "node %s holds %d bytes, but the other targets have room for only %d: add capacity first", id, used, room)
	}
	return nil
}

// SuitsAnySize reports whether a bucket has auto or the default number of copies, which also suit a small cluster.
func SuitsAnySize(b *ais.Bucket) bool {
	return withoutAuto(b.Policy) == ais.Policy{Copies: CopiesDefault}.String()
}
