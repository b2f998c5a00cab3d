package erasure

import (
	"context"
	"sync"
)

// quota is a number of units that callers take and give back. They are served in order.
type quota struct {
	turn  chan struct{} // holds a token while a caller collects its units
	taken chan struct{} // holds a token for each unit
}

func newQuota(units int) *quota {
	return &quota{turn: make(chan struct{}, 1), taken: make(chan struct{}, units)}
}

// take waits for so many units, or for all if there are fewer. release may be called more than once.
func (q *quota) take(ctx context.Context, units int) (release func(), err error) {
	select {
	case q.turn <- struct{}{}:
		defer func() { <-q.turn }()
	case <-ctx.Done():
		return nil, endedBy(ctx)
	}
	held := 0
	release = sync.OnceFunc(func() {
		for range held {
			<-q.taken
		}
	})
	for ; held < min(units, cap(q.taken)); held++ {
		select {
		case q.taken <- struct{}{}:
		case <-ctx.Done():
			release()
			return nil, endedBy(ctx)
		}
	}
	return release, nil
}
