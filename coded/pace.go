package coded

import (
	"context"
	"time"

	parallel "github.com/ais/ais/internal/program/flow"
)

// paceRecheck is how soon a waiting transfer notices a new limit.
const paceRecheck = 250 * time.Millisecond

// pace keeps transfers within a bandwidth.
type pace struct {
	limit func() int64  // bytes a second; 0 is no limit
	turn  chan struct{} // holds a token while a transfer waits for its bytes
	paid  time.Time     // until when the bandwidth is used up; guarded by turn
}

// newPace accepts nil for no limit.
func newPace(limit func() int64) *pace {
	if limit == nil {
		limit = func() int64 { return 0 }
	}
	return &pace{limit: limit, turn: make(chan struct{}, 1)}
}

// wait returns when so many more bytes are within the limit.
func (p *pace) wait(ctx context.Context, bytes int64) error {
	if p.limit() <= 0 {
		return nil
	}
	arrived := time.Now()
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-ctx.Done():
		return endedBy(ctx)
	}
	if p.paid.Before(arrived) {
		p.paid = arrived
	}
	for limit := p.limit(); limit > 0 && bytes > 0; limit = p.limit() {
		step := min(bytes, max(1, limit/int64(time.Second/paceRecheck)))
		bytes -= step
		p.paid = p.paid.Add(time.Duration(float64(step) / float64(limit) * float64(time.Second)))
		if parallel.Sleep(ctx, time.Until(p.paid)) != nil {
			return endedBy(ctx)
		}
	}
	return nil
}
