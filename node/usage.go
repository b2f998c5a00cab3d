package node

import (
	"context"
	"slices"

	"github.com/ais/ais/internal/request/quota"
	"github.com/ais/ais/target"
	"github.com/ais/ais/xact/replicate"
)

// openUsage builds the meter of bucket usage and the quota check.
func (n *node) openUsage(g *group) {
	n.meter = &quota.Meter{State: n.state, Network: n.network.ByID(), Own: func(ctx context.Context, q *target.UsageQuery) (*target.UsageShare, error) {
		t, err := n.holds()
		if err != nil {
			return nil, err
		}
		return t.Usage(ctx, q)
	}}
	n.quotas = &quota.Quotas{Measure: n.meter.Usage, Targets: func() int { return len(n.state.Map().Members()) }}
	// Only voters export the figures, which bounds the number of measurements.
	exports := func() bool {
		return n.health.ready.Load() && slices.Contains(n.replica.Status().VoterSeats, n.boot.Seat)
	}
	n.metrics.MustRegister(n.meter.Metrics(g.ctx, exports), replicate.Metrics(n.state, exports))
}
