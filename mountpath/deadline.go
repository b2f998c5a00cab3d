package mountpath

import (
	"time"

	"github.com/ais/ais/internal/disk"
)

// busyPatience bounds the wait for a disk that completes other requests, as one under a frozen filesystem can.
const busyPatience = 2 * time.Minute

// deadline is when the write of an identity is given up. It moves while the kernel's counters show that the disk is busy,
// because no health check watches a mountpath that is starting or returning.
type deadline struct {
	patience time.Duration
	activity func() disk.Activity
	began    time.Time
	renewed  time.Time
	counted  disk.Activity // at renewed
}

func (w *writer) newDeadline(p place) *deadline {
	now := time.Now()
	d := &deadline{patience: w.patience, began: now, renewed: now}
	if p.supervised {
		d.patience = supervisedPatience
	}
	d.activity = func() disk.Activity { return w.activity(w.fs, p.device) }
	d.counted = d.activity()
	return d
}

func (d *deadline) left() time.Duration { return d.patience - time.Since(d.renewed) }

// renew begins a new period, and reports whether a queue explains the wait in the last one.
func (d *deadline) renew() bool {
	before := d.counted
	period := time.Since(d.renewed)
	d.counted = d.activity()
	d.renewed = time.Now()
	completed := d.counted.Requests > before.Requests
	saturated := d.counted.Busy-before.Busy >= period*3/4
	return completed && saturated && time.Since(d.began) < busyPatience
}
