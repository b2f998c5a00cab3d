package cmap

import (
	"testing"

	"github.com/ais/ais"
)

func TestJoinOutPreparesTheComingRanks(t *testing.T) {
	done := func(m *Map, err error) *Map {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return m
	}
	first, second := Node{ID: 1, Seat: 1, Roles: ais.RoleTarget, Weight: 1}, Node{ID: 2, Seat: 2, Roles: ais.RoleTarget, Weight: 1}
	m := done(done(New(1).Join(first)).JoinOut(second))
	if len(m.Members()) != 1 || m.Placed() != 0 {
		t.Fatalf("got %d members, and a placement at version %d", len(m.Members()), m.Placed())
	}
	m.Prepare()
	m = done(m.Settle(m.Version()))
	if alive := done(m.SetStates([]StateChange{{ID: 2, State: Alive}})); alive.chain.now().ranking.rows == nil || len(alive.Ranks(0)) != 2 {
		t.Error("the ranks were not prepared")
	}
	if heavier := done(m.Start([]Start{{ID: 2, Seat: 2, Weight: 5}})); heavier.chain.now().ranking.rows != nil {
		t.Error("the ranks were used for another weight")
	}
	if known, _ := done(m.JoinOut(first)).Node(1); known.State != Alive {
		t.Errorf("a member that joins again is %s", known.State)
	}
}
