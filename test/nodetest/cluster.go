package nodetest

import (
	"context"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/transporttest"
)

// Cluster is the agreed control state and the nodes that follow it.
type Cluster struct {
	Nodes  []*Node
	t      testing.TB
	agreed *control.Memory
	wires  *transporttest.Memory
	mu     sync.Mutex // held while views are published
}

// Node is a proxy and target. Add its routes to Mux before calling Start.
type Node struct {
	*control.Newest
	State   *nodestate.State
	Network *nodenet.Network
	Mux     *transport.Mux
	Peer    transport.Peer

	cluster *Cluster
	expired atomic.Bool
	lagging bool
}

// New returns a cluster of nodes with the ids 1 to count. Its map is settled and every node has a lease.
func New(t testing.TB, count int) *Cluster {
	t.Helper()
	c := &Cluster{t: t, agreed: control.NewMemory(control.NewView()), wires: transporttest.NewMemory()}
	_, err := control.Begin(t.Context(), c.agreed, control.FirstStart{AccessKey: "ROOT", Secret: "the-secret-of-root", Random: rand.NewChaCha8([32]byte{})})
	c.must(err)
	for i := range count {
		c.Join(ais.NodeID(i+1), control.Level)
	}
	c.Apply(control.ClusterLevel{Level: control.Level})
	if m := c.agreed.View().Map(); m.Settled() != m.Version() {
		c.Apply(control.MapSettle{Version: m.Version()})
	}
	return c
}

func (c *Cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// Join adds a node that knows the commands up to a level.
func (c *Cluster) Join(id ais.NodeID, level uint32) *Node {
	c.t.Helper()
	n := &Node{Newest: control.NewNewest(c.agreed.View()), Mux: transport.NewMux(), cluster: c,
		Peer: transport.Peer{Node: id, Roles: ais.RoleProxy | ais.RoleTarget, Cluster: c.agreed.View().Cluster().ID}}
	n.State = nodestate.New(id, n, func() ais.Instant { return 0 })
	n.Network = nodenet.New(&nodenet.Book{Map: n.State.Map})
	c.Nodes = append(c.Nodes, n)
	c.Apply(control.NodeJoin{Node: cmap.Node{ID: id, Roles: n.Peer.Roles, Epoch: 1, Seat: ais.SeatID(id), Weight: 8,
		Addresses: cmap.Addresses{Public: "public:1", Cluster: n.host(), Gossip: "gossip:1"},
		Versions:  cmap.Versions{Format: 1, Wire: 1, Command: level, Program: "test"}}})
	return n
}

// Start connects all nodes until the test ends.
func (c *Cluster) Start() {
	c.t.Helper()
	var running sync.WaitGroup
	c.t.Cleanup(running.Wait)
	for _, n := range c.Nodes {
		e, err := c.wires.Endpoint(n.host(), n.Peer, transport.Options{Config: transport.Default(), Mux: n.Mux})
		c.must(err)
		port, err := c.wires.Listen(n.host())
		c.must(err)
		n.Network.Attach(e)
		running.Go(func() { _ = e.Run(c.t.Context(), port) }) // a failure shows in the calls
	}
}

// Cut refuses connections between two nodes.
func (c *Cluster) Cut(a, b *Node) {
	c.wires.SetFault(a.host(), b.host(), transporttest.Fault{Cut: true})
}

// Apply commits a command, and fails the test if it is refused.
func (c *Cluster) Apply(command control.Command) control.Result {
	c.t.Helper()
	_, result, err := c.propose(c.t.Context(), command)
	c.must(err)
	return result
}

// CreateBucket commits a bucket with two copies.
func (c *Cluster) CreateBucket(name string, properties map[string]string) *ais.Bucket {
	c.t.Helper()
	return c.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: name, Policy: "copies=2", Properties: properties}}).Bucket
}

func (c *Cluster) propose(ctx context.Context, command control.Command) (ais.ControlIndex, control.Result, error) {
	defer c.publish()
	return c.agreed.Propose(ctx, command)
}

func (c *Cluster) publish() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.Nodes {
		if v := c.agreed.View(); !n.lagging && n.View() != v {
			n.Publish(v)
		}
	}
}

func (n *Node) host() string { return n.Peer.Node.String() + ":1" }

// Propose implements nodestate.Replica.
func (n *Node) Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error) {
	return n.cluster.propose(ctx, c)
}

// LeaseDeadline implements nodestate.Replica.
func (n *Node) LeaseDeadline() ais.Instant {
	if n.expired.Load() {
		return 0
	}
	return math.MaxInt64
}

// Expire ends the node's lease.
func (n *Node) Expire() { n.expired.Store(true) }

// Lag stops the node from applying commands, or lets it catch up.
func (n *Node) Lag(lagging bool) {
	n.cluster.mu.Lock()
	n.lagging = lagging
	n.cluster.mu.Unlock()
	n.cluster.publish()
}
