package health

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// device is what the kernel's counters say of a disk.
type device struct {
	now   disk.Activity
	at    ais.Instant // of now
	moved ais.Instant // when a request last completed, or none was pending
}

// Counted notes the kernel's counters for a disk. If there are any, it is to be called before each Step.
func (j *Judge) Counted(now ais.Instant, id ais.MountpathID, a disk.Activity) {
	p := j.find(id)
	if p == nil {
		return
	}
	d := &p.device
	completed := a.Requests != d.now.Requests || a.Discards != d.now.Discards
	if completed || a.Pending == 0 {
		d.moved = now
	}
	// A device that is mostly idle has no queue that could explain the wait of a probe.
	saturated := 2*(a.Busy-d.now.Busy) >= time.Duration(now-d.at)
	if completed && saturated {
		p.progressed = now
	}
	d.now = a
	d.at = now
	j.sampleDevice(now, p)
}

func (d *device) counted() bool { return d.now.Requests > 0 }

// stalled reports whether requests are pending, and none completes.
func (d *device) stalled() bool { return d.at-d.moved >= ais.Instant(stalledAfter) }
