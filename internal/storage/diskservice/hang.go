package diskservice

import (
	"time"

	"github.com/ais/ais/target"
)

// heldUpMax is how long a target may be held up beside a hung disk. It is far longer than a takeover.
const heldUpMax = 15 * time.Second

// findingLife is how long a target stays away before it tries again. A slow peer may have been the cause.
const findingLife = 5 * time.Minute

// holdUp finds out whether a hung disk holds up its target although it is out of service. Nothing interrupts a system
// call, and other slots may wait for the goroutine that made it.
type holdUp struct {
	since time.Time // zero while the target is not held up
	until time.Time // the end of the finding
}

// step keeps a finding while the disk hangs, because a node that is down has nothing left to be held up in.
func (h *holdUp) step(now time.Time, diskHangs, heldUp bool) bool {
	switch {
	case !diskHangs:
		*h = holdUp{}
	case !heldUp:
		h.since = time.Time{}
	case h.since.IsZero():
		h.since = now
	case now.Sub(h.since) >= heldUpMax:
		h.until = now.Add(findingLife)
	}
	return now.Before(h.until)
}

// watchHangs returns health.Options.Frozen. It withdraws the node while hung disks keep it from serving.
func (s *Service) watchHangs(t *target.Target, changed func()) func(allHang bool) {
	var h holdUp
	return func(allHang bool) {
		diskHangs, heldUp := t.Hanging()
		stuck := h.step(time.Now(), diskHangs, heldUp)
		frozen := (allHang || stuck) && s.otherIsAlive(s.State.Map())
		if s.frozen.Swap(frozen) == frozen {
			return
		}
		changed()
		if frozen {
			s.Log.Error("a hung disk keeps this node from serving, so it goes down and others stand in", "all_disks", allHang)
		} else {
			s.Log.Info("this node returns to service")
		}
	}
}
