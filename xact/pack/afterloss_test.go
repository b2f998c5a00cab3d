package pack

import (
	"context"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/nodetest"
)

func TestInterimSetsAfterALoss(t *testing.T) {
	auto := control.Auto{Data: 4}.Policy()
	for name, c := range map[string]struct {
		policy  ais.Policy
		state   cmap.State // of one node
		refusal ais.Kind
		fits    int // data shards
		made    bool
	}{
		"a lost disk":        {auto, cmap.Alive, ais.Precondition, 3, true},
		"a node is out":      {auto, cmap.Out, ais.Precondition, 3, true},
		"a node is down":     {auto, cmap.Down, ais.Precondition, 3, false},
		"a full disk":        {auto, cmap.Alive, ais.Exhausted, 3, false},
		"as large as copies": {auto, cmap.Out, ais.Precondition, 1, false},
		"an explicit code":   {auto.Explicit(), cmap.Out, ais.Precondition, 3, false},
	} {
		cluster := nodetest.New(t, 3)
		for _, state := range slices.Compact([]cmap.State{cmap.Down, c.state}) {
			cluster.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 3, State: state}}})
		}
		interim := Interim(func(_ context.Context, _, parity int, weaker bool) (ais.SetID, error) {
			if weaker {
				t.Errorf("%s: a weaker set is asked for", name)
			}
			return ais.MakeSetID(1, c.fits, parity), nil
		})
		set, err := interim.AfterLoss(t.Context(), cluster.Nodes[0].State.Map(), c.policy, ais.Errorf(c.refusal, "refused"))
		if (set != 0) != c.made || (err == nil) != c.made || err != nil && !ais.IsKind(err, c.refusal) {
			t.Errorf("%s: got %v, %v, want a set: %v", name, set, err, c.made)
		}
	}
}
