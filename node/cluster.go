package node

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/consensus"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/cluster/nodenet"
	"github.com/ais/ais/internal/cluster/nodestate"
	"github.com/ais/ais/internal/redundancy/restore"
	"github.com/ais/ais/transport"
	"github.com/ais/ais/transport/authority"
	"github.com/ais/ais/xact"
)

// identityBase is the directory of the node's key and certificates, in its own directory.
const identityBase = "tls"

// startReplica starts this node's part in the agreement of the cluster.
func (n *node) startReplica(g *group) (err error) {
	n.wired = make(chan struct{})
	n.book = &nodenet.Book{}
	n.network = nodenet.New(n.book)
	n.redundancy.n, n.redundancy.surveying = n, make(chan struct{}, 1)
	for _, p := range n.record.Peers {
		n.book.Hint(p.Node, p.Addresses.Cluster)
	}
	if n.weigher.n = n; n.disks != nil {
		n.weigher.size.Store(n.weigher.measure(g.ctx))
	}
	n.postman = consensus.NewPostman(n.network, n.book.Find, n.log)
	n.replica, err = consensus.NewReplica(consensus.Options{
		Config: consensus.Config{Node: n.record.Node, Roles: n.cfg.Roles, Epoch: n.epoch(), Start: n.start(),
			Bootstrap: n.record.Forming, Random: rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())), Logger: n.log},
		Boot: n.boot, Log: n.raftLog, Sender: n.postman, Forwarder: consensus.NewForwarder(n.network, n.book.Find),
		Clock: consensus.BootClock, NewID: newProposalID, Fence: n.fence, Serve: n.servePrimary, Probe: n.probe, Applied: n.applied, Standing: n.standing, Stopping: g.ctx.Done(),
	})
	if err != nil {
		return err
	}
	n.logOwned = true // Run closes it
	n.state = nodestate.New(n.record.Node, n.replica, consensus.LeaseClock())
	n.book.Map = n.state.Map
	n.restores = restore.NewChecker(restore.Config{FS: n.space.files(), Dir: n.cfg.Dir, Network: n.network.ByID(), Reach: n.reach, Lease: n.leased, Log: n.log,
		Index: func() ais.ControlIndex { return n.replica.View().Index() }})
	n.guard.Store(xact.NewGuard(n.replica))
	g.start("post", controlPhase, n.postman.Run)
	g.start("control state", controlPhase, func(ctx context.Context) error {
		err := n.replica.Run(ctx)
		n.logRolledBack = errors.Is(err, consensus.LogRolledBackError{})
		return err
	})
	return nil
}

// startEndpoint opens the port on which the other nodes reach this one.
func (n *node) startEndpoint(g *group) error {
	id, err := authority.Load(n.identityDir())
	if err != nil {
		return err
	}
	if n.authority, err = authorityKey(id.CA); err != nil {
		return err
	}
	if err := n.showIdentity(id); err != nil {
		return err
	}
	n.endpoint, err = transport.New(*id, transport.Options{Config: n.transportConfig(), Mux: n.routes(), Logger: n.log})
	if err != nil {
		return err
	}
	if err := n.recall(g.ctx); err != nil {
		return err
	}
	n.release.cluster()
	var lc net.ListenConfig
	port, err := lc.Listen(g.ctx, "tcp", n.cfg.Cluster)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "cluster port: %w", err)
	}
	n.network.Attach(n.endpoint)
	g.start("cluster port", controlPhase, func(ctx context.Context) error { return n.endpoint.Run(ctx, port) })
	return nil
}

// routes is what the other nodes may ask of this one. Nothing else is answered on the cluster port.
func (n *node) routes() *transport.Mux {
	m := transport.NewMux()
	// Every node keeps a stream to the primary, and its old one may linger after a restart.
	m.HandleStream(consensus.RouteMessages, transport.Rule{InFlight: 2 * cmap.NodesMax}, func(ctx context.Context, from transport.Peer, s transport.Stream) error {
		if err := n.state.CheckMember(from); err != nil {
			return err
		}
		return consensus.Receive(ctx, from, s, n.record.Node, n.replica.Deliver)
	})
	n.state.Handle(m, n.replica.ProposeRoute())
	m.Handle(routeJoin, transport.Rule{}, n.serveJoin)
	m.Handle(routeGeneration, transport.Rule{}, n.serveGeneration)
	n.state.Handle(m, n.restores.RecallRoute(func() (*cmap.Map, ais.ControlIndex, []ais.SeatID) {
		view := n.replica.View()
		return view.Map(), view.Index(), n.replica.Status().VoterSeats
	}))
	m.Handle(routeReport, transport.Rule{}, n.member(n.serveReport))
	m.Handle(routePrimary, transport.Rule{}, n.member(n.servePrimaryReport))
	m.Handle(routeMap, transport.Rule{}, n.member(n.serveMap))
	n.state.Handle(m, n.auditor.Routes()...)
	n.state.Handle(m, n.keys.Route())
	n.state.Handle(m, n.observer.Routes()...)
	n.state.Handle(m, mountpathCall.Handle(n.serveMountpath))
	m.Handle(routeSetPrimary, transport.Rule{}, n.member(n.serveSetPrimary))
	m.Handle(routeFence, transport.Rule{Roles: ais.RoleProxy}, n.member(n.serveFence))
	m.Handle(routeProbe, transport.Rule{Roles: ais.RoleProxy}, n.member(n.serveProbe))
	n.state.Handle(m, n.dispatch.Routes()...)
	n.catchup.Serve(m)
	n.block.Serve(m)
	n.everywhere.Serve(m, n.state.CheckMember)
	n.coded.Serve(m, n.state.CheckMember)
	if n.cfg.Roles.Has(ais.RoleTarget) {
		n.courier.Serve(m, n.local.Receiver())
		n.emptiness.Serve(m)
		n.handover.Serve(m)
		n.state.Handle(m, n.feeds.Routes()...)
		n.state.Handle(m, n.restores.Routes()...)
		n.state.Handle(m, n.meter.Route())
		n.state.Handle(m, n.journals.Route())
		n.state.Handle(m, holdingsCall.Handle(n.serveHoldings))
	}
	m.HandleHTTP("/", transport.Rule{InFlight: n.networkBudget().Forwarded}, n.forwarded.Serve)
	return m
}

// await waits for a state of which ok holds.
func (n *node) await(ctx context.Context, ok func(*control.View) bool) error {
	return n.state.Await(ctx, ok)
}

// reach waits until this node has applied the control state up to an index.
func (n *node) reach(ctx context.Context, index ais.ControlIndex) error {
	return n.state.Reach(ctx, index)
}

// leased returns nil while this node holds a lease.
func (n *node) leased() error { return n.state.Lease() }

// configured returns the current configuration of this node.
func (n *node) configured() *control.Config { return n.state.Config() }

// awaitLease waits for the first lease, and until the target serves its slots, for a while: a node without a lease
// runs, and refuses what needs it.
func (n *node) awaitLease(ctx context.Context, longest time.Duration) error {
	end := time.Now().Add(longest)
	for (n.leased() != nil || n.target != nil && !(n.restores.Serving() && n.target.AllReady())) && time.Now().Before(end) {
		if err := wait(ctx, leasePoll); err != nil {
			return err
		}
	}
	return nil
}

const leasePoll = 2 * time.Millisecond

// leaveMax is how long a node that ends waits for the others to know.
const leaveMax = 2 * time.Second

// drainMax is how long a node that ends waits for what it serves for other nodes.
const drainMax = 2 * time.Second

// leave waits for the end, ends what it serves for other nodes, and says goodbye.
func (n *node) leave(ctx context.Context) error {
	<-ctx.Done()
	last, done := context.WithTimeout(context.WithoutCancel(ctx), drainMax)
	n.forwarded.Drain(last)
	done()
	bye, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaveMax)
	defer cancel()
	if err := n.replica.Leave(bye); err != nil {
		n.log.Info("left without confirmation from the primary", "err", err)
	}
	return nil
}

// followPeers keeps the record's list of other nodes true, and the book.
func (n *node) followPeers(ctx context.Context) error {
	var version ais.MapVersion
	view := n.replica.View()
	for {
		if m := view.Map(); m.Version() != version {
			version = m.Version()
			n.book.Forget(m)
			n.hintFromGossip()
			if err := n.rememberPeers(m); err != nil {
				n.log.Warn("cannot save the list of peers", "err", err)
			}
		}
		var err error
		if view, err = n.replica.Watch(ctx, view.Index()); err != nil {
			return endOf(ctx, err)
		}
	}
}

func (n *node) rememberPeers(m *cmap.Map) error {
	r := n.record
	r.Peers = nil
	for _, other := range m.Nodes() {
		if other.ID != r.Node {
			r.Peers = append(r.Peers, peer{Node: other.ID, Addresses: other.Addresses})
		}
	}
	return r.write(n.space.files(), n.cfg.Dir)
}

// endOf is nil where err is but the end of ctx.
func endOf(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}
