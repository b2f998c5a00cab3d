package pace

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/internal/program/flow"
)

func TestThrottleYieldsToClientsAndNeverStarves(t *testing.T) {
	const workers, steps = 4, 5
	for _, c := range []struct {
		name            string
		step            time.Duration
		clients, source bool
		want            time.Duration
	}{
		{"no clients", time.Millisecond, false, false, steps * time.Millisecond},
		{"local clients", time.Millisecond, true, false, workers * steps * (1 + restFactor) * time.Millisecond},
		{"clients of a source", time.Millisecond, false, true, workers * steps * (1 + restFactor) * time.Millisecond},
		{"long steps", time.Minute, true, false, workers * steps * (time.Minute + restMax)},
	} {
		synctest.Test(t, func(t *testing.T) {
			p, began := &Throttle{clients: func() bool { return c.clients }, turns: make(chan struct{}, 1)}, time.Now()
			if c.source {
				p.SourceBusy(began.Add(24 * time.Hour))
			}
			var all sync.WaitGroup
			for range workers {
				all.Go(func() {
					ctx, s := p.Worker(t.Context())
					defer s.Rest(ctx)
					for range steps {
						if err := s.Next(ctx); err != nil {
							t.Error(err)
						}
						_ = flow.Sleep(ctx, c.step)
					}
				})
			}
			if all.Wait(); time.Since(began) != c.want {
				t.Errorf("%s: took %v, want %v", c.name, time.Since(began), c.want)
			}
		})
	}
}
