package consensus

import (
	"sync/atomic"
	"time"

	"github.com/ais/ais"
)

const (
	anchorAge   = time.Second      // an older anchor is replaced
	anchorDrift = time.Millisecond // so is one from which the wall clock and the monotonic clock have moved apart by more
)

// LeaseClock returns a clock for the holder of a lease. It is never behind BootClock, and usually ahead by a
// millisecond. Unlike BootClock it rarely needs a system call, which matters because each request checks the lease several
// times.
//
// It adds the monotonic time since an anchor to the BootClock of that anchor. The monotonic clock stops while the machine is
// suspended. The wall clock does not, so a suspension shows as drift and replaces the anchor.
func LeaseClock() func() ais.Instant {
	c := &leaseClock{boot: BootClock}
	start := time.Now()
	return func() ais.Instant {
		now := time.Now()
		return c.at(now.Sub(start), now.UnixNano())
	}
}

type leaseClock struct {
	boot   func() ais.Instant
	anchor atomic.Pointer[anchor]
}

type anchor struct {
	monotonic time.Duration
	wall      int64
	boot      ais.Instant // read after the other two, so it errs on the late side
}

func (c *leaseClock) at(monotonic time.Duration, wall int64) ais.Instant {
	if a := c.anchor.Load(); a != nil {
		age := monotonic - a.monotonic
		if drift := time.Duration(wall-a.wall) - age; age >= 0 && age < anchorAge && drift.Abs() <= anchorDrift {
			return a.boot + ais.Instant(age+anchorDrift)
		}
	}
	a := &anchor{monotonic: monotonic, wall: wall, boot: c.boot()}
	c.anchor.Store(a)
	return a.boot + ais.Instant(anchorDrift)
}
