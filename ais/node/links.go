package node

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/membership"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/links/linkprobe"
)

// connectivity implements api.Network.
type connectivity struct {
	*linkprobe.Prober
	*membership.Member
}

// reportFailure has a peer probed that keeps a request waiting: by this node, and by the primary.
func (n *node) reportFailure(id ais.NodeID) {
	n.prober.Doubt(id)
	n.replica.Accuse(id)
}

// probeAsPrimary implements consensus.Options.Probe. It has the link tested too, because the peer may be down before its turn.
func (n *node) probeAsPrimary(ctx context.Context, id ais.NodeID) error {
	n.doubtIfServing(id)
	return n.primary.Probe(ctx, id)
}

// noteClosedPort does the same for what the postman reports.
func (n *node) noteClosedPort(e consensus.Event) {
	if closed, ok := e.(consensus.Unreachable); ok {
		n.doubtIfServing(closed.Node)
	}
	n.replica.Deliver(e)
}

func (n *node) doubtIfServing(id ais.NodeID) {
	if peer, ok := n.state.Map().Node(id); ok && !peer.Still() {
		n.prober.Doubt(id)
	}
}

// grantor implements linkprobe.Config.Grantor.
func (n *node) grantor() ais.NodeID {
	if n.state.Lease() != nil {
		return 0
	}
	return n.replica.Status().Primary
}

// spare implements consensus.Options.Spare.
func (n *node) spare(ctx context.Context, version ais.MapVersion, nodes []ais.NodeID) (bool, error) {
	select {
	case <-n.wired:
		return n.redundancy.Spare(ctx, version, nodes)
	case <-ctx.Done():
		return false, context.Cause(ctx)
	}
}
