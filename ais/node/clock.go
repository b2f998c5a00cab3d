package node

import (
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/clustertime"
)

// newClock returns the source of the cluster time.
func (n *node) newClock() *clustertime.Clock {
	return clustertime.New(clustertime.Config{Self: n.dir.Record.Node, Nodes: func() []cmap.Node { return n.state.Map().Nodes() },
		Changed: n.state.Changed, Network: n.network.ByID(), Wall: n.machine.Wall, Boot: n.machine.Lease})
}
