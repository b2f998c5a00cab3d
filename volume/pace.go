package volume

import (
	"context"
	"time"
)

// While the store serves requests and has room, background work pauses restFactor times as long as it has worked, and at
// most restMax.
const (
	restFactor = 3
	restMax    = 2 * time.Second
	// requestsRecent is how long a store counts as serving requests after it has admitted one.
	requestsRecent = 100 * time.Millisecond
)

// pace keeps one goroutine's background work to its share of the time.
type pace struct {
	began    time.Time // of the current stretch of work
	until    time.Time // the end of the pause that is owed
	admitted uint64    // by the store when last seen
	served   time.Time // when that count was last seen to have grown
	debt     debt      // shortens the pauses
}

// resume waits for the end of the pause, and begins a stretch of work.
func (p *pace) resume(ctx context.Context, s *Store) {
	if left := time.Until(p.until); left > 0 && s.space.Free() >= 3*s.space.Reserved() {
		t := time.NewTimer(left)
		defer t.Stop()
		select {
		case <-t.C:
		case <-ctx.Done():
		}
	}
	if p.began = time.Now(); p.began.Sub(p.until) > requestsRecent {
		p.admitted = s.gate.admitted() // those before the work began do not count
	}
}

// stop ends a stretch of work.
func (p *pace) stop(s *Store) {
	now := time.Now()
	if n := s.gate.admitted(); n != p.admitted {
		p.admitted, p.served = n, now
	}
	if p.until = now; now.Sub(p.served) < requestsRecent {
		p.until = now.Add(min(time.Duration(p.debt.rest()*float64(now.Sub(p.began))), restMax))
	}
}

func (p *pace) rest(ctx context.Context, s *Store) {
	p.stop(s)
	p.resume(ctx, s)
}
