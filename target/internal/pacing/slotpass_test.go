package pacing

import (
	"testing"
	"time"
)

func TestASlowSurveyGetsNoLongerPauses(t *testing.T) {
	for awaited, want := range map[bool]time.Duration{true: passPause, false: passPauseMax} {
		pass := SlotPass{awaited: awaited}
		if got := pass.pauseAfter(time.Second); got != want {
			t.Errorf("awaited %t: got a pause of %v, want %v", awaited, got, want)
		}
	}
}
