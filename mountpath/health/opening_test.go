package health

import (
	"testing"
	"time"

	"github.com/ais/ais"
)

func TestPauseLastsWhileAnOpeningAdvances(t *testing.T) {
	const outAfter = 10 * time.Minute
	for name, c := range map[string]struct {
		opening bool // after an hour of progress
		want    Action
		after   time.Duration
	}{
		"it stalls": {true, Disable, outAfter},
		"it ends":   {false, Enable, time.Second},
	} {
		j := NewJudge(Config{Probe: time.Second, OutAfter: outAfter})
		var got Action
		var elapsed time.Duration
		for got == 0 && elapsed < 2*time.Hour {
			elapsed += time.Second
			now := ais.Instant(elapsed)
			advancing := elapsed <= time.Hour
			j.Follow(now, map[ais.MountpathID]State{1: Paused})
			j.Opens(now, 1, advancing || c.opening, advancing)
			for _, v := range j.Step(now) {
				got = v.Action
			}
			for _, id := range j.Probes(now) {
				j.Probed(now, id, Result{})
			}
		}
		if got != c.want || elapsed != time.Hour+c.after {
			t.Errorf("%s: got %v after %v, want %v after %v", name, got, elapsed, c.want, time.Hour+c.after)
		}
	}
}
