package pacing

import (
	"context"
	"time"

	"github.com/ais/ais/internal/program/flow"
)

// PassSlots is the number of slots between two pauses of a SlotPass.
const PassSlots = 256

// A pause is passRest times as long as the work before it, and at least passPause.
const (
	passRest     = 8
	passPause    = 1500 * time.Microsecond
	passPauseMax = 4 * time.Millisecond // so a pass over all slots pauses for a second at most
)

// SlotPass paces background work that visits many slots, while clients are being served. Every node makes several such
// passes after each map change, when requests already wait for takeovers. It belongs to one goroutine.
type SlotPass struct {
	pacer   *Pacer
	awaited bool
	visited int
	resumed time.Time
}

// SlotPass begins a pass.
func (p *Pacer) SlotPass() *SlotPass { return &SlotPass{pacer: p} }

// AwaitedSlotPass begins a pass for which a survey waits with a deadline, so its pauses are the shortest.
func (p *Pacer) AwaitedSlotPass() *SlotPass { return &SlotPass{pacer: p, awaited: true} }

// Next precedes each slot. The caller holds no mutex.
func (p *SlotPass) Next(ctx context.Context) {
	if p.visited%PassSlots == 0 {
		p.Step(ctx)
	}
	p.visited++
}

// Step precedes each batch of slots, in place of Next.
func (p *SlotPass) Step(ctx context.Context) {
	if !p.resumed.IsZero() && p.pacer.hasClients() {
		_ = flow.Sleep(ctx, p.pauseAfter(time.Since(p.resumed)))
	}
	p.resumed = time.Now()
}

func (p *SlotPass) pauseAfter(worked time.Duration) time.Duration {
	if p.awaited {
		return passPause
	}
	return min(max(passRest*worked, passPause), passPauseMax)
}
