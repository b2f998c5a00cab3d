package pacing

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// limitRecheck is how soon waiting work notices a new limit.
const limitRecheck = 250 * time.Millisecond

// Allowance pays off transferred bytes in order, at a rate that may change. It is safe for concurrent use.
type Allowance struct {
	limit func() int64

	mu    sync.Mutex
	spent int64     // bytes, ever
	owed  float64   // the last of those; negative for a credit
	asOf  time.Time // of owed
	rate  int64     // the limit at that time
}

// NewAllowance takes the limit in bytes a second. Nil, or a result of 0, is no limit.
func NewAllowance(limit func() int64) *Allowance {
	if limit == nil {
		limit = func() int64 { return 0 }
	}
	return &Allowance{limit: limit}
}

// Spend counts bytes.
func (a *Allowance) Spend(bytes int64) {
	perSecond := a.limit()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.pay(perSecond)
	if perSecond > 0 {
		a.spent += bytes
		a.owed += float64(bytes)
	}
}

// Wait returns when the bytes spent before the call are within the limit. It fails only if ctx ends.
func (a *Allowance) Wait(ctx context.Context) error {
	mark := a.mark()
	for ctx.Err() == nil {
		delay := a.until(mark, a.limit())
		if delay <= 0 {
			return nil
		}
		_ = flow.Sleep(ctx, min(delay, limitRecheck))
	}
	return ais.Errorf(ais.Canceled, "transfer: %w", context.Cause(ctx))
}

// mark stands for the bytes that were spent so far.
func (a *Allowance) mark() int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.spent
}

// until returns how long the bytes up to a mark take to be paid, and at most a second.
func (a *Allowance) until(mark, perSecond int64) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.pay(perSecond)
	owed := a.owed - float64(a.spent-mark)
	if owed <= 0 {
		return 0
	}
	return time.Duration(min(1, owed/float64(perSecond)) * float64(time.Second))
}

func (a *Allowance) pay(perSecond int64) {
	now := time.Now()
	paid := float64(a.rate) * now.Sub(a.asOf).Seconds()
	creditMax := float64(perSecond) * flow.Burst.Seconds()
	a.asOf = now
	a.rate = perSecond
	a.owed = max(a.owed-paid, -creditMax)
	if perSecond <= 0 {
		a.owed = 0
	}
}
