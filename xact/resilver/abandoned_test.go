package resilver

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
)

func TestJobFailsOnceItsTargetIsReplaced(t *testing.T) {
	m := cmap.New(1)
	jobs := []*control.Xaction{{Kind: Name, State: control.XactionRunning, Scope: control.XactionScope{Target: 2}}}
	failsUnder := func(next *cmap.Map, err error) bool {
		if err != nil {
			t.Fatal(err)
		}
		m = next
		u, _ := endAbandoned(m, jobs, 1).(control.XactionUpdate)
		return u.State == control.XactionFailed
	}
	for id := range ais.NodeID(2) {
		if failsUnder(m.Join(cmap.Node{ID: id + 1, Seat: ais.SeatID(id + 1), Roles: ais.RoleTarget, Weight: 1, Epoch: 1})) {
			t.Error("the job of a live target fails")
		}
	}
	for _, state := range []cmap.State{cmap.Down, cmap.Out} {
		if failsUnder(m.SetStates([]cmap.StateChange{{ID: 2, State: state}})) {
			t.Errorf("the job fails as soon as its target is %s", state)
		}
	}
	if !failsUnder(m.Settle(m.Version())) {
		t.Error("the job still runs")
	}
}
