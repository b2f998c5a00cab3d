package restorecheck

import (
	"context"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

// Routes returns the calls with which peers check their disks against this target.
func (c *Checker) Routes() []rpc.Route {
	return []rpc.Route{
		statusCall.Handle(c.serveStatus),
		ticksCall.Handle(c.serveTicks),
		whenOpen(&c.responder, summaryCall, (*responder).summary),
		whenOpen(&c.responder, recordsCall, (*responder).records),
		whenOpen(&c.responder, lastCall, (*responder).last),
		whenOpen(&c.responder, doubtsCall, (*responder).doubt),
	}
}

// whenOpen returns a route that refuses its calls while there is no responder.
func whenOpen[Q, R any](current *atomic.Pointer[responder], m rpc.Method[Q, R], serve func(*responder, context.Context, ais.NodeID, Q) (R, error)) rpc.Route {
	return m.Handle(func(ctx context.Context, from ais.NodeID, request Q) (none R, _ error) {
		r := current.Load()
		if r == nil {
			return none, ais.Errorf(ais.Unavailable, "the target is starting")
		}
		return serve(r, ctx, from, request)
	})
}

func (c *Checker) serveStatus(_ context.Context, from ais.NodeID, _ rpc.None) (status, error) {
	// The order matters: Check fills the backlog before it sets the responder, and a visit queues its doubts before it
	// takes the peer from the backlog.
	opening := c.responder.Load() == nil
	_, unchecked := c.backlog.startFor(from)
	if a, awaits := c.awaited.from(from); awaits && a.asked == c.disks.Map().Version() {
		unchecked = false // the takeovers need the peer to run
	}
	overclaims := c.Checked() && !c.doubts.empty()

	s := status{Opening: opening, Unchecked: unchecked || overclaims, Ticks: c.ticks.of(from)}
	if s.Unchecked {
		flow.Wake(c.called)
	}
	return s, nil
}

func (c *Checker) serveTicks(_ context.Context, from ais.NodeID, request tickList) (rpc.None, error) {
	c.ticks.note(from, request.Ticks...)
	return rpc.None{}, nil
}
