package node

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/target"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/rebalance"
)

// jobs asks targets about jobs, and about what they hold. It implements api.Jobs.
type jobs struct{ *node }

// holds is the target of this node.
func (n *node) holds() (*target.Target, error) {
	if t := n.opened.Load(); t != nil {
		return t, nil
	}
	return nil, ais.Errorf(ais.Unavailable, "node %s has no disks, or they are being opened", n.record.Node)
}

// Reports implements api.Jobs.
func (n jobs) Reports(ctx context.Context, id ais.NodeID) ([]xact.Report, error) {
	return n.dispatch.Reports(ctx, id)
}

// Rebalances implements api.Jobs.
func (n jobs) Rebalances(ctx context.Context, id ais.NodeID, versions []ais.MapVersion) (map[ais.MapVersion]api.RebalanceStatus, error) {
	told, err := rebalance.Backfills.Call(ctx, n.dispatch, id, versions)
	all := map[ais.MapVersion]api.RebalanceStatus{}
	for v, s := range told {
		all[v] = api.RebalanceStatus(s)
	}
	return all, err
}
