package health

import (
	"testing"
	"time"

	"github.com/ais/ais"
)

func TestIndexDeviceHangsOnlyWhileOneCallWaits(t *testing.T) {
	j := NewJudge(Config{Probe: 5 * time.Second, OutAfter: time.Minute})
	var now ais.Instant
	for _, c := range []struct {
		name            string
		call            int64
		steps           int
		step            time.Duration
		stopped, frozen bool
	}{
		{"idle", 0, 60, time.Second, false, false},
		{"slow call", 1, 25, time.Second, true, false},
		{"next slow call", 2, 25, time.Second, true, false},
		{"process stands still", 2, 1, time.Hour, true, false},
		{"hang", 2, 600, time.Second, true, true},
		{"response", 0, 1, time.Second, true, false},
		{"resumed", 0, 5, time.Second, false, false},
	} {
		for range c.steps {
			now += ais.Instant(c.step)
			j.Follow(now, map[ais.MountpathID]State{1: Serving, 2: Serving})
			j.IndexPending(now, c.call)
			if verdicts := j.Step(now); len(verdicts) > 0 {
				t.Fatalf("%s: got %v, want no verdict on a disk", c.name, verdicts)
			}
		}
		if j.Stopped(now) != c.stopped || j.Frozen(now) != c.frozen {
			t.Errorf("%s: got stopped %v and frozen %v, want %v and %v", c.name, j.Stopped(now), j.Frozen(now), c.stopped, c.frozen)
		}
	}
}
