package hdd

import (
	"sync"
	"time"

	"github.com/ais/ais/internal/flow"
)

// stepPause is how long a step waits for a flush.
const stepPause = 20 * time.Millisecond

// flushGate lets a test step through the flushes of a rack's volatile drives. It is open at first.
type flushGate struct {
	mu      sync.Mutex
	closed  bool
	waiting []chan struct{} // oldest first
	shown   bool            // next has reported the oldest
	arrived chan struct{}   // has a token if a flush may be waiting
}

func newFlushGate() *flushGate { return &flushGate{arrived: make(chan struct{}, 1)} }

// pass returns when a flush may take effect.
func (g *flushGate) pass() {
	g.mu.Lock()
	if !g.closed {
		g.mu.Unlock()
		return
	}
	turn := make(chan struct{})
	g.waiting = append(g.waiting, turn)
	g.mu.Unlock()
	flow.Wake(g.arrived)
	<-turn
}

// next closes the gate, and lets the flush pass that it reported last. It reports whether another one waits, or comes soon.
func (g *flushGate) next() bool {
	pause := time.After(stepPause)
	for !g.advance() {
		select {
		case <-g.arrived:
		case <-pause:
			return false
		}
	}
	return true
}

func (g *flushGate) advance() (waits bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed = true
	if g.shown {
		close(g.waiting[0])
		g.waiting = g.waiting[1:]
	}
	g.shown = len(g.waiting) > 0
	return g.shown
}

// open lets all flushes pass.
func (g *flushGate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, turn := range g.waiting {
		close(turn)
	}
	g.waiting = nil
	g.shown = false
	g.closed = false
}
