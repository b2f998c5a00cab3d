package diskservice

import (
	"testing"
	"time"
)

func TestHeldUpNodeWithdrawsUntilItsDiskResponds(t *testing.T) {
	var h holdUp
	for _, step := range []struct {
		second                  int64
		diskHangs, heldUp, want bool
	}{
		{0, false, true, false},
		{20, false, true, false}, // no disk is to blame
		{21, true, true, false},
		{30, true, false, false}, // a slow takeover
		{40, true, true, false},
		{55, true, true, true},
		{60, true, false, true}, // the node is down
		{70, false, false, false},
		{80, true, true, false},
		{95, true, true, true},
		{400, true, false, false}, // it tries again
	} {
		if got := h.step(time.Unix(step.second, 0), step.diskHangs, step.heldUp); got != step.want {
			t.Errorf("%+v: got %t", step, got)
		}
	}
}
