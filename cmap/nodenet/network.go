package nodenet

import (
	"context"
	"sync/atomic"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
)

// Network is a transport.Network that exists before its endpoint does: the first node of a cluster needs Raft to
// create the CA that signs its certificate. Until Attach, every call is Unavailable.
type Network struct {
	*Book
	endpoint atomic.Pointer[transport.Endpoint]
}

// New returns a network that finds nodes in a book.
func New(b *Book) *Network { return &Network{Book: b} }

// Attach supplies the endpoint.
func (n *Network) Attach(e *transport.Endpoint) { n.endpoint.Store(e) }

// Endpoint returns the endpoint, or Unavailable before Attach.
func (n *Network) Endpoint() (*transport.Endpoint, error) {
	if e := n.endpoint.Load(); e != nil {
		return e, nil
	}
	return nil, ais.Errorf(ais.Unavailable, "the node has no certificate yet")
}

// Call implements transport.Network.
func (n *Network) Call(ctx context.Context, to transport.Address, route string, request []byte) ([]byte, error) {
	e, err := n.Endpoint()
	if err != nil {
		return nil, err
	}
	reply, err := e.Call(ctx, to, route, request)
	return reply, translateUnlisted(err)
}

// Open implements transport.Network.
func (n *Network) Open(ctx context.Context, to transport.Address, route string) (transport.Stream, error) {
	e, err := n.Endpoint()
	if err != nil {
		return nil, err
	}
	return e.Open(ctx, to, route)
}

// Do implements transport.Network.
func (n *Network) Do(ctx context.Context, to transport.Address, req *fasthttp.Request, resp *fasthttp.Response) error {
	e, err := n.Endpoint()
	if err != nil {
		return err
	}
	return e.Do(ctx, to, req, resp)
}

// CallInto is transport.Endpoint.CallInto.
func (n *Network) CallInto(ctx context.Context, to transport.Address, route string, request, room []byte) ([]byte, error) {
	e, err := n.Endpoint()
	if err != nil {
		return nil, err
	}
	reply, err := e.CallInto(ctx, to, route, request, room)
	return reply, translateUnlisted(err)
}

// CallScattered is transport.Endpoint.CallScattered.
func (n *Network) CallScattered(ctx context.Context, to transport.Address, route string, request []byte, rooms [][]byte) error {
	e, err := n.Endpoint()
	if err != nil {
		return err
	}
	return translateUnlisted(e.CallScattered(ctx, to, route, request, rooms))
}

// DoShort is transport.Endpoint.DoShort.
func (n *Network) DoShort(ctx context.Context, to transport.Address, req *fasthttp.Request, resp *fasthttp.Response) error {
	e, err := n.Endpoint()
	if err != nil {
		return err
	}
	return e.DoShort(ctx, to, req, resp)
}

// ByID returns the network as a caller of nodes by id. A node that the book does not have is Unavailable.
func (n *Network) ByID() rpc.RoomCaller { return byID{n} }

type byID struct{ network *Network }

func (c byID) Call(ctx context.Context, id ais.NodeID, route string, request []byte) ([]byte, error) {
	to, err := c.network.Address(id)
	if err != nil {
		return nil, err
	}
	return c.network.Call(ctx, to, route, request)
}

func (c byID) CallInto(ctx context.Context, id ais.NodeID, route string, request, room []byte) ([]byte, error) {
	to, err := c.network.Address(id)
	if err != nil {
		return nil, err
	}
	return c.network.CallInto(ctx, to, route, request, room)
}
