package health

import (
	"time"

	"github.com/ais/ais"
)

// IndexHungAfter is how long one operation on the index device may take. It outlasts a spin-up, and a sync on a busy device.
const IndexHungAfter = 30 * time.Second

// indexDevice is what a judge knows of the device that has the indexes which are not on their disks. It gets no probes,
// which would keep it awake: a store is held up by it only while an operation of that store waits.
//
// Its hang is a hang of all stores together, so no disk is paused for it. The disk that stood in would only be the next
// to wait, and the paused one would count as failed after Config.OutAfter, although nothing is wrong with it.
type indexDevice struct {
	oldestCall  int64       // see Options.OldestIndexCall
	oldestSince ais.Instant // since when that call is the oldest
	resumes     ais.Instant // until when the device counts as stopped
}

// IndexPending notes Options.OldestIndexCall. It is to be called before each Step.
func (j *Judge) IndexPending(now ais.Instant, oldestCall int64) {
	if j.index.oldestCall != oldestCall {
		j.index.oldestCall = oldestCall
		j.index.oldestSince = now
	}
}

func (d *indexDevice) step(now ais.Instant) {
	if d.waited(now) >= stoppedAfter {
		d.resumes = now + ais.Instant(resumedAfter)
	}
}

func (d *indexDevice) stopped(now ais.Instant) bool { return now < d.resumes }

func (d *indexDevice) hangs(now ais.Instant) bool { return d.waited(now) >= IndexHungAfter }

func (d *indexDevice) waited(now ais.Instant) time.Duration {
	if d.oldestCall == 0 {
		return 0
	}
	return time.Duration(now - d.oldestSince)
}
