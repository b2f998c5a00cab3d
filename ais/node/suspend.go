package node

import (
	"context"
	"time"

	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/proxy/events"
)

// A restored cluster may run beside its original, or lack what the original has stored on the remotes since. So it sets
// remote.read_only, and only an operator resets that. Until the setting is committed, the origin of the node's directory
// has the same effect on this node.
//
// A single node that was copied or restored rejoins a cluster that has gone on, and has its primary. If the whole cluster
// was restored, the primary is restored too. So only the primary sets the key.

const suspendAgain = 100 * time.Millisecond

// remotesReadOnly reports whether this node must not change anything on a remote, nor send events.
func (n *node) remotesReadOnly() bool {
	return n.dir.Origin() != nodedir.Original || n.state.View().Config().Get(control.RemoteReadOnly).Bool() // the origin ends later
}

// settleOrigin acts on the origin of the node's directory. It waits only where that needs no other node.
func (n *node) settleOrigin(g *group) error {
	switch {
	case n.dir.Origin() == nodedir.Original:
		n.dir.ClaimOrigin()
	case n.dir.Alone:
		n.suspendRemotes(g.ctx)
		return context.Cause(g.ctx)
	default:
		g.start("origin", leavePhase, func(ctx context.Context) error {
			n.suspendRemotesIfLeading(ctx)
			<-ctx.Done()
			return nil
		})
	}
	return nil
}

func (n *node) suspendRemotesIfLeading(ctx context.Context) {
	for n.state.Lease() != nil {
		if !flow.Poll(ctx, suspendAgain) {
			return
		}
	}
	if n.replica.Status().Primary == n.dir.Record.Node {
		n.suspendRemotes(ctx)
		return
	}
	if flow.Sleep(ctx, n.state.LeaseMost()) == nil { // in which a copied primary sets the key
		n.dir.ClaimOrigin()
	}
}

// suspendRemotes returns when the key is set, or ctx has ended.
func (n *node) suspendRemotes(ctx context.Context) {
	suspend := control.ConfigSet{Values: map[string]string{string(control.RemoteReadOnly): "true"}}
	for len(n.replica.View().Remotes()) > 0 || events.InUse(n.replica.View()) {
		if _, _, err := n.replica.Propose(ctx, suspend); err == nil {
			n.log.Warn("this node was copied or restored, so bucket events, replication, archiving and all other writes to remotes are suspended",
				"hint", "once the original is gone for good, run 'ais config cluster remote.read_only=false'")
			break
		}
		if flow.Sleep(ctx, time.Second) != nil {
			return
		}
	}
	n.dir.ClaimOrigin()
}
