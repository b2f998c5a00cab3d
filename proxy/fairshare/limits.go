package fairshare

import (
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

// burst is how far a user may be ahead of its rate.
const burst = time.Second

// allowance enforces a rate. It holds the time by which everything spent so far is paid for.
type allowance struct{ paid time.Time }

// wait returns how long it takes until more may be spent.
func (a *allowance) wait(now time.Time) time.Duration { return max(0, a.paid.Sub(now.Add(burst))) }

func (a *allowance) spend(n int, perSecond int64, now time.Time) {
	if a.paid.Before(now) {
		a.paid = now
	}
	a.paid = a.paid.Add(time.Duration(n) * time.Second / time.Duration(perSecond))
}

// rates are the limits of one kind, by user name.
type rates map[string]int64

// of returns the rate of a user, or 0 for no limit.
func (r rates) of(name string) int64 {
	if rate, named := r[name]; named || name == access.RootName {
		return rate
	}
	return r[control.OtherUsers]
}
