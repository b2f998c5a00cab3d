package identity

import (
	"context"
	"sync/atomic"
)

const (
	callsMax   = 64   // concurrent sign-ins at one provider
	waitingMax = 1024 // further ones that wait, as when all pods of a job start together; more are refused
)

// queue limits the sign-ins in progress at one provider.
type queue struct {
	running chan struct{} // one element for each
	waiting atomic.Int32
}

func newQueue() *queue { return &queue{running: make(chan struct{}, callsMax)} }

// enter waits for a turn, and reports whether it got one. The caller must then call leave.
func (q *queue) enter(ctx context.Context) bool {
	defer q.waiting.Add(-1)
	if q.waiting.Add(1) > waitingMax {
		return false
	}
	select {
	case q.running <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (q *queue) leave() { <-q.running }
