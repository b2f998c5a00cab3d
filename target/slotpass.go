package target

import (
	"context"
	"time"

	"github.com/ais/ais/internal/program/flow"
)

// A pass pauses after every passSlots slots, for passRest times as long as they took. That is at least passPause.
const (
	passSlots    = 256
	passRest     = 8
	passPause    = 1500 * time.Microsecond
	passPauseMax = 4 * time.Millisecond // so a pass over all slots pauses for a second at most
)

// slotPass paces background work that visits many slots, while clients are being served. Every node makes several such
// passes after each map change, when requests already wait for takeovers.
type slotPass struct {
	t       *Target
	awaited bool // a survey waits for it with a deadline, so its pauses are the shortest
	visited int
	resumed time.Time
}

// next precedes each slot. The caller holds no mutex.
func (p *slotPass) next(ctx context.Context) {
	if p.visited%passSlots == 0 {
		p.step(ctx)
	}
	p.visited++
}

// step precedes each batch of slots, in place of next.
func (p *slotPass) step(ctx context.Context) {
	if !p.resumed.IsZero() && p.t.clientsServed() {
		_ = flow.Sleep(ctx, p.pauseAfter(time.Since(p.resumed)))
	}
	p.resumed = time.Now()
}

func (p *slotPass) pauseAfter(worked time.Duration) time.Duration {
	if p.awaited {
		return passPause
	}
	return min(max(passRest*worked, passPause), passPauseMax)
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
