package clusterstatus

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/plural"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/target/tolerance"
)

// Cost is what a removal that has passed its checks costs.
type Cost struct {
	Warnings []string
	// Loss is set if the caller has accepted that data may be lost. It must be recorded before the removal.
	Loss *tolerance.Impact
	// Departure is set if coded sets must be narrowed first. It is to be planned in place of the removal.
	Departure *control.Departure
}

// CheckMaintenance checks that a node of the map m may enter maintenance. Unless it is forced, all that is readable must stay so.
func (cs *Service) CheckMaintenance(ctx context.Context, c *gate.Caller, m *cmap.Map, n *cmap.Node, force bool) (warnings []string, _ error) {
	if err := c.May(gate.ManageNodes); err != nil {
		return nil, err
	}
	if n.State == cmap.Out || n.State == cmap.Decommission {
		return nil, ais.Errorf(ais.Precondition, "node %s is %s and cannot enter maintenance", n.ID, n.State)
	}
	if err := checkSpared(m, n); err != nil {
		return nil, err
	}
	return cs.absenceCost(ctx, n, force)
}

// CheckDecommission checks that a node of the map m may be drained and removed.
func (cs *Service) CheckDecommission(ctx context.Context, c *gate.Caller, m *cmap.Map, n *cmap.Node, force bool) (Cost, error) {
	if err := c.May(gate.ManageNodes); err != nil {
		return Cost{}, err
	}
	if err := checkSpared(m, n); err != nil {
		return Cost{}, err
	}
	return cs.departureCost(ctx, n, force)
}

// departureCost is decommissionCost with the narrowing of coded sets. No set can be rewritten while a node is away, so
// one that is not alive is decommissioned at once. With force, so is one whose narrowing would not fit, would wait for
// another node, or is under way already.
func (cs *Service) departureCost(ctx context.Context, n *cmap.Node, force bool) (Cost, error) {
	warnings, err := cs.decommissionCost(ctx, n, force)
	view, d := cs.config.State.View(), control.Departure{Node: n.ID}
	away := slices.ContainsFunc(view.Map().Members(), func(n *cmap.Node) bool { return n.State != cmap.Alive })
	if err != nil || n.State != cmap.Alive || force && (away || view.Departs(d)) {
		return Cost{Warnings: warnings}, err
	}
	cost, err := cs.narrowingCost(ctx, view, d)
	if err != nil && force {
		err = nil
		cost.Warnings = []string{fmt.Sprintf("without node %s, coded sets that do not fit in a narrower code survive fewer failures", n.ID)}
	}
	cost.Warnings = append(cost.Warnings, warnings...)
	return cost, err
}

// CheckForget checks that a node may leave the map m for ever. Giving up a last copy must be forced.
func (cs *Service) CheckForget(ctx context.Context, c *gate.Caller, m *cmap.Map, n *cmap.Node, force bool) (Cost, error) {
	if err := c.May(gate.ManageNodes); err != nil {
		return Cost{}, err
	}
	impact := cs.confirmedImpact(ctx, nodeRemoval(n.ID))
	view := cs.config.State.View()
	losses := describeLosses(view, impact)
	if err := cs.checkUnneeded(ctx, n, losses); err != nil {
		return Cost{}, err
	}
	switch {
	case n.ID == view.Primary().Node:
		return Cost{}, ais.Errorf(ais.Precondition, "node %s is the primary: make another node the primary first", n.ID)
	case force:
		// The refusal cannot be left to the command: the node may be down by then, and its loss would go unrecorded.
		if _, err := m.Forget(n.ID); err != nil {
			return Cost{}, err
		}
		return Cost{Warnings: losses, Loss: &impact}, nil
	case n.State != cmap.Out && n.State != cmap.Decommission:
		return Cost{}, ais.Errorf(ais.Precondition, "node %s is %s: decommission it first, and wait until its data has moved", n.ID, n.State)
	}
	return Cost{}, refuseLoss(view, impact, "node "+n.ID.String())
}

// checkSpared reports why the cluster cannot spare a node: nobody would be left who serves objects.
func checkSpared(m *cmap.Map, n *cmap.Node) error {
	if !n.IsTarget() || n.State != cmap.Alive {
		return nil
	}
	for _, other := range m.Members() {
		if other.ID != n.ID && other.State == cmap.Alive {
			return nil
		}
	}
	return ais.Errorf(ais.Precondition, "node %s is the last target that is alive: add or start another target first", n.ID)
}

// decommissionCost describes the tolerance that is left once a target's data has moved. Leaving none must be forced,
// and so must leaving too few targets or too little space.
func (cs *Service) decommissionCost(ctx context.Context, n *cmap.Node, force bool) (warnings []string, err error) {
	if !n.Member() {
		return nil, nil
	}
	cs.wakeDisks(ctx)
	view := cs.config.State.View()
	if !force {
		if err := control.CheckSpared(view, n.ID, cs.loads(ctx, view)); err != nil {
			return nil, err
		}
		if err := cs.checkOfflineDisks(ctx, n.ID); err != nil {
			return nil, err
		}
	}
	if n.State == cmap.Down {
		for _, loss := range describeLosses(view, cs.confirmedImpact(ctx, nodeRemoval(n.ID))) {
			warnings = append(warnings, fmt.Sprintf("the decommission waits until node %s runs again; %s", n.ID, loss))
		}
	}
	drops, err := toleranceCost(view, n, cs.tolerances(ctx), force)
	if err != nil {
		return nil, err
	}
	return append(warnings, drops...), nil
}

// needsForce reports whether the decommission of a target that is down is refused without force.
func needsForce(view *control.View, n *cmap.Node, now map[ais.BucketID]tolerance.Bucket) bool {
	_, err := toleranceCost(view, n, now, false)
	return err != nil || control.CheckSpared(view, n.ID, nil) != nil
}

// toleranceCost names the buckets that survive fewer failures without a member. Leaving none must be forced.
func toleranceCost(view *control.View, n *cmap.Node, now map[ais.BucketID]tolerance.Bucket, force bool) (warnings []string, _ error) {
	targets := stayingMembers(view, n.ID)
	awaitsConversions := !force && n.State != cmap.Down // no conversion can end until a node that is down returns or leaves
	for _, b := range view.Buckets() {
		policy := lastingPolicy(view, b)
		t, known := now[b.ID]
		if h := view.CopyHistories()[b.ID]; h != nil && h.Recode && t.Coded && awaitsConversions {
			return nil, ais.Errorf(ais.Precondition, "bucket %q still has coded sets of its previous policy: wait for its convert job, "+
				"which needs all targets in service, or use --force", b.Name)
		}
		if known && !t.Coded {
			policy = ais.Policy{Copies: policy.Copies}
		}
		was, is := tolerance.Achievable(policy, targets), tolerance.Achievable(policy, targets-1)
		if is == 0 && was > 0 && !force {
			return nil, ais.Errorf(ais.Precondition, "without node %s, bucket %q (%s) would lose data when any one node fails: change its policy first, or use --force",
				n.ID, b.Name, view.Policy(b))
		}
		if is < was {
			warnings = append(warnings, fmt.Sprintf("without node %s the tolerance of bucket %s drops from %s to %d", n.ID, b.Name, plural.Of(was, "node"), is))
		}
	}
	return warnings, nil
}

// loads is how full the members are, of those that answer.
func (cs *Service) loads(ctx context.Context, view *control.View) (loads []control.Load) {
	s := cs.survey(ctx, view.Map())
	for _, n := range s.nodes {
		if n.report == nil || !n.Member() {
			continue
		}
		l := control.Load{Node: n.ID}
		full := view.ConfigOf(n.ID.String()).Get(control.MountpathOutOfSpace).Percent()
		for _, p := range n.report.Mountpaths {
			l.Used += p.Used
			if p.State == api.StateEnabled {
				// Mountpaths of one filesystem share its room.
				kept := max(p.Total/100*int64(100-full), p.Reserved+p.Total/16) // a repair leaves that to clients
				l.Room += max(p.Free-kept, 0) / int64(max(p.Sharing, 1))
			}
		}
		loads = append(loads, l)
	}
	return loads
}

// absenceCost names the buckets that are below their promise, or unreadable, while a node is away. Making readable
// data unreadable must be forced. Lower tolerance alone is not refused: it is temporary, and every rolling upgrade of
// a bucket with two copies has it.
func (cs *Service) absenceCost(ctx context.Context, n *cmap.Node, force bool) (warnings []string, err error) {
	if !n.IsTarget() || n.State != cmap.Alive {
		return nil, nil
	}
	view := cs.config.State.View()
	impact := cs.confirmedImpact(ctx, tolerance.Removal{Nodes: []ais.NodeID{n.ID}, Temporary: true})
	if impact.Outdated && !force {
		return nil, ais.Errorf(ais.Unavailable, "cannot tell whether all buckets stay readable without node %s, because %s: try again, or use --force", n.ID, whyUnknown(impact))
	}
	if impact.Moving && impact.Repair.Rebuild > 0 && !force { // a set without a spare shard may need one that moves there
		return nil, ais.Errorf(ais.Unavailable, "cannot tell whether all buckets stay readable without node %s, because shards are missing "+
			"and others are moving: run 'ais wait rebalance' first, or use --force", n.ID)
	}
	for _, b := range view.Buckets() {
		_, harmed := impact.Unavailable[b.ID]
		switch t := impact.Buckets[b.ID]; {
		case (harmed || t.Unreadable()) && !force && len(impact.Repair.Silent) > 0:
			return nil, ais.Errorf(ais.Unavailable, "cannot tell whether bucket %q stays readable without node %s, because a target does not answer: try again, or use --force", b.Name, n.ID)
		case harmed && !force && impact.Counting:
			return nil, ais.Errorf(ais.Unavailable, "cannot tell whether bucket %q stays readable without node %s, because %s: try again, or use --force", b.Name, n.ID, whyUnknown(impact))
		case harmed && !force:
			return nil, ais.Errorf(ais.Precondition, "while node %s is offline, bucket %q (%s) would be partly unreadable: "+
				"first make it survive the loss of a node (see 'ais bucket ls'), or use --force", n.ID, b.Name, view.Policy(b))
		case harmed || t.Unreadable():
			warnings = slices.Insert(warnings, 0, fmt.Sprintf("while node %s is offline, bucket %s is partly unreadable", n.ID, b.Name))
		case slices.Contains(impact.ReadOnly, b.ID):
			warnings = slices.Insert(warnings, 0, fmt.Sprintf("while node %s is in maintenance, bucket %s refuses writes", n.ID, b.Name))
		case t.Degraded():
			warnings = append(warnings, fmt.Sprintf("while node %s is offline, bucket %s survives the loss of %s", n.ID, b.Name, plural.Of(t.Now.Nodes, "more node")))
		}
	}
	if impact.NoQuorum {
		warnings = slices.Insert(warnings, 0, fmt.Sprintf("if node %s stops, %s", n.ID, noQuorum))
	}
	return warnings, nil
}

// checkUnneeded refuses to forget a node that still answers and has data that no other node has.
func (cs *Service) checkUnneeded(ctx context.Context, n *cmap.Node, losses []string) error {
	if len(losses) == 0 || !n.Planned() {
		return nil
	}
	if _, err := cs.config.Peers.Node(ctx, n.ID); err != nil {
		return nil // it is unreachable, which is what forget is for
	}
	return ais.Errorf(ais.Precondition, "node %s is running and may hold the only copy of some objects (%s): decommission it and wait for the rebalance",
		n.ID, strings.Join(Bounded(losses), "; "))
}
