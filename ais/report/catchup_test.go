package report

import (
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestOnlyTheLastTargetsToReturnWaitForRepair(t *testing.T) {
	m := cmap.New(1)
	apply := func(next *cmap.Map, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		m = next
	}
	var nodes [6]catchUp
	expect := func(when string, repaired bool, want ...ais.NodeID) {
		t.Helper()
		var got []ais.NodeID
		for _, n := range m.Nodes() {
			if n.State == cmap.Alive && !nodes[n.ID].done(m, n.ID, func() bool { return repaired }) {
				got = append(got, n.ID)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: nodes %v wait, want %v", when, got, want)
		}
	}
	for i, want := range [][]ais.NodeID{{}, {2}, {2, 3}, {3, 4}, {4, 5}} {
		apply(m.Join(cmap.Node{ID: ais.NodeID(i + 1), Seat: ais.SeatID(i + 1), Epoch: 1, Roles: ais.RoleTarget, Weight: 1}))
		expect("in a cluster that starts degraded", false, want...)
	}
	expect("after the repair", true)
	apply(m.SetStates([]cmap.StateChange{{ID: 4, State: cmap.Down}}))
	expect("while a node is down", false)
	apply(m.SetStates([]cmap.StateChange{{ID: 4, State: cmap.Alive}}))
	expect("after its return", false, 4)
	expect("after the next repair", true)
}
