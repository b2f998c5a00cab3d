package membership

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/discovery"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/gossip"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/join"
)

// memberStatus is what a running node answers to package discovery.
func (m *Member) memberStatus() discovery.Status {
	return discovery.Status{Node: m.Dir.Record.Node, Cluster: m.Dir.Record.Cluster, Phase: discovery.Member, Epoch: m.Dir.Epoch(),
		ClusterAddress: m.Addresses.Cluster, GossipAddress: m.Addresses.Gossip}
}

// NewFinder returns what looks for missing members at the configured addresses, or nil if there are none.
func (m *Member) NewFinder() *discovery.Finder {
	if contacts := m.Dir.Contacts(); len(contacts) > 0 {
		m.finder = &discovery.Finder{Self: m.Dir.Record.Node, Cluster: m.Dir.Record.Cluster, Missing: m.missesMembers,
			Ask:   func(ctx context.Context) []discovery.Answer { return m.discovery.AskAll(ctx, contacts, nil) },
			Found: m.noteFound}
	}
	return m.finder
}

// noteFound records where a member is. If the map lacks that member, the control state is pulled from it rather than from
// a stranger whose answer CheckSender would refuse.
func (m *Member) noteFound(s discovery.Status) {
	m.hintAddress(s.Node, s.Epoch, s.ClusterAddress)
	talk := m.talk.Load()
	if _, listed := m.State.Map().Node(s.Node); listed || talk == nil {
		return
	}
	for _, other := range talk.Members() {
		if other.Node == s.Node {
			m.Replica.Deliver(consensus.Heard{From: other.Node, Index: other.Control})
		}
	}
}

// CheckSender is State.CheckMember for the messages that carry the control state. All peers of a node may have been
// replaced while it was off. Without a lease it therefore accepts a node that has proved the cluster secret at a configured
// address, as it did when it joined.
func (m *Member) CheckSender(from transport.Peer) error {
	_, listed := m.State.Map().Node(from.Node)
	found := slices.ContainsFunc(m.finder.Members(), func(s discovery.Status) bool { return s.Node == from.Node })
	if !listed && found && !m.State.Granted() {
		return nil
	}
	return m.State.CheckMember(from)
}

// missesMembers reports whether the map has a node that gossip does not see. Before gossip runs, that is assumed.
// So it is without a lease, because the nodes that gossip sees may have been removed.
func (m *Member) missesMembers() bool {
	talk := m.talk.Load()
	if talk == nil || !m.State.Granted() {
		return true
	}
	present := map[ais.NodeID]bool{m.Dir.Record.Node: true}
	for _, other := range talk.Members() {
		present[other.Node] = other.Liveness == gossip.Alive
	}
	return slices.ContainsFunc(m.State.Map().Nodes(), func(other cmap.Node) bool { return other.State != cmap.Out && !present[other.ID] })
}

// hintAddress records the cluster address that a member has announced, unless the map knows a later incarnation. A
// member that the map lacks may be the primary, which this node must answer to get a newer map.
func (m *Member) hintAddress(id ais.NodeID, epoch ais.Epoch, address string) {
	if known, ok := m.State.Map().Node(id); !ok || known.Epoch <= epoch || m.isolated() {
		m.Network.Hint(id, address)
	}
}

// hintFromGossip restores the hints that a map has displaced. A node that catches up passes through maps with addresses
// that are already outdated.
func (m *Member) hintFromGossip() {
	for _, other := range m.talk.Load().Members() {
		if known, _ := m.Network.Find(other.Node); other.Liveness == gossip.Alive && other.Cluster != "" && other.Cluster != known {
			m.hintAddress(other.Node, other.Epoch, other.Cluster)
		}
	}
}

// ClusterHosts is where to ask for a place in the map. A node that was here before, and is lost, has left
// this one's own address in the map: to ask oneself takes long, and leads nowhere.
func (m *Member) ClusterHosts() (hosts []string) {
	for _, other := range m.finder.Members() {
		hosts = append(hosts, other.ClusterAddress)
	}
	own := m.Addresses.Cluster
	var known []string
	for _, p := range m.peers() {
		known = append(known, p.Addresses.Cluster)
	}
	if m.Dir.Isolated {
		known = append(known, m.Network.Hinted()...)
	}
	for _, host := range known {
		if host != own && !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// NewGossip joins the talk of the nodes on a local address. contacts are the gossip addresses that follow from the
// configuration. The caller runs the result and FollowHints.
func (m *Member) NewGossip(bind string, contacts []string) (*gossip.Gossip, error) {
	talk, err := gossip.New(gossip.Config{Node: m.Dir.Record.Node, Cluster: m.Dir.Record.Cluster, Bind: bind, Sockets: m.Dir.Machine.Network,
		Advertise: m.Addresses.Gossip, Key: m.Replica.View().Secrets().GossipKey, Logger: m.Log,
		Meta: m.gossipMeta, Seeds: func() []string { return append(m.gossipSeeds(), contacts...) }})
	m.talk.Store(talk)
	return talk, err
}

// gossipMeta is what this node says of itself.
func (m *Member) gossipMeta() gossip.Meta {
	s := m.Replica.Status()
	return gossip.Meta{Node: m.Dir.Record.Node, Seat: m.Dir.Boot.Seat, Epoch: m.Dir.Epoch(), Cluster: m.Addresses.Cluster,
		Map: s.Map, Control: s.Index, Term: s.Term}
}

// gossipSeeds is where the other nodes talk.
func (m *Member) gossipSeeds() (hosts []string) {
	for _, other := range m.believedNodes() {
		if other.ID != m.Dir.Record.Node {
			hosts = append(hosts, other.Addresses.Gossip)
		}
	}
	// All may have moved at once: then the map is of no help, and those whom the operator names are.
	for _, other := range m.finder.Members() {
		hosts = append(hosts, other.GossipAddress)
	}
	return hosts
}

// FollowHints passes on what gossip believes: addresses to the book, news and suspicions to the machine.
func (m *Member) FollowHints(ctx context.Context) error {
	for hints := m.talk.Load().Hints(); ; {
		select {
		case h := <-hints:
			other := h.Member.Meta
			switch {
			case h.Kind == gossip.Suspected:
				m.Replica.Deliver(consensus.Suspected{Node: other.Node})
			case h.Member.Liveness == gossip.Alive && other.Cluster != "":
				m.hintAddress(other.Node, other.Epoch, other.Cluster)
				m.Replica.Deliver(consensus.Heard{From: other.Node, Index: other.Control})
			}
		case <-ctx.Done():
			return nil
		}
	}
}

// FollowPeers keeps the record's list of other nodes true, and the book.
func (m *Member) FollowPeers(ctx context.Context) error {
	var version ais.MapVersion
	return m.State.Follow(ctx, func(v *control.View) error {
		if next := v.Map(); next.Version() != version {
			version = next.Version()
			m.Network.Forget(next)
			m.hintFromGossip()
			m.followFormation(next)
			if err := m.Dir.SavePeers(next); err != nil {
				m.Log.Warn("cannot save the list of peers", "err", err)
				return nil
			}
			m.savedPeers.Store(uint64(version))
		}
		return nil
	})
}

// Counts returns the counters of joins, and those of gossip once it runs.
func (m *Member) Counts() (joins join.Counts, talk *gossip.Stats) {
	if server := m.joinServer.Load(); server != nil {
		joins = server.Counts()
	}
	if g := m.talk.Load(); g != nil {
		talk = new(g.Stats())
	}
	return joins, talk
}
