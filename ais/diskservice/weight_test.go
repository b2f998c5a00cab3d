package diskservice

import (
	"testing"
	"time"

	"github.com/ais/ais/mountpath"
)

func TestWeightFollowsAfterAnHour(t *testing.T) {
	now := time.Unix(1700000000, 0)
	s := scales{told: 100}
	for _, step := range []struct {
		after  time.Duration
		weight uint32
		tells  bool
	}{
		{0, 200, false}, {59 * time.Minute, 200, false}, {time.Minute, 200, true}, {time.Minute, 200, false},
		{time.Minute, 100, false}, {30 * time.Minute, 199, false}, {time.Minute, 100, false}, {59 * time.Minute, 100, false}, {time.Minute, 100, true},
		{0, 109, false}, {2 * time.Hour, 109, false}, {0, 0, false}, {2 * time.Hour, 0, false},
	} {
		now = now.Add(step.after)
		if got := s.weigh(now, step.weight); got != step.tells {
			t.Errorf("%d after %s: told %v, want %v", step.weight, step.after, got, step.tells)
		}
	}
}

func TestWhenACapacityIsAnnounced(t *testing.T) {
	for _, c := range []struct {
		known, now uint32
		estimated  bool
		want       bool
	}{{0, 1000, false, true}, {0, 1000, true, true}, {1000, 1015, false, false}, {1000, 970, false, true}, {1000, 2000, true, false}} {
		if got := capacityDue(c.known, &mountpath.Size{Usable: int64(c.now) << 20, Estimated: c.estimated}); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
