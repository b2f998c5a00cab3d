package restapi

import (
	"context"
	"slices"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/target/audit"
)

// KeyChecker checks that every node can open the keys that the cluster secret wraps.
type KeyChecker interface {
	// Findings asks the nodes until ctx ends. A node that does not answer is a finding under audit.RuleAsked.
	Findings(ctx context.Context) []audit.Finding
}

func (h *Handler) keyFindings(ctx context.Context) []audit.Finding {
	if h.config.Keys == nil {
		return nil
	}
	return audit.Bound(h.config.Keys.Findings(ctx))
}

// addKeyFindings adds a note for each finding. Only a missing key degrades the cluster: operators wait for "ok" between
// the restarts of a rolling change of the secret.
func addKeyFindings(c *api.Cluster, findings []audit.Finding, monitors bool) {
	for _, f := range findings {
		if f.Rule == audit.RuleAsked && slices.ContainsFunc(c.Nodes, func(n api.Node) bool { return n.ID == f.Node.String() && n.Started == nil }) {
			continue // a note says already that the node does not answer
		}
		if monitors || f.Rule != audit.RuleKMS { // those name other users' keys
			c.Notes = append(c.Notes, f.Text)
		}
		if f.Severity == audit.Wrong {
			c.State = api.StateDegraded
		}
	}
}
