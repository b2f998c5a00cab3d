package clusterstatus

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/tolerance"
	"github.com/ais/ais/test/nodetest"
)

func TestTheRepairOfADeadNodeIsForcedOnlyIfItMustBe(t *testing.T) {
	for _, c := range []struct {
		nodes  int
		policy string
		forced bool
	}{{3, "copies=2", false}, {4, "ec=2+1", false}, {3, "ec=2+1", true}, {4, "copies=4", true}, {2, "copies=2", true}} {
		cluster := nodetest.New(t, c.nodes)
		b := cluster.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: c.policy}}).Bucket
		cluster.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 2, State: cmap.Down}}})
		view := cluster.Nodes[0].View()
		s := &survey{primary: &PrimaryReport{}, buckets: map[ais.BucketID]tolerance.Bucket{b.ID: {Coded: true}}}
		for _, n := range view.Map().Nodes() {
			s.nodes = append(s.nodes, surveyed{Node: &n})
		}
		dead := &s.nodes[1]
		steps := s.downNote(view, dead).steps
		command, forced := strings.CutSuffix(steps[len(steps)-1].Command, " --force")
		if command != "ais cluster decommission "+dead.ID.String() || forced != c.forced {
			t.Errorf("%s on %d nodes: got %+v, want a decommission, and force: %t", c.policy, c.nodes, steps, c.forced)
		}
	}
}
