package routing

import (
	"context"
	"sync"

	"github.com/ais/ais/internal/flow"
)

// inFlight counts the forwarded requests that are being served.
type inFlight struct {
	mu      sync.Mutex
	serving int
	closed  bool
	idle    chan struct{} // closed when none is served any more; nil until somebody waits
}

// enter reports whether a request may be served. Then leave is to be called.
func (p *inFlight) enter() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return false
	}
	p.serving++
	return true
}

func (p *inFlight) leave() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.serving--
	if p.serving == 0 && p.idle != nil {
		close(p.idle)
		p.idle = nil
	}
}

// drain takes no further requests, and waits until none is served, or ctx ends.
func (p *inFlight) drain(ctx context.Context) {
	p.mu.Lock()
	p.closed = true
	if p.serving == 0 {
		p.mu.Unlock()
		return
	}
	if p.idle == nil {
		p.idle = make(chan struct{})
	}
	idle := p.idle
	p.mu.Unlock()
	flow.Wait(ctx, idle)
}
