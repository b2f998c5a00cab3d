package precopy

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/volume"
)

const (
	// pacedBytes is the page of a paced copy. Storing it takes about as long as a small PUT.
	pacedBytes = 128 << 10
	// chargeMax bounds what one step counts. A longer one has mostly waited for its disk.
	chargeMax = 50 * time.Millisecond
)

// Pace limits the processor time of a copy that is not urgent. A hard disk does that by itself. Flash does not, so its
// scheduler sees little load while the clients wait for a core, or behind a large sync. A paced copy therefore takes small
// steps, and rests between them. A nil Pace never applies.
type Pace struct {
	Clients func() bool    // reports whether the node is serving any
	Cores   func() float64 // how many the steps may occupy on average

	mu   sync.Mutex
	paid time.Time // when the steps so far have had their rest
}

func (p *Pace) applies(to *volume.Store) bool {
	return p != nil && to.SyncsQuickly() && p.Clients()
}

// rest follows a step. It counts the elapsed time, so it is longer on a machine that is short of cores.
func (p *Pace) rest(ctx context.Context, began time.Time) {
	took := min(time.Since(began), chargeMax)
	p.mu.Lock()
	if p.paid.Before(began) {
		p.paid = began
	}
	p.paid = p.paid.Add(time.Duration(float64(took) / p.Cores()))
	until := p.paid
	p.mu.Unlock()
	_ = flow.Sleep(ctx, time.Until(until)) // the next step notices the end of ctx
}
