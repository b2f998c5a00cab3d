package clusterstatus

import (
	"context"
	"fmt"
	"slices"
	"strings"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/internal/plural"
	"github.com/ais/ais/target/audit"
)

func (cs *Service) keyFindings(ctx context.Context) []audit.Finding {
	var all []audit.Finding
	for _, f := range cs.config.Keys.Findings(ctx) {
		severity, rule := auditClass(f.Kind)
		all = append(all, audit.Finding{Severity: severity, Rule: rule, Node: f.Node, Text: f.Text})
	}
	return audit.Bound(all)
}

// auditClass returns the severity and the rule under which an audit reports a finding about keys.
func auditClass(kind keyring.FindingKind) (audit.Severity, string) {
	switch kind {
	case keyring.KeyMissing:
		return audit.Wrong, audit.RuleKeys
	case keyring.NodeSilent:
		return audit.Open, audit.RuleAsked
	case keyring.KMSOutage:
		return audit.Wrong, audit.RuleKMS
	case keyring.KMSNote:
		return audit.Remark, audit.RuleKMS
	default:
		return audit.Open, audit.RuleKeys
	}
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

func sandboxNotes(view *control.View) []string {
	if control.SandboxesPages(view) {
		return nil
	}
	return []string{"console.sandbox is off, so a web page in a bucket runs in the console's origin and can attack its users: " +
		"serve such pages from a bucket's own host name, and run 'ais config cluster console.sandbox=true'"}
}

// storedSecretNotes names the nodes that store a secret which their configuration also supplies. It is silent while a key
// may still need one of the stored secrets.
func storedSecretNotes(nodes []surveyed, keys []audit.Finding) []string {
	var ids []string
	for _, n := range nodes {
		if n.report != nil && n.report.CopiesSecret {
			ids = append(ids, n.ID.String())
		}
	}
	needed := slices.ContainsFunc(keys, func(f audit.Finding) bool { return f.Rule != audit.RuleKMS })
	if len(ids) == 0 || needed {
		return nil
	}
	return []string{fmt.Sprintf("the configured secret is also stored beside the data, on %s (%.200s): if the configuration has it from elsewhere, "+
		"remove DIR/secret* on each, and restart it", plural.Of(len(ids), "node"), strings.Join(ids, " "))}
}
