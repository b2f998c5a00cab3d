package node

import (
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/program/budget"
	"github.com/ais/ais/transport"
)

// networkBudget returns what the limits of the process leave for the network.
func (n *node) networkBudget() budget.Network {
	return n.limits().Network(int(n.configured().Get(control.LimitsHeaderSize).Size()))
}

// passedHeader is how much longer the header of a request may get on its way from one node to another.
const passedHeader = 4 << 10

// transportConfig returns the limits of the cluster port and of the connections to other nodes.
func (n *node) transportConfig() transport.Config {
	c, b, t := n.configured(), n.networkBudget(), transport.Default()
	t.HeaderBytes = max(t.HeaderBytes, int(c.Get(control.LimitsHeaderSize).Size())) + passedHeader
	t.ClientPause = c.Get(control.LimitsBodyTimeout).Duration()
	t.Connections, t.PeerConnections, t.Outgoing = b.Peers, b.Peers, b.Peers
	t.Handshakes = min(t.Handshakes, b.Peers/4)
	t.Pool = min(t.Pool, b.Peers/8)
	t.Passing, t.PassedPool = b.Forwarded, b.Forwarded
	return t
}
