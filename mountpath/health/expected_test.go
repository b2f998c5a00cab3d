package health

import (
	"maps"
	"testing"
	"time"

	"github.com/ais/ais"
)

func TestOnlyAnExpectedDiskIsEnabled(t *testing.T) {
	j := NewJudge(Config{Probe: 5 * time.Second})
	got := map[ais.MountpathID]Action{}
	for now := ais.Instant(time.Second); now < ais.Instant(2*time.Minute); now += ais.Instant(time.Second) {
		j.Follow(now, map[ais.MountpathID]State{1: Faulty, 2: Faulty})
		j.Expects(1, true)
		for _, v := range j.Step(now) {
			got[v.Disk] = v.Action
		}
		for _, id := range j.Probes(now) {
			j.Probed(now, id, Result{})
		}
	}
	want := map[ais.MountpathID]Action{1: Enable, 2: Recovered}
	if !maps.Equal(got, want) || j.Well(1) || !j.Well(2) {
		t.Errorf("got %v, want %v, and only disk 2 to wait for its operator", got, want)
	}
}
