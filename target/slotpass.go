package target

import (
	"context"
	"time"

	"github.com/ais/ais/internal/program/flow"
)

// A pass pauses for passPause after every passSlots slots, which take about a tenth of that time.
const (
	passSlots = 256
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

// yieldToTakeover lets the takeovers on all nodes go first after a map change, because requests wait for them.
func (t *Target) yieldToTakeover(ctx context.Context) {
	if t.clientsServed() {
		_ = flow.Sleep(ctx, 300*time.Millisecond)
	}
}

// clientsServed reports whether a client's operation was under way here a moment ago.
func (t *Target) clientsServed() bool {
	return time.Now().UnixNano()-t.fills.foreground.Load() < int64(250*time.Millisecond)
}
