package node

import (
	"context"
	"crypto/rand"
	"errors"
	"math"
	randv2 "math/rand/v2"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/diskservice"
	"github.com/ais/ais/ais/mapsync"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/links/linkprobe"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/cmap/primary"
	"github.com/ais/ais/cmap/upgrade"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/clusterca"
	"github.com/ais/ais/proxy/events/warnings"
	"github.com/ais/ais/target/localstore"
	"github.com/ais/ais/target/restorecheck"
	"github.com/ais/ais/xact"
)

// startReplica starts this node's part in the agreement of the cluster, with the parts that the replica calls.
func (n *node) startReplica(g *group) (err error) {
	self, weigher := n.dir.Record.Node, &n.disks.Weigher
	weigher.Disks = n.dir.Disks
	weigher.Begin(g.ctx)
	n.wired = make(chan struct{})
	n.postman = consensus.NewPostman(n.network, n.network.Find, n.log)
	options := consensus.Options{
		Config: consensus.Config{Node: self, Roles: n.cfg.Roles, Epoch: n.epoch(), Start: n.member.Start(), KeepSilent: true,
			Bootstrap: n.dir.Record.Forming, Random: randv2.New(randv2.NewPCG(randv2.Uint64(), randv2.Uint64())), Logger: n.log},
		Boot: n.dir.Boot, Log: n.dir.RaftLog, Sender: n.postman, Forwarder: consensus.NewForwarder(n.network, n.network.Find),
		Clock: n.machine.Boot, NewID: newProposalID, Fence: n.primary.Fence, Serve: n.servePrimary, Probe: n.probeAsPrimary,
		Applied: n.applied, Standing: n.standing.Stands, Stopping: g.ctx.Done(), Spare: n.spare,
		Failed: func(err error) { g.fail(ais.Errorf(ais.KindOf(err), "control state: %w", err)) },
	}
	if n.interim != nil {
		n.adaptReplica(&options)
	}
	n.replica, err = consensus.NewReplica(options)
	if err != nil {
		return err
	}
	n.postman.ReportTo(n.noteClosedPort)
	n.dir.RaftLog = nil // Run closes it
	n.state = nodestate.New(self, watchedReplica{n.replica}, n.machine.Lease)
	n.state.Time = n.newClock()
	if n.interim != nil {
		n.state.Barred = n.obstacle
	}
	n.network.Map = n.state.Map
	n.prober = linkprobe.New(linkprobe.Config{Self: self, Network: n.network, Report: n.replica.ReportLinks, Grantor: n.grantor, Log: n.log})
	n.member.Replica, n.member.State = n.replica, n.state
	weigher.State, weigher.Changed = n.state, n.replica.StandingChanged
	n.disks.Config = diskservice.Config{Machine: n.machine, State: n.state, Network: n.network.ByID(), Disks: n.dir.Disks, IndexFS: n.indexFS,
		Target: n.standing.Unchecked, Changed: n.fitHeap, Log: n.log}
	n.primary = primary.Calls{Self: self, Replica: n.replica, Network: n.network.ByID(), Disks: n.disks.Probe, Stop: g.fail, Log: n.log}
	n.standing = mapsync.Keeper{Dir: n.dir, Replica: n.replica, State: n.state, Weight: weigher.Weight, Withdrawn: n.disks.Withdrawn, Rebuilding: n.disks.Rebuilding, Log: n.log,
		Restores: restorecheck.NewChecker(restorecheck.Config{FS: n.dir.FS, Dir: n.cfg.Dir, Network: n.network.ByID(), Reach: n.state.Reach, Lease: n.state.Lease, Log: n.log,
			Index: func() ais.ControlIndex { return n.replica.View().Index() }})}
	n.guard = xact.NewGuard(n.replica)
	g.start("post", controlPhase, n.postman.Run)
	g.start("control state", controlPhase, func(ctx context.Context) error {
		err := n.replica.Run(ctx)
		n.logRolledBack = errors.Is(err, consensus.LogRolledBackError{})
		return err
	})
	return nil
}

// watchedReplica lets the parts that watch the control state wait for their own end if the replica fails before them.
type watchedReplica struct{ *consensus.Replica }

func (r watchedReplica) Changed() <-chan struct{} { return r.Newer() }

// newProposalID draws the name of a command.
func newProposalID() (id control.ProposalID) {
	_, _ = rand.Read(id[:]) // never fails (crypto/rand)
	return id
}

// applied passes each newer view to the parts that must have it before any lease under it.
func (n *node) applied(v *control.View) {
	n.dir.Seal.Follow(v)
	n.dir.Mirrors.Follow(v)
	v = n.state.Applying(v) // a target that has just opened must also get a view that is not published yet
	n.guard.Changed(v)
	n.standing.Apply(v.Map())
}

// servePrimary is what a primary does beside its machine while it serves.
func (n *node) servePrimary(ctx context.Context, _ ais.Term) {
	select {
	case <-n.wired: // a sole voter can win its election earlier
	case <-ctx.Done():
		return
	}
	if n.state.Await(ctx, upgrade.Supported) != nil { // a founder is primary earlier
		return
	}
	var work sync.WaitGroup
	work.Go(func() { n.deletes().Orphaned(ctx) })
	work.Go(func() { n.dispatch.TrackAsPrimary(ctx) })
	work.Go(func() { n.dispatch.Schedule(ctx) })
	work.Go(func() { n.sender.Run(ctx) })
	watcher := warnings.Watcher{State: n.state, Status: n.clusterStatus, Suspended: n.remotesReadOnly, Log: n.log}
	work.Go(func() { watcher.Run(ctx) })
	work.Go(func() { n.sender.RunQueue(ctx, warnings.Label, watcher) })
	work.Go(func() { n.feeds.Expire(ctx) })
	work.Go(func() { n.siteSettings().Run(ctx) })
	work.Go(func() { n.kms.FollowRotations(ctx) })
	work.Go(func() { upgrade.Finalizer{State: n.state, Time: n.state.Time, Log: n.log}.Run(ctx) })
	work.Wait()
}

// startEndpoint opens the port on which the other nodes reach this one.
func (n *node) startEndpoint(g *group, id *clusterca.Identity) error {
	if err := n.showIdentity(id); err != nil {
		return err
	}
	endpoint, err := transport.New(*id, transport.Options{Config: n.transportConfig(), Mux: n.routes(), Sockets: n.machine.Network, Logger: n.log,
		Plain: func() bool { return !n.state.View().Config().Get(control.ClusterEncryptData).Bool() }})
	if err != nil {
		return err
	}
	unannounced := n.dir.Record.Epoch
	if n.interim != nil {
		unannounced = math.MaxUint32 // the next process begins an incarnation, and checks it
	}
	if err := n.standing.Recall(g.ctx, endpoint, n.member.ClusterHosts(), unannounced); err != nil {
		return err
	}
	n.release.cluster()
	port, err := n.listen(g.ctx, n.cfg.Cluster)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "cluster port: %w", err)
	}
	n.network.Attach(endpoint)
	g.start("cluster port", controlPhase, func(ctx context.Context) error { return endpoint.Run(ctx, port) })
	if n.interim != nil {
		g.start("releases of the other nodes", controlPhase, n.followReleases)
	}
	return nil
}

// routes is what the other nodes may ask of this one. Nothing else is answered on the cluster port.
func (n *node) routes() *transport.Mux {
	m := transport.NewMux()
	// Every node keeps a stream to the primary, and its old one may linger after a restart.
	m.HandleStream(consensus.RouteMessages, transport.Rule{InFlight: 2 * cmap.NodesMax}, func(ctx context.Context, from transport.Peer, s transport.Stream) error {
		if err := n.member.CheckSender(from); err != nil {
			return err
		}
		return consensus.Receive(ctx, from, s, n.dir.Record.Node, n.replica.Deliver)
	})
	n.state.Handle(m, n.replica.ProposeRoute())
	nodenet.Serve(m, nodenet.Anyone, n.member.Routes()...)
	nodenet.Serve(m, nodenet.Anyone, n.prober.Route(), primary.ReleaseRoute())
	n.state.Handle(m, n.standing.Restores.RecallRoute(func() (*cmap.Map, ais.ControlIndex, []ais.SeatID) {
		view := n.replica.View()
		return view.Map(), view.Index(), n.replica.Status().VoterSeats
	}))
	n.state.Handle(m, n.reports.Routes()...)
	n.state.Handle(m, n.keys.Route())
	n.state.Handle(m, n.state.Time.Route())
	n.state.Handle(m, n.observer.Routes()...)
	n.state.Handle(m, n.diagnostics.Routes()...)
	n.state.Handle(m, n.primary.Routes()...)
	if n.interim != nil {
		return m
	}
	n.state.Handle(m, n.auditor.Routes()...)
	n.state.Handle(m, n.disks.Routes()...)
	n.state.Handle(m, n.dispatch.Routes()...)
	n.catchup.Serve(m)
	n.block.Serve(m)
	n.everywhere.Serve(m, n.state.CheckMember)
	n.shards.Serve(m)
	if n.cfg.Roles.Has(ais.RoleTarget) {
		n.courier.Serve(m, n.local.Receiver())
		n.emptiness.Serve(m)
		n.snapshots.Serve(m)
		n.handover.Serve(m, n.forwarded.Admit)
		localstore.Uploads{Store: n.local}.Serve(m)
		n.state.Handle(m, n.feeds.Routes()...)
		n.state.Handle(m, n.standing.Restores.Routes()...)
		n.state.Handle(m, n.meter.Route(), n.rounds.Route())
		n.state.Handle(m, n.cache.Routes()...)
		n.state.Handle(m, n.batches.Route())
		n.state.Handle(m, n.tables.Routes()...)
		n.state.Handle(m, n.journals.Route())
		n.state.Handle(m, n.redundancy.Routes()...)
	}
	m.HandleHTTP("/", transport.Rule{InFlight: n.networkBudget().Forwarded}, n.forwarded.Serve)
	return m
}

// configured returns the current configuration of this node.
func (n *node) configured() *control.Config { return n.state.Config() }

// epoch returns the incarnation of this node.
func (n *node) epoch() ais.Epoch { return n.dir.Epoch() }

// leaveMax is how long a node that ends waits for the others to know.
const leaveMax = 2 * time.Second

// drainMax is how long a node that ends keeps its lease for what it serves for other nodes. New writes to its slots wait meanwhile.
const drainMax = 2 * time.Second

// commitMax is the last part of drainMax, in which running commits end and uploads begin none.
const commitMax = time.Second

// leave waits for the end, ends what it serves for other nodes, and says goodbye. Uploads and copies that are still
// running then have the rest of the drain timeout, and the new homes commit them.
func (n *node) leave(ctx context.Context) error {
	<-n.group.ctx.Done()
	rest, end := context.WithTimeout(context.WithoutCancel(ctx), n.configured().Get(control.LimitsDrainTimeout).Duration())
	defer end()
	<-ctx.Done()
	last, done := context.WithTimeout(context.WithoutCancel(ctx), drainMax)
	first, hold := context.WithTimeout(last, drainMax-commitMax)
	n.forwarded.Drain(first)
	hold()
	release := n.local.Commits.Hold()
	n.forwarded.Drain(last)
	done()
	bye, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaveMax)
	defer cancel()
	if err := n.replica.Leave(bye); err != nil {
		n.log.Info("left without confirmation from the primary", "err", err)
	}
	release()
	if self, ok := n.state.Map().Node(n.state.Self()); ok && self.State != cmap.Alive {
		n.forwarded.Drain(rest)
	}
	return nil
}
