package node

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/diskservice"
	"github.com/ais/ais/ais/mapsync"
	"github.com/ais/ais/ais/membership"
	"github.com/ais/ais/ais/report"
	"github.com/ais/ais/ais/statecopy"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport/clusterca"
	"github.com/ais/ais/proxy/quota"
	"github.com/ais/ais/proxy/users"
	"github.com/ais/ais/target"
	"github.com/ais/ais/target/restorecheck"
)

// firstLease is how long a start waits for a lease before it opens the public port without one.
const firstLease = time.Second

// open opens the parts from the bottom up: who this node is, the control state, the other nodes, objects,
// doors. It returns when all that the last life had acknowledged can be served.
func (n *node) open(g *group) error {
	n.group = g
	n.indexFS = disk.NewAbandonable(n.machine.FS, func(error) {}) // it is abandoned only when the node stops
	stopWatching := diskservice.WatchIndexAtStart(g.ctx, n.indexFS, n.log)
	defer stopWatching()
	if err := n.indexFS.Do(func() error { return n.cfg.checkIndexDir(n.machine.FS) }); err != nil {
		return err
	}
	if err := n.openDir(g); err != nil {
		return err
	}
	if err := n.whileProbed(g, n.openCluster); err != nil {
		return err
	}
	if n.interim != nil {
		return n.openInterim(g)
	}
	if err := n.openObjects(g); err != nil {
		return err
	}
	t, _ := n.standing.Unchecked()
	n.health.Attach(report.Parts{State: n.state, Stopping: g.ctx, Target: t, Redundancy: n.redundancy, Safety: n.redundancy, Network: connectivity{n.prober, n.member},
		Local: func() error { return n.local.Ready("", "", true) }, Reachable: func() bool { return len(n.journals.Journals()) > 0 }})
	g.start("progress of repairs", leavePhase, n.redundancy.Run)
	g.start("end of decommissions", leavePhase, n.redundancy.Release)
	g.start("policy auto", leavePhase, n.autoPolicy().Run)
	if t != nil {
		g.start("departure", leavePhase, func(ctx context.Context) error { return n.standing.WatchDeparture(ctx, n.redundancy.Dispensable) })
	}
	if err := n.whileProbed(g, n.provision); err != nil {
		return err
	}
	if err := n.dir.Mirrors.Sync(); err != nil { // the start has changed files
		return err
	}
	if err := n.openDoors(n.configured()); err != nil {
		return err
	}
	n.attachDrives(g)
	return nil
}

// openDir finds out who this node is and of which cluster, and opens its mountpaths.
func (n *node) openDir(g *group) error {
	if err := n.awaitDrives(g.ctx); err != nil {
		return err
	}
	if err := n.dir.CheckSecret(); err != nil {
		return err
	}
	if err := n.dir.Guard(g.ctx); err != nil {
		return err
	}
	if err := n.dir.LoadToStart(g.ctx); err != nil {
		return err
	}
	if err := n.dir.Identify(g.ctx); err != nil {
		return err
	}
	if err := n.dir.OpenSecret(); err != nil {
		return err
	}
	if err := n.dir.OpenState(); err != nil {
		return err
	}
	var err error
	if n.interim, err = n.interimFor(); err != nil {
		return err
	}
	c := &n.cfg
	n.network = nodenet.New(&nodenet.Book{})
	n.member = membership.New(membership.Config{Dir: n.dir, Network: n.network, Zone: c.Zone, Version: n.surroundings.Version, Level: n.surroundings.Level,
		Addresses: cmap.Addresses{Public: c.advertised(c.Listen), Cluster: c.advertisedToNodes(c.Cluster), Gossip: c.advertisedToNodes(c.Gossip)},
		TLS:       c.TLSCert != "", Size: n.disks.Weigher.Size, RootAccessKey: c.RootAccessKey, RootSecretKey: c.RootSecretKey,
		Probe: restorecheck.Probe, Announce: n.surroundings.Announce, ProbedAsMinIO: n.surroundings.ProbedOnPublicPort, Log: n.log})
	if n.hasPeers() {
		n.surroundings.started()
	}
	members, err := n.member.Bootstrap(g.ctx, n.listenEarly, n.health.SetWaiting)
	if err != nil {
		return err
	}
	if err := n.whileProbed(g, func(g *group) error { return n.member.Admit(g.ctx, members) }); err != nil {
		return err
	}
	if err := n.dir.RecordSecret(); err != nil {
		return err
	}
	if n.interim != nil {
		g.idle = true
		n.member.Size = n.interim.size
		n.dir.RaiseEpoch(n.interim.recorded.Epoch)
	} else if err := n.dir.BeginEpoch(g.ctx); err != nil {
		return err
	}
	if err := n.dir.OpenMirrors(); err != nil {
		return err
	}
	n.health.SetID(n.dir.Record.Node)
	n.fitHeap()
	g.start("ballast", controlPhase, n.dir.Tend)
	return nil
}

// fitHeap counts mountpaths that are out of service too, because they can return without a command.
func (n *node) fitHeap() {
	if n.surroundings.Heap != nil && n.dir.Disks != nil {
		n.surroundings.Heap.Fit(len(n.dir.Disks.Paths()))
	}
}

// openCluster makes this node a part of its cluster.
func (n *node) openCluster(g *group) error {
	n.member.SearchIfIsolated(g.ctx)
	if err := mapsync.CheckLog(g.ctx, n.dir, n.member.ClusterHosts()); err != nil {
		return err
	}
	committed := ais.ControlIndex(n.dir.Boot.Hard.GetCommit())
	if err := n.startReplica(g); err != nil {
		return err
	}
	if err := n.member.CatchUp(g.ctx, committed); err != nil {
		return err
	}
	n.openKMS(g)
	n.keys = keyring.New(keyring.Config{Self: n.dir.Record.Node, Epoch: n.epoch, State: n.replica, Network: n.network.ByID(),
		Secret: n.dir.ClusterSecret(), Changed: n.dir.SecretChange(), KMS: n.kms, Log: n.log})
	if err := n.openGateway(g); err != nil {
		return err
	}
	close(n.wired)
	if finder := n.member.NewFinder(); finder != nil {
		g.start("search for members", controlPhase, finder.Run)
	}
	if err := n.member.Enter(g.ctx, func(id *clusterca.Identity) error { return n.startEndpoint(g, id) }); err != nil {
		return err
	}
	g.start("calls to stopped nodes", controlPhase, func(ctx context.Context) error { return n.state.CutCallsToStopped(ctx, n.network) })
	g.start("link probes", controlPhase, n.prober.Run)
	n.state.Time.Compare(g.ctx) // before the node dates anything
	g.start("cluster time", controlPhase, n.state.Time.Run)
	warnOfIgnoredRootKey(&n.cfg, n.replica.View(), n.keys, n.log)
	n.release.gossip()
	n.release.gossipUDP()
	talk, err := n.member.NewGossip(n.cfg.Gossip, n.gossipContacts())
	if err != nil {
		return err
	}
	n.people = users.New(n.replica, n.keys)
	n.people.Time = n.state.Time
	g.start("gossip", controlPhase, talk.Run)
	g.start("gossip hints", controlPhase, n.member.FollowHints)
	g.start("other nodes", controlPhase, n.member.FollowPeers)
	g.start("isolation", controlPhase, n.member.FollowIsolation)
	g.start("generation", controlPhase, n.member.FollowGeneration)
	g.start("removal", controlPhase, n.member.FollowRemoval)
	if n.interim != nil {
		return nil
	}
	if n.onLineOfHosts() && len(n.dir.Record.Peers) == 0 {
		g.start("hosts of the line", controlPhase, n.watchLine)
	}
	g.start("incarnation", controlPhase, n.standing.FollowIncarnation)
	if err := n.awaitSupportedLevel(g.ctx); err != nil {
		return err
	}
	if err := n.settleOrigin(g); err != nil {
		return err
	}
	g.start("deletes of buckets", leavePhase, n.deletes().Own)
	g.start("snapshots of buckets", leavePhase, n.snapshots.Run)
	g.start("keys", controlPhase, n.keys.Run)
	n.startRootReset(g)
	return nil
}

// openObjects opens the stores of a target, and waits a while for the lease under which they serve.
func (n *node) openObjects(g *group) (err error) {
	var t *target.Target
	if n.dir.Disks != nil {
		n.answerProbesDuring(g.ctx, func() { t, err = n.openTarget(g.ctx) })
		if err != nil {
			return err
		}
	}
	if err := n.standing.CheckRestore(g.ctx, n.feeds.Restored); err != nil {
		g.fail(err) // the target still runs for a moment, to close its stores
	} else if t != nil {
		quotas := &quota.Quotas{Measure: n.rounds.Sum, View: n.state.View, Targets: quota.Members(n.state.Map)}
		g.start("restore check", leavePhase, func(ctx context.Context) error {
			if passed, err := n.ahead.Await(ctx); !passed {
				return err
			}
			return n.standing.Restores.Run(ctx, func() { n.local.Attach(n.cache.Wrap(quotas.Enforce(t), t), n.events) })
		})
		g.start("returning disks", leavePhase, n.ahead.Run)
	}
	if t != nil {
		// From here on it is Run that closes the stores. The parts of leavePhase end before it does.
		g.start("target", storePhase, t.Run)
		n.rehearseScrapes(g)
		g.start("disk health", controlPhase, func(ctx context.Context) error { return n.disks.CheckHealth(ctx, t, n.metrics, g.ctx.Done()) })
		g.start("hung disks", leavePhase, func(ctx context.Context) error { return n.disks.WatchHangs(ctx, t, n.replica.StandingChanged) })
		g.start("failing disks", leavePhase, func(ctx context.Context) error { return n.disks.DrainFailingDisks(ctx, t) })
		g.start("crowded disks", leavePhase, func(ctx context.Context) error { return n.disks.RelieveCrowdedDisks(ctx, t) })
		g.start("blank disks", leavePhase, func(ctx context.Context) error { return n.disks.AdoptBlankDisks(ctx, t, n.checkForget) })
		g.start("mirrors of the directory", storePhase, n.dir.Mirrors.Run)
		g.start("disks of the mirrors", leavePhase, func(ctx context.Context) error { return n.dir.Mirrors.WakeDisks(ctx, n.disks.SpinUp) })
		g.start("slow disks", leavePhase, func(ctx context.Context) error { return n.disks.RelieveSlowDisks(ctx, t) })
		g.start("mountpaths of coded sets", leavePhase, func(ctx context.Context) error { return n.shards.Follow(ctx, t) })
		g.start("lent space", leavePhase, func(ctx context.Context) error { return n.shards.Admission.Run(ctx, t) })
		g.start("coded sets", leavePhase, n.shards.Sets.Run)
		g.start("target status", controlPhase, n.standing.FollowTarget)
		g.start("buckets of the target", controlPhase, n.standing.FollowBuckets)
		g.start("copies of the control state", storePhase, func(ctx context.Context) error {
			return statecopy.Keep(ctx, n.replica, n.dir.Disks, t.Changed, n.dir.ClusterSecret().Current, n.log)
		})
		g.start("resilvers of the target", controlPhase, n.dispatch.TrackAsTarget)
		g.start("losses of the target", leavePhase, func(ctx context.Context) error { return n.feeds.WatchLosses(ctx, t, n.machine.FS, n.cfg.Dir) })
		g.start("weight of the target", leavePhase, func(ctx context.Context) error { return n.disks.KeepShare(ctx, t) })
		g.start("space of the target", leavePhase, func(ctx context.Context) error { return n.disks.WatchSpace(ctx, t, n.replica.StandingChanged) })
		g.start("last writes", leavePhase, n.events.LastWrites.Run)
		g.start("tables of members", leavePhase, n.tables.Run)
		g.start("removed buckets", leavePhase, n.dispatch.DropRemovedBuckets)
	}
	g.start("lease", leavePhase, n.leave)
	if err := n.standing.AwaitServing(g.ctx, firstLease); err != nil {
		return err
	}
	g.start("jobs", frontPhase, n.dispatch.Run)
	return nil
}
