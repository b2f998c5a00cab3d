package nodestate

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/lease"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

// Replica is the node's copy of the control state. *consensus.Replica is one.
type Replica interface {
	control.Proposer
	Changed() <-chan struct{}
	LeaseDeadline() ais.Instant
}

// State is the control state of one node.
type State struct {
	Replica
	// Time is the cluster time. Nil: the machine's.
	Time *clustertime.Clock
	// Barred is set for a process that never gets a lease, and says why.
	Barred func() error

	self     ais.NodeID
	clock    func() ais.Instant
	config   atomic.Pointer[viewConfig]
	applying atomic.Pointer[control.View]
	polling  chan struct{} // held by the one caller of Lease that polls for a renewal
}

// viewConfig caches the node's configuration in one view.
type viewConfig struct {
	view   *control.View
	config *control.Config
	spinUp time.Duration
}

// New returns the state of node self. clock is the one that the replica's lease deadline refers to.
func New(self ais.NodeID, r Replica, clock func() ais.Instant) *State {
	return &State{Replica: r, self: self, clock: clock, polling: make(chan struct{}, 1)}
}

// Self returns the id of this node.
func (s *State) Self() ais.NodeID { return s.self }

// LeaseMost returns the longest time after a renewal in which Lease can succeed on any node. A grant from before the
// cluster had a grace period lasts a whole lease, and may be followed by one.
func (s *State) LeaseMost() time.Duration {
	v := s.View()
	return v.LeaseMost() + lease.Grace(v.LeaseMost())
}

// Config returns the cluster configuration with this node's overrides.
func (s *State) Config() *control.Config { return s.configured().config }

// SpinUp is control.View.SpinUp, and cheap enough for each request.
func (s *State) SpinUp() time.Duration { return s.configured().spinUp }

func (s *State) configured() *viewConfig {
	view := s.View()
	if c := s.config.Load(); c != nil && c.view == view {
		return c
	}
	c := &viewConfig{view: view, config: view.ConfigOf(s.self.String()), spinUp: view.SpinUp()}
	s.config.Store(c)
	return c
}

// TicketKey returns the key that signs redirects.
func (s *State) TicketKey() []byte { return s.View().Secrets().TicketKey }

// Await waits for a view for which ok is true.
func (s *State) Await(ctx context.Context, ok func(*control.View) bool) error {
	for view := s.View(); !ok(view); {
		var err error
		if view, err = s.Watch(ctx, view.Index()); err != nil {
			return err
		}
	}
	return nil
}

// Reach waits until the node has applied the control state up to an index.
func (s *State) Reach(ctx context.Context, index ais.ControlIndex) error {
	return s.Await(ctx, func(v *control.View) bool { return v.Index() >= index })
}

// Map returns the newest cluster map.
func (s *State) Map() *cmap.Map { return s.View().Map() }

// Slot returns the slot of a key.
func (s *State) Slot(b ais.BucketID, key string) ais.Slot {
	return cmap.SlotOf(uint64(s.View().Cluster().HashSeed), b, key)
}

// CheckMember refuses a peer that is not on the map, or whose certificate lacks a role that it has there. A node
// that has no map yet accepts any peer of its cluster.
func (s *State) CheckMember(from transport.Peer) error {
	view := s.View()
	switch known, ok := view.Map().Node(from.Node); {
	case !ok && len(view.Map().Nodes()) > 0:
		return s.refuseUnlisted(view, from.Node)
	case ok && known.Roles&^from.Roles != 0:
		return ais.Errorf(ais.Denied, "node %s presented a certificate for the roles %s, but has the roles %s", from.Node, from.Roles, known.Roles)
	}
	return nil
}

// Handle serves routes to the nodes on the map.
func (s *State) Handle(m *transport.Mux, routes ...rpc.Route) {
	nodenet.Serve(m, s.CheckMember, routes...)
}
