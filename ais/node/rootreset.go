package node

import (
	"context"

	"github.com/ais/ais/ais/provision"
	"github.com/ais/ais/ais/rootreset"
)

// startRootReset carries out what 'ais key reset-root' has left in the directory. It does not hold up the start, because
// it needs a quorum.
func (n *node) startRootReset(g *group) {
	request, err := rootreset.Pending(n.machine.FS, n.cfg.Dir)
	if request != nil {
		err = provision.RecordRootKey(n.dir.FS, n.cfg.Dir, request.AccessKey, n.log)
	}
	if err != nil {
		n.log.Error("the root key is not reset", "err", err)
	}
	if request == nil || err != nil {
		return
	}
	n.resetKey = request.AccessKey
	a := &rootreset.Applier{FS: n.machine.FS, Dir: n.cfg.Dir, Node: n.dir.Record.Node, State: n.replica, Audit: n.observer.Audit, Log: n.log}
	if plan := n.surroundings.Plan; plan != nil {
		a.Keep = plan.AccessKey
	}
	g.start("reset of the root key", leavePhase, func(ctx context.Context) error { return a.Run(ctx, request) })
}
