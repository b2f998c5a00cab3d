package node

import (
	"time"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/consensus"
	"github.com/ais/ais/internal/cluster/clustertime"
)

// newClock returns the source of the cluster time.
func (n *node) newClock() *clustertime.Clock {
	wall := n.wall
	if wall == nil {
		wall = time.Now
	}
	return clustertime.New(clustertime.Config{Self: n.dir.Record.Node, Nodes: func() []cmap.Node { return n.state.Map().Nodes() },
		Network: n.network.ByID(), Wall: wall, Boot: consensus.LeaseClock(), Older: n.observer.Time})
}
