package recode

import (
	"slices"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
)

// An owner widens sets once one of its disks has less than 1/widenBelow of its space free, or is short of space.
const widenBelow = 10

// repairPercent ranks the rewriting of weak sets with the most urgent vacuum.
const repairPercent = 100

// autoRules is what the owner of a set knows about the policy auto.
type autoRules struct {
	control.Auto
	repairing bool // a node is out, and its slots are not restored yet
	lacksNode bool // a node is out, so a wider set may survive less than a narrower one
	tight     bool // see widenBelow
}

func autoRulesOf(view *control.View) autoRules {
	m := view.Map()
	return autoRules{Auto: view.Auto(), repairing: len(m.OutUnsettled()) > 0,
		lacksNode: slices.ContainsFunc(m.Targets(), func(n *cmap.Node) bool { return n.State == cmap.Out })}
}

// autoGoalOf is goalOf for a bucket with the policy auto. g has the code of new sets.
//
// With 4+2 on six nodes, a set of 6+2 from the first server must go, because it survives only one node. A set of 2+2
// is safe. It becomes 4+2 when it is compacted anyway, when space runs short, or in a requested vacuum.
func (r *rules) autoGoalOf(s *set, g goal) (goal, bool) {
	own := shapeOf(s.id)
	g.auto = true
	g.must = own.data > r.auto.Widest || own.parity != control.AutoParity
	g.mayStay = (g.must || r.auto.Pooled) && !s.tainted // copies would take more space, or the main pool's
	switch {
	case g.must:
		due := r.auto.HeldUnix == 0 || r.thorough
		return g, due && !r.auto.repairing || s.tainted
	case g.shape == shape{}, own.data < g.shape.data && r.auto.lacksNode:
		g.shape = own
	}
	g.eager = own.data < g.shape.data && (r.auto.tight || r.thorough)
	return g, true
}

// outgrown reports whether a set is due because the policy auto no longer allows its code.
func (r *rules) outgrown(s *set) bool {
	g, ok := r.goalOf(s)
	return ok && g.repairs()
}

// repairs reports whether the sets of a goal survive less than the policy auto promises.
func (g goal) repairs() bool { return g.auto && g.must }
