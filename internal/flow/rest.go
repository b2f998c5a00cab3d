package flow

import (
	"sync/atomic"
	"time"
)

// Rest is a pause that a change of the time of day neither extends nor shortens. The zero value has ended. It is safe
// for concurrent use.
type Rest struct{ end atomic.Pointer[time.Time] }

// Begin replaces the pause by one that lasts d.
func (r *Rest) Begin(d time.Duration) { r.end.Store(new(time.Now().Add(d))) }

// End ends the pause.
func (r *Rest) End() { r.end.Store(nil) }

// Lasts reports whether the pause has not ended.
func (r *Rest) Lasts() bool {
	end := r.end.Load()
	return end != nil && time.Now().Before(*end)
}
