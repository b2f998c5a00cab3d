package health

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// The disk is always busy, and completes 8 requests a second.
func TestDiscardsMakeNoDiskSlow(t *testing.T) {
	for discarding, wantSlow := range map[time.Duration]bool{0: true, 50 * time.Millisecond: true, 950 * time.Millisecond: false, 3 * time.Second: false} {
		j := NewJudge(Config{Probe: 5 * time.Second, Slow: 10})
		var a disk.Activity
		slow := false
		for second := 1; second < 10; second++ {
			now := ais.Instant(time.Duration(second) * time.Second)
			a.Requests += sampleRequests
			a.Busy += time.Second
			a.Discarding += discarding
			j.Follow(now, map[ais.MountpathID]State{1: Serving})
			j.Counted(now, 1, a)
			for _, v := range j.Step(now) {
				slow = slow || v.Action == Slow
			}
		}
		if slow != wantSlow {
			t.Errorf("with discards of %v a second: got slow %t, want %t", discarding, slow, wantSlow)
		}
	}
}
