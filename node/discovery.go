package node

import (
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/gossip"
	"github.com/ais/ais/internal/cluster/discovery"
	"github.com/ais/ais/transport/join"
)

// openDiscovery prepares the join handshakes. The secret is stretched on first use, which takes a tenth of a second.
func (n *node) openDiscovery() {
	n.joinSecret = sync.OnceValues(func() (join.Secret, error) { return join.NewSecret(string(n.secret)) })
	n.discovery = discovery.NewClient(n.joinSecret, n.cfg.TLSCert != "")
}

// memberStatus is what a running node answers to package discovery.
func (n *node) memberStatus() discovery.Status {
	return discovery.Status{Node: n.record.Node, Cluster: n.record.Cluster, Phase: discovery.Member, Epoch: n.epoch(),
		ClusterAddress: n.cfg.advertised(n.cfg.Cluster), GossipAddress: n.cfg.advertised(n.cfg.Gossip)}
}

// startFinder starts to look for missing members at the configured addresses.
func (n *node) startFinder(g *group) {
	contacts := n.cfg.contacts()
	if len(contacts) == 0 {
		return
	}
	n.finder = &discovery.Finder{Self: n.record.Node, Cluster: n.record.Cluster, Missing: n.missesMembers,
		Ask:   func(ctx context.Context) []discovery.Answer { return n.discovery.AskAll(ctx, contacts, nil) },
		Found: func(s discovery.Status) { n.hintAddress(s.Node, s.Epoch, s.ClusterAddress) }}
	g.start("search for members", controlPhase, n.finder.Run)
}

// missesMembers reports whether the map has a node that gossip does not see. Before gossip runs, that is assumed.
func (n *node) missesMembers() bool {
	talk := n.talk.Load()
	if talk == nil {
		return true
	}
	present := map[ais.NodeID]bool{n.record.Node: true}
	for _, m := range talk.Members() {
		present[m.Node] = m.Liveness == gossip.Alive
	}
	return slices.ContainsFunc(n.state.Map().Nodes(), func(other cmap.Node) bool { return other.State != cmap.Out && !present[other.ID] })
}

// hintAddress records the cluster address that a member has announced, unless the map knows a later incarnation.
func (n *node) hintAddress(id ais.NodeID, epoch ais.Epoch, address string) {
	if known, ok := n.state.Map().Node(id); ok && known.Epoch <= epoch {
		n.book.Hint(id, address)
	}
}

// hintFromGossip restores the hints that a map has displaced. A node that catches up passes through maps with addresses
// that are already outdated.
func (n *node) hintFromGossip() {
	for _, m := range n.talk.Load().Members() {
		if known, _ := n.book.Find(m.Node); m.Liveness == gossip.Alive && m.Cluster != "" && m.Cluster != known {
			n.hintAddress(m.Node, m.Epoch, m.Cluster)
		}
	}
}
