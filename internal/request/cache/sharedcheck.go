package cache

import (
	"context"
	"sync/atomic"
)

// sharedCheck gives each caller the result of a check that began after its call. Callers that arrive during a check share the next.
type sharedCheck struct {
	begun atomic.Int64

	turn  chan struct{} // full during a check; it guards the next fields
	ended int64         // the number of the check whose result is err
	err   error
}

func newSharedCheck() *sharedCheck { return &sharedCheck{turn: make(chan struct{}, 1)} }

func (s *sharedCheck) run(ctx context.Context, check func() error) error {
	before := s.begun.Load()
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return canceled(ctx)
	}
	if s.ended <= before {
		number := s.begun.Add(1)
		err := check()
		if ctx.Err() != nil { // that result is not for others
			return canceled(ctx)
		}
		s.ended, s.err = number, err
	}
	return s.err
}
