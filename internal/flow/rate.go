package flow

import (
	"sync"
	"time"
)

// Burst is how much idle time counts as bandwidth. It makes up for sleeps that last too long.
const Burst = 100 * time.Millisecond

// Rate keeps transfers within a bandwidth. It is safe for concurrent use.
type Rate struct {
	mu   sync.Mutex
	paid time.Time
}

// Spend counts bytes, and returns the time from which they are within a bandwidth. A bandwidth of 0 is no limit.
func (r *Rate) Spend(bytes, perSecond int64) time.Time {
	if perSecond <= 0 {
		return time.Time{}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if credit := time.Now().Add(-Burst); r.paid.Before(credit) {
		r.paid = credit
	}
	r.paid = r.paid.Add(time.Duration(float64(bytes) / float64(perSecond) * float64(time.Second)))
	return r.paid
}
