package node

import (
	"context"
	"sync/atomic"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/budget"
	"github.com/ais/ais/transport"
)

// lateNetwork is the network before and after its endpoint is there: the first node of a cluster agrees
// with itself on the authority that its certificate comes from.
type lateNetwork struct {
	endpoint atomic.Pointer[transport.Endpoint]
}

func (l *lateNetwork) set(e *transport.Endpoint) { l.endpoint.Store(e) }

func (l *lateNetwork) get() (*transport.Endpoint, error) {
	if e := l.endpoint.Load(); e != nil {
		return e, nil
	}
	return nil, ais.Errorf(ais.Unavailable, "the node has no certificate yet")
}

// Call implements transport.Network.
func (l *lateNetwork) Call(ctx context.Context, to transport.Address, route string, request []byte) ([]byte, error) {
	e, err := l.get()
	if err != nil {
		return nil, err
	}
	return e.Call(ctx, to, route, request)
}

// Open implements transport.Network.
func (l *lateNetwork) Open(ctx context.Context, to transport.Address, route string) (transport.Stream, error) {
	e, err := l.get()
	if err != nil {
		return nil, err
	}
	return e.Open(ctx, to, route)
}

// Do implements transport.Network.
func (l *lateNetwork) Do(ctx context.Context, to transport.Address, req *fasthttp.Request, resp *fasthttp.Response) error {
	e, err := l.get()
	if err != nil {
		return err
	}
	return e.Do(ctx, to, req, resp)
}

// networkBudget returns what the limits of the process leave for the network.
func (n *node) networkBudget() budget.Network {
	return budget.Process().Network(int(n.configured().Get(control.LimitsHeaderSize).Size()))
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
