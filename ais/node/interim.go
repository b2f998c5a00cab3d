package node

// This release has no rules for a cluster below the level that package upgrade calls supported. A node that finds such a
// state in its log first runs as an interim process:
//
//	start ─► level supported? ─ no ─► interim process ─ the level rises ─┐
//	  ▲           └─ yes ─► mountpaths, lease, requests, jobs            │
//	  └──────────────────────────────────────────────────────────────────┘
//
// An interim process takes part in Raft and answers operators. It opens no mountpath, so it cannot begin an incarnation,
// and continues the last one. It never holds a lease. Config.Interim of package consensus has its rules for elections.

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/report"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/primary"
	"github.com/ais/ais/cmap/upgrade"
	"github.com/ais/ais/internal/flow"
)

// errOtherProcess makes Run start the node again, because the level calls for the other kind of process.
var errOtherProcess = errors.New("the command level of the cluster calls for a restart")

// releasesEvery is the pause between two rounds of asking the other nodes for their release.
const releasesEvery = 250 * time.Millisecond

// interim is what only an interim process has.
type interim struct {
	recorded cmap.Node // this node in the map of its log
	older    atomic.Pointer[[]ais.NodeID]
}

// interimFor returns nil unless the log has this node in a cluster below the supported level.
func (n *node) interimFor() (*interim, error) {
	view, err := consensus.StateOf(n.dir.Boot, false)
	if err != nil {
		return nil, err
	}
	self, member := view.Map().Node(n.dir.Record.Node)
	if !member || upgrade.Supported(view) {
		return nil, nil
	}
	i := &interim{recorded: *self}
	i.older.Store(new([]ais.NodeID))
	return i, nil
}

// size implements membership.Config.Size.
func (i *interim) size() (weight, capacity uint32, shared bool) { return i.recorded.Weight, 0, false }

// adaptReplica turns the options of an ordinary process into those of an interim one.
func (n *node) adaptReplica(o *consensus.Options) {
	o.Config.Interim = true
	o.Config.Start.Weight = 0 // leaves that of the map
	o.Serve = nil
	o.Standing = func() (s consensus.Stands) {
		if self, ok := n.replica.View().Map().Node(n.dir.Record.Node); ok {
			s.Life = self.Epoch // the log may have lacked the last incarnation
		}
		return s
	}
}

// obstacle says why an interim process serves nothing.
func (n *node) obstacle() error {
	return ais.Errorf(ais.Unavailable, "%s", upgrade.Obstacle(n.state.View(), *n.interim.older.Load(), n.replica.Status().Primary != 0))
}

// followReleases tells the replica what the other nodes run, and logs what this one waits for.
func (n *node) followReleases(ctx context.Context) error {
	for told := ""; ; {
		releases := primary.AskReleases(ctx, n.network.ByID(), n.state.Self(), n.state.Map())
		if ctx.Err() != nil {
			return nil // the calls were canceled, which proves nothing
		}
		n.interim.older.Store(&releases.Older)
		n.replica.Deliver(releases)
		if why := n.obstacle().Error(); why != told && !upgrade.Supported(n.state.View()) {
			told = why
			n.log.Warn("waiting for the upgrade of the cluster", "why", why)
		}
		if !flow.Poll(ctx, releasesEvery) {
			return nil
		}
	}
}

// openInterim opens what an interim process has in place of objects.
func (n *node) openInterim(g *group) error {
	n.health.Attach(report.Parts{State: n.state, Stopping: g.ctx, Network: connectivity{n.prober, n.member}})
	g.start("command level", frontPhase, func(ctx context.Context) error {
		if err := n.state.Await(ctx, upgrade.Supported); err != nil {
			return err
		}
		n.log.Info("the cluster has reached a supported command level: starting again to serve", "level", n.state.View().Level())
		return errOtherProcess
	})
	return n.openDoors(n.configured())
}

// awaitSupportedLevel holds an ordinary process until the level is supported. Such a process begins below it only if it
// founds a cluster or joins one. If it has joined a cluster of an earlier release, an interim process takes over.
func (n *node) awaitSupportedLevel(ctx context.Context) error {
	err := n.state.Await(ctx, func(v *control.View) bool {
		self, member := v.Map().Node(n.state.Self())
		joined := member && self.Seat == n.dir.Boot.Seat
		return upgrade.Supported(v) || joined && !upgrade.IsNew(v)
	})
	if err == nil && !upgrade.Supported(n.state.View()) {
		return errOtherProcess
	}
	return err
}
