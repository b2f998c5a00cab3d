package membership

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
)

// An isolated node (nodedir.Dir.Isolated) knows an address only from its configuration, or because the node at that address
// has announced it: by discovery, by gossip, or by joining. It passes no other address on, and a node that it admits is
// isolated too. Say a copy of the cluster A, B, C is started as A', B', and C' is missing. A' and B' find each other, their
// map gets their new addresses, and it keeps that of C. Neither ever calls it.
//
// The isolation ends when every node of the map has announced the address that the map has.

// isolationAgain is the pause between two checks for the end.
const isolationAgain = time.Second

// isolated reports whether the addresses in the map are to be ignored now.
func (m *Member) isolated() bool { return m.Network.IgnoresMap() }

// believed reports whether the addresses that a map has for a node may be used and passed on.
func (m *Member) believed(n cmap.Node) bool {
	if !m.isolated() {
		return true
	}
	if n.ID == m.Dir.Record.Node {
		return n.Addresses == m.Addresses
	}
	announced, _ := m.Network.Find(n.ID)
	return announced == n.Addresses.Cluster
}

// believedNodes returns those of the newest map.
func (m *Member) believedNodes() []cmap.Node {
	return slices.DeleteFunc(slices.Clone(m.Replica.View().Map().Nodes()), func(n cmap.Node) bool { return !m.believed(n) })
}

// peers returns the other nodes as the record had them at the start, or as an admission has named them.
func (m *Member) peers() []nodedir.Peer {
	if m.Dir.Isolated && !m.peersAreNew {
		return nil
	}
	return m.Dir.Record.Peers
}

// SearchIfIsolated looks for members at the configured addresses, so that the checks of a start have somebody to ask.
func (m *Member) SearchIfIsolated(ctx context.Context) {
	if !m.isolated() || m.Dir.Alone {
		return
	}
	m.Log.Warn("this node was restored, so it calls only the nodes that join or bootstrap name, and those that they know",
		"configured", m.Dir.Contacts())
	for _, answer := range m.discovery.AskAll(ctx, m.Dir.Contacts(), nil) {
		if answer.IsMemberOf(m.Dir.Record.Cluster) && answer.Node != m.Dir.Record.Node {
			m.Network.Hint(answer.Node, answer.ClusterAddress)
		}
	}
}

// FollowIsolation ends the isolation when that is due, and returns when ctx ends.
func (m *Member) FollowIsolation(ctx context.Context) error {
	for m.isolated() && flow.Sleep(ctx, isolationAgain) == nil {
		leased := m.State.Granted() // so the map is not an old one
		now := m.State.Map()
		if !leased || slices.ContainsFunc(now.Nodes(), func(n cmap.Node) bool { return !m.believed(n) }) {
			continue
		}
		if err := m.endIsolation(now); err != nil {
			m.Log.Warn("cannot record that all nodes were found", "err", err)
		}
	}
	<-ctx.Done()
	return nil
}

func (m *Member) endIsolation(now *cmap.Map) error {
	if m.savedPeers.Load() != uint64(now.Version()) {
		return nil // the record may still have the old addresses
	}
	if err := m.Dir.EndIsolation(); err != nil {
		return err
	}
	m.Network.IgnoreMap(false)
	return nil
}
