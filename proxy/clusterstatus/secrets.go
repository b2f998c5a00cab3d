package clusterstatus

import (
	"context"
	"slices"
	"strings"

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

// keyNotes has a note for each finding. Only a missing key degrades the cluster: operators wait for "ok" between
// the restarts of a rolling change of the secret.
func (s *survey) keyNotes(findings []keyring.Finding) (notes []note) {
	for _, f := range findings {
		subject := ofCluster
		if f.Node != 0 {
			subject = ofNode(f.Node)
		}
		unanswered := slices.ContainsFunc(s.nodes, func(n surveyed) bool { return n.ID == f.Node && n.report == nil })
		switch {
		case f.Kind == keyring.NodeSilent && unanswered: // a note says so already
		case f.Kind == keyring.KeyMissing:
			notes = append(notes, codeKeyMissing.note(subject, "%s", f.Text))
		case f.Kind == keyring.KMSOutage:
			notes = append(notes, codeVaultAway.note(subject, "%s", f.Text).step("Check that Vault runs and is unsealed, and the nodes' settings for it", ""))
		case f.Kind == keyring.KMSNote:
			notes = append(notes, codeVault.note(subject, "%s", f.Text))
		default:
			notes = append(notes, codeSecretChanging.note(subject, "%s", f.Text))
		}
	}
	slices.SortStableFunc(notes, severestFirst) // so that the bound keeps those
	return bounded(notes)
}

func sandboxNotes(view *control.View) []note {
	if control.SandboxesPages(view) {
		return nil
	}
	return []note{codeNoSandbox.note(ofCluster, "console.sandbox is off, so a web page in a bucket runs in the console's origin and can attack its users").
		step("Serve such pages from a bucket's own host name, and turn it on", "ais config cluster console.sandbox=true")}
}

// storedSecretNotes names the nodes that store a secret which their configuration also supplies. It is silent while a key
// may still need one of the stored secrets.
func storedSecretNotes(nodes []surveyed, keys []keyring.Finding) []note {
	var ids []string
	for _, n := range nodes {
		if n.report != nil && n.report.CopiesSecret {
			ids = append(ids, n.ID.String())
		}
	}
	needed := slices.ContainsFunc(keys, func(f keyring.Finding) bool { return f.Kind != keyring.KMSOutage && f.Kind != keyring.KMSNote })
	if len(ids) == 0 || needed {
		return nil
	}
	return []note{codeSecretStored.note(ofCluster, "the configured secret is also stored beside the data, on %s (%.200s)", plural.Of(len(ids), "node"), strings.Join(ids, " ")).
		step("If the configuration has it from elsewhere, back up and remove DIR/secret* on each, and restart it", "")}
}

// unmirroredNotes says what a sole node would lose with the disk of its directory, whatever its buckets tolerate.
func unmirroredNotes(nodes []surveyed) (notes []note) {
	for _, n := range nodes {
		r := n.report
		if r != nil && r.UnmirroredSecret {
			notes = append(notes, codeUnmirrored.note(ofNode(n.ID), "%s has the only copy of the generated cluster secret, which users' keys and encrypted objects need", r.Dir).
				step("Back up the file secret in that directory", ""))
		}
		if r != nil && r.UnmirroredState {
			notes = append(notes, codeUnmirrored.note(ofNode(n.ID), "%s has the only copy of the newest users, keys and buckets", r.Dir).
				step("Finalize the upgrade, start the other nodes of the configuration, or free space on the disks", ""))
		}
	}
	return notes
}
