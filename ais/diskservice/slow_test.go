package diskservice

import (
	"testing"
	"time"
)

func TestSlowDiskIsBypassedThreeTimesADay(t *testing.T) {
	const day = 86400
	var h slowness
	for _, step := range []struct {
		second      int64
		slowsWrites bool
		want        bool
	}{
		{0, true, false},
		{35, true, false},
		{36, false, false}, // it was slow for a moment
		{50, true, false},
		{95, true, true},
		{100, false, false},
		{110, true, false}, // a new map has ended the bypass
		{155, true, true},
		{160, false, false},
		{200, true, false},
		{245, true, true},
		{250, false, false},
		{300, true, false},
		{day, true, false},
		{day + 95, true, true},
	} {
		now := time.Unix(step.second, 0)
		due := h.step(now, step.slowsWrites)
		if due != step.want {
			t.Errorf("%+v: got %t", step, due)
		}
		if due {
			h.bypasses = append(h.bypasses, now)
		}
	}
}
