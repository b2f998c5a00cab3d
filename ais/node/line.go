package node

import (
	"context"
	"errors"
	"time"

	"github.com/ais/ais/ais/provision"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/proxy/clusterstatus"
)

// line is the parts that follow the plan of an 'ais server'.
type line struct {
	variables *provision.Provisioner
	drives    *provision.Drives // nil if the plan has none
}

// hasPeers reports whether a start may have to wait for other nodes.
func (n *node) hasPeers() bool {
	return len(n.cfg.Join) > 0 || len(n.cfg.Bootstrap) > 1 || len(n.dir.Record.Peers) > 0
}

// onLineOfHosts reports whether the bootstrap list is from the URLs of an 'ais server'.
func (n *node) onLineOfHosts() bool {
	return n.surroundings.Plan != nil && len(n.surroundings.Plan.Hosts) > 1
}

// gossipContacts is empty on a line of hosts, whose ports need not be the usual ones. Discovery finds them.
func (n *node) gossipContacts() []string {
	if n.onLineOfHosts() {
		return nil
	}
	return n.cfg.gossipContacts()
}

// whileProbed runs a step that may wait for the other hosts of a line. Meanwhile the public port passes liveness probes.
func (n *node) whileProbed(g *group, step func(*group) error) (err error) {
	if !n.onLineOfHosts() {
		return step(g)
	}
	n.answerProbesDuring(g.ctx, func() { err = step(g) })
	return err
}

// awaitDrives passes liveness probes while the node waits for drives, or for the hosts of its line.
func (n *node) awaitDrives(ctx context.Context) (err error) {
	waiting := func(why string) {
		n.health.SetWaiting(why)
		if why != "" && n.onLineOfHosts() {
			n.surroundings.started()
		}
	}
	n.answerProbesDuring(ctx, func() { err = n.dir.AwaitDrives(ctx, waiting) })
	return err
}

// askLineEvery is how often a server that runs alone asks the hosts of its line.
const askLineEvery = 5 * time.Second

// errHasPeers makes a node start again, which compares its state with that of its peers.
var errHasPeers = errors.New("a host of the line is a member of this cluster, but not in this node's map")

// watchLine ends a server that takes itself to be alone, once a member of its cluster answers. A server that was rolled back
// to a snapshot cannot know that, and may have started before its peers.
func (n *node) watchLine(ctx context.Context) error {
	alone := func() bool { return len(n.state.Map().Nodes()) == 1 }
	for alone() && flow.Poll(ctx, askLineEvery) {
		line, _ := n.dir.AskLine(ctx, n.dir.Record.Cluster, n.dir.Record.Node) // another cluster is for its own hosts to refuse
		if len(line.Members) > 0 && alone() {
			n.log.Warn("starting again", "reason", errHasPeers, "host", line.Members[0].Addresses.Public)
			return errHasPeers
		}
	}
	<-ctx.Done()
	return nil
}

// provision applies the plan of the surroundings, if there is one.
func (n *node) provision(g *group) error {
	plan := n.surroundings.Plan
	if plan == nil {
		return nil
	}
	view := n.replica.View()
	nodes := view.Map().Nodes()
	alone := len(nodes) == 1 && nodes[0].ID == n.dir.Record.Node // the first view of a joining node may have only the founder
	l := &line{variables: provision.New(plan, provision.Parts{FS: n.dir.FS, Dir: n.cfg.Dir, State: n.catchup.State(), Buckets: n.catchup,
		Keys: n.keys, Node: n.id(), Audit: n.observer.Audit, Log: n.log, ResetKey: n.resetKey, HasPeers: !alone, DigestKey: view.Secrets().TicketKey})}
	if err := l.variables.Apply(g.ctx); err != nil {
		return err
	}
	g.start("folders", frontPhase, l.variables.FollowFolders)
	if len(plan.Drives) > 0 && n.dir.Disks != nil {
		l.drives = provision.NewDrives(plan.Drives, n.dir.Disks, n.attachDrive, n.log)
	}
	n.line.Store(l)
	return nil
}

// attachDrives adds the drives that are new on the line. It needs the handlers.
func (n *node) attachDrives(g *group) {
	if l := n.line.Load(); l != nil && l.drives != nil {
		l.drives.Attach(g.ctx)
		g.start("new drives", frontPhase, l.drives.Run)
	}
}

func (n *node) attachDrive(ctx context.Context, dir string) error {
	_, err := n.disks.ChangeMountpath(ctx, n.dir.Record.Node, api.AttachMountpath, api.MountpathChange{Path: dir, MustExist: true})
	return err
}

// reportLine implements report.Reporter.Line.
func (n *node) reportLine() *clusterstatus.LineReport {
	l := n.line.Load()
	if l == nil {
		return nil
	}
	out := &clusterstatus.LineReport{Hosts: n.surroundings.Plan.Hosts, InEffect: l.variables.InEffect()}
	if l.drives != nil {
		out.LeftOut = l.drives.LeftOut()
		out.Unlisted = l.drives.Unlisted()
	}
	return out
}
