package routing

import (
	"context"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/proxy"
)

// Forwarded admits the client requests that other nodes send to the cluster port.
type Forwarded struct {
	state    *nodestate.State
	started  func() bool
	receive  fasthttp.RequestHandler
	inFlight inFlight
}

// NewForwarded returns a handler that calls receive once started is true.
func NewForwarded(state *nodestate.State, started func() bool, receive fasthttp.RequestHandler) *Forwarded {
	return &Forwarded{state: state, started: started, receive: receive}
}

// Serve serves one request. If this node does not know the sender yet, is starting or is stopping, it tells the
// sender to hold the request and try again.
func (f *Forwarded) Serve(ctx *fasthttp.RequestCtx, from transport.Peer) {
	if f.state.CheckMember(from) != nil || !f.started() || !f.inFlight.enter() {
		proxy.NotReady(ctx)
		return
	}
	defer f.inFlight.leave()
	httpserver.SetBegan(ctx, f.state.Time.NowAt(from.Node))
	f.receive(ctx)
}

// Admit counts other work for a gateway as a request in flight. It reports false, without calling work, once Drain has begun.
func (f *Forwarded) Admit(work func()) bool {
	if !f.inFlight.enter() {
		return false
	}
	defer f.inFlight.leave()
	work()
	return true
}

// Drain refuses further requests, and waits until those in flight have ended or ctx does. It may be called again.
func (f *Forwarded) Drain(ctx context.Context) { f.inFlight.drain(ctx) }
