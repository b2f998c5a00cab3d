package autocode

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/nodetest"
)

// rig is a control state whose primary proposes what Next says.
type rig struct {
	*nodetest.Cluster
	t   *testing.T
	now time.Time
}

// newRig returns a cluster whose nodes have so many disks each.
func newRig(t *testing.T, nodes, disks int) *rig {
	r := &rig{Cluster: nodetest.New(t, nodes), t: t, now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
	for i := range nodes {
		r.setDisks(ais.NodeID(i+1), disks)
	}
	return r
}

func (r *rig) setDisks(id ais.NodeID, count int) {
	c := control.NodeDisks{ID: id}
	for i := range count {
		c.Disks = append(c.Disks, control.Disk{ID: ais.MountpathID(i + 1), SizeMiB: 1 << 20})
	}
	r.Apply(c)
}

func (r *rig) add(id ais.NodeID, disks int) {
	r.Join(id, control.Level)
	r.setDisks(id, disks)
}

func (r *rig) setState(id ais.NodeID, to cmap.State) {
	r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: id, State: to}}})
}

func (r *rig) want(when string, data int, held bool) {
	r.t.Helper()
	got := Next(r.Nodes[0].View(), r.now)
	r.Apply(control.AutoSet{Auto: got})
	if got.Data != data || (got.HeldUnix != 0) != held {
		r.t.Fatalf("%s: got %+v, want K=%d, held: %v", when, got, data, held)
	}
	if again := Next(r.Nodes[0].View(), r.now); again != got {
		r.t.Fatalf("%s: %+v is followed by %+v", when, got, again)
	}
}

func TestAFailureNeverChangesTheCode(t *testing.T) {
	r := newRig(t, 6, 2)
	r.want("at first", 4, false)
	for _, state := range []cmap.State{cmap.Maintenance, cmap.Alive, cmap.Down, cmap.Out} {
		r.setState(6, state)
		r.want("with a node that is "+state.String(), 4, false)
	}
	r.add(7, 2)
	r.want("with its replacement", 4, false)
	r.setState(6, cmap.Alive)
	r.want("with both", 5, false)
	r.setState(6, cmap.Down)
	r.want("after another failure", 5, false)
	r.setState(6, cmap.Decommission)
	r.want("after its removal", 4, true)
}

func TestWideSetsAreHeldUntilTheHardwareIsSteady(t *testing.T) {
	r := newRig(t, 1, 4)
	r.Apply(control.ConfigSet{Values: map[string]string{string(control.ECRewriteAfter): "7m"}})
	r.want("one server", 2, false)
	r.setDisks(1, 8)
	r.want("with more disks", 6, false)
	r.Join(2, control.Level)
	r.want("before a new node has reported its disks", 6, false)
	r.setDisks(2, 8)
	r.want("two nodes", 2, true)
	r.now = r.now.Add(6 * time.Minute)
	r.add(3, 8)
	r.want("three nodes", 0, true)
	r.now = r.now.Add(6 * time.Minute)
	r.add(4, 8)
	r.want("four nodes", 2, true)
	r.now = r.now.Add(7*time.Minute - time.Second)
	r.want("a second early", 2, true)
	r.now = r.now.Add(time.Second)
	r.want("on time", 2, false)
	r.Apply(control.NodeZone{ID: 4, Zone: "b"})
	r.want("with a first zone", 0, true)
}

func TestADepartureNarrowsTheCodeAtOnce(t *testing.T) {
	r := newRig(t, 1, 8)
	r.want("at first", 6, false)
	d := control.Departure{Node: 1, Disk: 8}
	r.Apply(control.DeparturePlan{Departure: d})
	r.want("with a departure", 5, false)
	r.Apply(control.DeparturePlan{Departure: d, Cancel: true})
	r.want("after it is cancelled", 6, false)
	r.Apply(control.DeparturePlan{Departure: d})
	r.want("with another", 5, false)
	r.setDisks(1, 7)
	r.want("after the detachment", 5, false)
}
