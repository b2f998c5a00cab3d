package clusterstatus

import (
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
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

func TestANodeThatIsOutStaysTheCauseOfALowTolerance(t *testing.T) {
	cluster := nodetest.New(t, 3)
	b := cluster.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: "ec=2+1"}}).Bucket
	for _, state := range []cmap.State{cmap.Down, cmap.Out} {
		cluster.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 2, State: state}}})
	}
	view := cluster.Nodes[0].View()
	low := tolerance.Bucket{Coded: true, Promised: tolerance.Failures{Nodes: 1, Disks: 1}}
	s := &survey{primary: &PrimaryReport{}, buckets: map[ais.BucketID]tolerance.Bucket{b.ID: low}}
	for _, n := range view.Map().Nodes() {
		n.Since = 0 // the map has settled since
		s.nodes = append(s.nodes, surveyed{Node: &n, report: &NodeReport{Mountpaths: []api.Mountpath{{State: api.StateEnabled}}}})
	}
	misfits := s.misfitNotes(view)
	if got := strings.Join(lines(misfits), " "); !strings.Contains(got, "Bring back") || strings.Contains(got, "change the policy") {
		t.Errorf("got the advice %q, want one for the node", got)
	}
	notes := withoutEffects(slices.Concat(s.absenceNotes(view), misfits, []note{lowNote(view, b, &low, true)}))
	if len(notes) != 1 || notes[0].code != codeNodeOut {
		t.Errorf("got %q, want only the note of the node", lines(notes))
	}
	if got := lowNote(view, b, &low, true).show().String(); strings.Contains(got, "running jobs") {
		t.Errorf("after the repair: got %q, want no advice to wait", got)
	}
}
