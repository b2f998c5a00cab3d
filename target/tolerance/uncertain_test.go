package tolerance

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// No report states any slot, so the bucket seems unreadable in every case.
func TestOnlyAnAbsenceMakesABucketUnreadableForCertain(t *testing.T) {
	unsettled := cmap.New(1)
	for id := range ais.NodeID(3) {
		var err error
		unsettled, err = unsettled.Join(cmap.Node{ID: id + 1, Seat: ais.SeatID(id + 1), Roles: ais.RoleProxy | ais.RoleTarget, Weight: 1, Epoch: 1})
		if err != nil {
			t.Fatal(err)
		}
	}
	oneDown, err := unsettled.SetStates([]cmap.StateChange{{ID: 3, State: cmap.Down}})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		m         *cmap.Map
		answers   ais.NodeID
		uncertain bool
	}{
		"a live target is late":    {unsettled, 2, true},
		"the first rebalance runs": {unsettled, 3, true},
		"a target is down":         {oneDown, 2, false},
	} {
		s := Survey{Map: c.m}
		for id := range c.answers {
			s.Reports = append(s.Reports, &Report{Node: id + 1, Map: c.m.Version(), Cut: c.m.Cut()})
		}
		spec := Spec{ID: 1, Policy: ais.Policy{Copies: 3}, Copies: 3, MinCopies: 2}
		impact := new(Assessor).Impact(s, []Spec{spec}, Removal{})
		if want := c.answers == 3; impact.Comparing != want {
			t.Errorf("%s: got comparing: %t, want %t", name, impact.Comparing, want)
		}
		got := impact.Buckets[spec.ID]
		if !got.Unreadable() || got.Uncertain != c.uncertain {
			t.Errorf("%s: got %+v, want unreadable slots, uncertain: %t", name, got, c.uncertain)
		}
	}
}
