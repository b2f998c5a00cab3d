package keyring

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

var reportCall = rpc.Method[rpc.None, report]{Path: "/node/keys"}

const (
	askMax   = 10 * time.Second // for another node, which may still be opening its keys
	namedMax = 3                // keys or nodes that a message names
)

// Route returns the call that the rings of other nodes make.
func (r *Ring) Route() rpc.Route {
	return reportCall.Handle(func(ctx context.Context, _ ais.NodeID, _ rpc.None) (report, error) { return r.report(ctx) })
}

// report waits until every key has been tried.
func (r *Ring) report(ctx context.Context) (out report, err error) {
	view := r.config.State.View()
	if view.Cluster().ID == 0 { // the fingerprint depends on it, and is derived only once
		return out, ais.Errorf(ais.Unavailable, "the node has not received the cluster's state yet")
	}
	for _, id := range keysOf(view) {
		if err := ctx.Err(); err != nil {
			return out, ais.Errorf(ais.Unavailable, "the node is still opening its keys: %w", err)
		}
		switch used := r.unwrap(view, id); {
		case r.held(id) == nil:
			out.Missing = append(out.Missing, uint32(id))
		case strings.TrimSpace(used) != r.current():
			out.Stale = append(out.Stale, uint32(id))
		}
	}
	if r.usesKMS() {
		out.KMSOutage = r.config.KMS.Outage()
		out.KMSNotes = r.config.KMS.Notes()
	}
	out.Fingerprint, err = r.fingerprint()
	return out, err
}

// Findings asks all nodes about their keys. A cluster without keys has no findings.
func (r *Ring) Findings(ctx context.Context) []Finding {
	view := r.config.State.View()
	if len(keysOf(view)) == 0 && !r.usesKMS() {
		return nil
	}
	s, err := r.survey(ctx, view)
	if err != nil {
		return []Finding{{Kind: Unconfirmed, Text: err.Error()}}
	}
	return append(s.findings(), s.kmsFindings()...)
}

// survey is what the nodes that are not out have said, as seen from one of them.
type survey struct {
	self        ais.NodeID
	fingerprint []byte // of its secret
	hasFormer   bool   // it has another secret too
	answers     []answer
}

type answer struct {
	node   *cmap.Node
	report *report // nil if the node is down or did not answer
	err    error   // why it did not answer; nil if it was not asked
}

func (r *Ring) survey(ctx context.Context, view *control.View) (s survey, err error) {
	s = survey{self: r.config.Self}
	s.hasFormer = slices.ContainsFunc(r.config.Secret.Former, func(former string) bool { return strings.TrimSpace(former) != r.current() })
	if s.fingerprint, err = r.fingerprint(); err != nil {
		return s, err
	}
	nodes := view.Map().Nodes()
	for i := range nodes {
		if nodes[i].State != cmap.Out || nodes[i].ID == s.self {
			s.answers = append(s.answers, answer{node: &nodes[i]})
		}
	}
	bounded, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	flow.All(flow.Unlimited, s.answers, func(i int, _ answer) {
		a := &s.answers[i]
		if a.node.ID != s.self && a.node.State == cmap.Down {
			return
		}
		var got report
		if a.node.ID == s.self {
			got, a.err = r.report(ctx)
		} else {
			got, a.err = reportCall.Call(bounded, r.config.Network, a.node.ID, rpc.None{})
		}
		if a.err == nil {
			a.report = &got
		}
	})
	return s, nil
}

// disagreement names the nodes that are known to have another secret, or returns "".
func (s survey) disagreement() string {
	var others []string
	for _, a := range s.answers {
		if a.report != nil && !bytes.Equal(a.report.Fingerprint, s.fingerprint) {
			others = append(others, "node "+a.node.ID.String())
		}
	}
	if others == nil {
		return ""
	}
	return fmt.Sprintf("the cluster secret of node %s differs from that of %s; restart the nodes with one secret", s.self, named(others))
}

// obstacle says why keys must not be wrapped with this node's secret yet, or returns "".
func (s survey) obstacle() string {
	if why := s.disagreement(); why != "" {
		return why
	}
	for _, a := range s.answers {
		if a.report == nil {
			return fmt.Sprintf("node %s has not confirmed the secret; start it or remove it", a.node.ID)
		}
	}
	return ""
}

func (s survey) findings() (all []Finding) {
	add := func(kind FindingKind, node ais.NodeID, format string, args ...any) {
		all = append(all, Finding{Kind: kind, Node: node, Text: fmt.Sprintf(format, args...)})
	}
	var stale []uint32
	silent := false
	for _, a := range s.answers {
		if a.report == nil {
			if a.err != nil && a.node.State == cmap.Alive {
				silent = true
				add(NodeSilent, a.node.ID, "the keys of node %s were not checked: %v", a.node.ID, a.err)
			}
			continue
		}
		if missing := a.report.Missing; len(missing) > 0 {
			add(KeyMissing, a.node.ID, "node %s cannot open %s with its cluster secret, so %s there. "+
				"Run all nodes with the current secret, and set AIS_FORMER_CLUSTER_SECRET on at least one", a.node.ID, keyNames(missing), consequence(missing))
		}
		stale = append(stale, a.report.Stale...)
	}
	slices.Sort(stale)
	switch obstacle := s.obstacle(); {
	case len(stale) > 0 && obstacle != "":
		add(Unconfirmed, 0, "a former cluster secret is still needed for %s: %s", keyNames(slices.Compact(stale)), obstacle)
	case len(stale) > 0:
		add(Unconfirmed, 0, "a former cluster secret is still needed for %s: the change is in progress", keyNames(slices.Compact(stale)))
	case s.disagreement() != "":
		add(Unconfirmed, 0, "%s", obstacle)
	case silent && s.hasFormer: // operators remove the former secret when no note names it
		add(Unconfirmed, 0, "a former cluster secret may still be needed, because some nodes were not checked")
	}
	return all
}

// consequence says what fails without some keys, which are in order.
func consequence(missing []uint32) string {
	const credentials, objects = "users' access keys, remotes and CHAP logins fail", "encrypted objects are unavailable"
	switch {
	case keyID(missing[0]) != sealingKey:
		return objects
	case len(missing) == 1:
		return credentials
	}
	return credentials + " and " + objects
}

func keyNames(ids []uint32) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = keyID(id).String()
	}
	return named(names)
}

func named(names []string) string {
	if more := len(names) - namedMax; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:namedMax], ", "), more)
	}
	return strings.Join(names, ", ")
}
