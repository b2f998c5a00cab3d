package consensus

import (
	"testing"
	"time"

	"github.com/ais/ais"
)

func TestLeaseClockIsNeverBehindTheBootClock(t *testing.T) {
	var monotonic, wall, boot time.Duration
	reads := 0
	c := &leaseClock{boot: func() ais.Instant { reads++; return ais.Instant(boot) }}
	for _, step := range []struct {
		name                   string
		run, suspend, wallStep time.Duration
		reads                  int
	}{
		{name: "first", reads: 1},
		{name: "running", run: 300 * time.Millisecond, reads: 1},
		{name: "suspended briefly", suspend: anchorDrift / 2, reads: 1},
		{name: "suspended", suspend: time.Minute, reads: 2},
		{name: "wall clock set back", wallStep: -time.Hour, reads: 3},
		{name: "old anchor", run: anchorAge, reads: 4},
	} {
		monotonic += step.run
		boot += step.run + step.suspend
		wall += step.run + step.suspend + step.wallStep
		ahead := time.Duration(c.at(monotonic, int64(wall))) - boot
		if ahead < 0 || ahead > anchorDrift || reads != step.reads {
			t.Errorf("%s: ahead by %v after %d reads of the boot clock, want %d reads", step.name, ahead, reads, step.reads)
		}
	}
}
