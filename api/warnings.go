package api

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/tolerance"
)

// HeaderWarning is the response header in which an operation that lowers failure tolerance states the cost, and in
// which a new policy's unknown names are listed. It may occur several times.
const HeaderWarning = "Ais-Warning"

func warn(w http.ResponseWriter, warnings ...string) {
	for _, text := range bounded(warnings) {
		w.Header().Add(HeaderWarning, text)
	}
}

// policyLimits warns about a policy that the cluster is too small for.
func policyLimits(view *control.View, b *ais.Bucket) []string {
	policy, targets := view.Policy(b), len(view.Map().Members())
	nodes, promised := tolerance.Achievable(policy, targets), tolerance.Promise(policy)
	switch {
	case targets < 2 || nodes >= promised:
		return nil
	case policy.Data == 0:
		return []string{fmt.Sprintf("with %d targets bucket %s survives the loss of %s, not %d", targets, b.Name, plural(nodes, "node"), promised)}
	case nodes == 0:
		return []string{fmt.Sprintf("%d targets are too few for %s: the objects of bucket %s stay in copies", targets, policy, b.Name)}
	}
	return []string{fmt.Sprintf("with %d targets, erasure coding lowers the tolerance of bucket %s to %s; %s needs %d targets to survive the loss of %d",
		targets, b.Name, plural(nodes, "node"), policy, policy.Data+policy.Parity, promised)}
}

// policyCost describes what a change of policy costs. Giving up all redundancy must be forced.
func policyCost(view *control.View, old, changed *ais.Bucket, force bool) ([]string, error) {
	if old.Policy == changed.Policy {
		return nil, nil
	}
	was, is := tolerance.Promise(view.Policy(old)), tolerance.Promise(view.Policy(changed))
	if is == 0 && was > 0 && !force {
		return nil, ais.NounErrorf(ais.Precondition, ais.NounBucket, "with %s, bucket %q would lose data when any one disk fails; use --force to accept that", changed.Policy, old.Name)
	}
	warnings := policyLimits(view, changed)
	if is < was {
		warnings = append(warnings, fmt.Sprintf("the tolerance of bucket %s drops from %s to %d", changed.Name, plural(was, "failure"), is))
	}
	return warnings, nil
}

// decommissionCost describes the tolerance that is left once a target's data has moved. Leaving none must be forced.
func (h *Handler) decommissionCost(r *http.Request, n *cmap.Node, force bool) (warnings []string, err error) {
	if !n.Member() {
		return nil, nil
	}
	view, now := h.config.State.View(), h.tolerances(r.Context(), 0)
	targets := len(view.Map().Members())
	for _, b := range view.Buckets() {
		policy := view.Policy(b)
		t, known := now[b.ID]
		if h := view.CopyHistories()[b.ID]; h != nil && h.Recode && t.Coded && !force {
			return nil, ais.Errorf(ais.Precondition, "bucket %q still has coded sets of its previous policy: wait for its convert job, or use --force", b.Name)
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
			warnings = append(warnings, fmt.Sprintf("without node %s the tolerance of bucket %s drops from %s to %d", n.ID, b.Name, plural(was, "node"), is))
		}
	}
	return warnings, nil
}

// absenceCost names the buckets that have no tolerance, or are unreadable, while a node is away.
func (h *Handler) absenceCost(r *http.Request, n *cmap.Node) (warnings []string) {
	if !n.IsTarget() || n.State != cmap.Alive {
		return nil
	}
	without := h.tolerances(r.Context(), n.ID)
	for _, b := range h.config.State.View().Buckets() {
		switch t := without[b.ID]; {
		case t.Unreadable():
			warnings = slices.Insert(warnings, 0, fmt.Sprintf("while node %s is off, bucket %s is partly unreadable", n.ID, b.Name))
		case t.Degraded():
			warnings = append(warnings, fmt.Sprintf("while node %s is away, bucket %s survives the loss of %s", n.ID, b.Name, plural(t.Now.Nodes, "more node")))
		}
	}
	return warnings
}

// forgetCost names what no reachable disk holds without a node, or as things are if that is 0.
func (h *Handler) forgetCost(r *http.Request, without ais.NodeID) (losses []string) {
	all := h.tolerances(r.Context(), without)
	for _, b := range h.config.State.View().Buckets() {
		if t := all[b.ID]; t.Slots+t.Sets > 0 {
			losses = append(losses, fmt.Sprintf("bucket %s: %s; what other disks have of them is kept", b.Name, unreadable(&t)))
		}
	}
	return losses
}

// checkUnneeded refuses to forget a node that still answers and has data that no other node has.
func (h *Handler) checkUnneeded(r *http.Request, n *cmap.Node, losses []string) error {
	if len(losses) == 0 || !n.Planned() {
		return nil
	}
	if _, err := h.config.Peers.Node(r.Context(), n.ID); err != nil {
		return nil // it is unreachable, which is what forget is for
	}
	return ais.Errorf(ais.Precondition, "node %s is running and may hold the only copy of some objects (%s): decommission it and wait for the rebalance",
		n.ID, strings.Join(bounded(losses), "; "))
}

// diskCost warns when a node is left with fewer disks than it has copies or shards of a bucket to hold.
func diskCost(view *control.View, node ais.NodeID, left []Mountpath) (warnings []string) {
	disks, targets := 0, max(len(view.Map().Members()), 1)
	for i := range left {
		if left[i].State == StateEnabled {
			disks++
		}
	}
	for _, b := range view.Buckets() {
		policy := view.Policy(b)
		if needs := (max(policy.Copies, policy.Data+policy.Parity) + targets - 1) / targets; disks < needs {
			warnings = append(warnings, fmt.Sprintf("node %s is left with %s, and bucket %s (%s) needs %d there: it survives fewer disk failures",
				node, plural(disks, "disk"), b.Name, policy, needs))
		}
	}
	return warnings
}
