package node

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/cluster/linkprobe"
	"github.com/ais/ais/internal/cluster/membership"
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

// spare implements consensus.Options.Spare.
func (n *node) spare(ctx context.Context, version ais.MapVersion, nodes []ais.NodeID) (bool, error) {
	select {
	case <-n.wired:
		return n.redundancy.Spare(ctx, version, nodes)
	case <-ctx.Done():
		return false, context.Cause(ctx)
	}
}
