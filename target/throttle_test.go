package target

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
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
		{"long steps", time.Minute, true, false, workers * steps * (time.Minute + stepRestMax)},
	} {
		synctest.Test(t, func(t *testing.T) {
			p, began := &throttle{t: &Target{}, turns: make(chan struct{}, 1)}, time.Now()
			if forever := began.Add(24 * time.Hour); c.clients {
				p.t.fills.served(forever)
			} else if c.source {
				p.sourceBusy.Store(forever.UnixNano())
			}
			var all sync.WaitGroup
			for range workers {
				all.Go(func() {
					ctx, s := p.stepper(t.Context())
					defer s.rest(ctx)
					for range steps {
						if err := s.next(ctx); err != nil {
							t.Error(err)
						}
						p.t.pause(ctx, c.step)
					}
				})
			}
			if all.Wait(); time.Since(began) != c.want {
				t.Errorf("%s: took %v, want %v", c.name, time.Since(began), c.want)
			}
		})
	}
}
