package target

import (
	"context"
	"time"

	"github.com/ais/ais/internal/program/flow"
)

// A pass pauses for passPause after every passSlots slots, which take about a third of that time.
const (
	passSlots = 512
	passPause = 1500 * time.Microsecond
)

// slotPass paces background work that visits many slots, while clients are being served. Every node makes several such
// passes after each map change, when requests already wait for takeovers.
type slotPass struct {
	t       *Target
	visited int
}

// next precedes each slot. The caller holds no mutex.
func (p *slotPass) next(ctx context.Context) {
	if p.visited++; p.visited%passSlots == 0 {
		p.t.yieldToClients(ctx)
	}
}

func (t *Target) yieldToClients(ctx context.Context) {
	if t.clientsServed() {
		_ = flow.Sleep(ctx, passPause)
	}
}

// takeoverFirst bounds how long a backfill lets a takeover go first.
const takeoverFirst = 500 * time.Millisecond

// yieldToTakeover waits while requests wait for this target to take over its slots.
func (t *Target) yieldToTakeover(ctx context.Context) {
	const poll = 10 * time.Millisecond
	for waited := time.Duration(0); waited < takeoverFirst && !t.AllReady() && t.clientsServed() && ctx.Err() == nil; waited += poll {
		_ = flow.Sleep(ctx, poll)
	}
}
