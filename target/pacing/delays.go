package pacing

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/disk/disktime"
)

const (
	// Clients count as waiting when together they lose more than one part in lossRatio of the time, and lossFree on top.
	lossRatio = 20
	lossFree  = 10 * time.Millisecond
	// memory is for how long a delay counts at most.
	memory = 2 * time.Second

	// probeAfter is the least time between two measurements of the wait for a core.
	probeAfter = 5 * time.Millisecond
	// timerError is how late a timer can be on an idle machine.
	timerError = time.Millisecond
)

// delays measures the time that clients lose. A write loses what it takes beyond twice the usual. A request cannot time its
// wait for a core, which ends before it is read, so a timer runs beside the requests: they lose as much as that is late.
// Reads that wait for a disk do not count, because its scheduler yields to them.
type delays struct {
	unprobed atomic.Int64 // operations since the last probe. Invariant: the probe is pending unless this is 0

	mu       sync.Mutex
	probe    *time.Timer
	probeDue time.Time
	write    disktime.Cost
	wroteAt  time.Time
	forgiven time.Time // when the losses so far no longer count
}

func (d *delays) served() {
	if d.unprobed.Add(1) > 1 {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.probeDue = time.Now().Add(probeAfter)
	if d.probe == nil {
		d.probe = time.AfterFunc(probeAfter, d.probed)
	} else {
		d.probe.Reset(probeAfter)
	}
}

func (d *delays) probed() {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	late := now.Sub(d.probeDue) - timerError
	d.lose(now, late*time.Duration(d.unprobed.Swap(0)))
}

func (d *delays) wrote(took time.Duration) {
	now := time.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.write.Note(took)
	d.wroteAt = now
	if usual := d.write.Least(); usual > 0 {
		d.lose(now, took-2*usual)
	}
}

func (d *delays) lose(now time.Time, lost time.Duration) {
	if lost > 0 {
		earlier := max(0, d.forgiven.Sub(now))
		d.forgiven = now.Add(min(earlier+lost*lossRatio, memory))
	}
}

func (d *delays) waiting() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return time.Until(d.forgiven) > lossFree*lossRatio
}

// writersWaiting reports whether clients wait and some of them write, and what a write usually takes.
func (d *delays) writersWaiting() (time.Duration, bool) {
	waiting := d.waiting()
	d.mu.Lock()
	defer d.mu.Unlock()
	usual := d.write.Least()
	return usual, waiting && usual > 0 && time.Since(d.wroteAt) < memory
}
