package quota

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestMembersAreCountedOnceForEachMap(t *testing.T) {
	m := cmap.New(1)
	members := Members(func() *cmap.Map { return m })
	for want := 1; want <= 3; want++ {
		var err error
		m, err = m.Join(cmap.Node{ID: ais.NodeID(want), Seat: ais.SeatID(want), Epoch: 1, Roles: ais.RoleTarget, Weight: 1})
		if err != nil {
			t.Fatal(err)
		}
		if got := members(); got != want {
			t.Errorf("got %d members, want %d", got, want)
		}
	}
	if got := testing.AllocsPerRun(100, func() { members() }); got != 0 {
		t.Errorf("%v allocations for each write, want none", got)
	}
}
