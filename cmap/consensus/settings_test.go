package consensus

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
)

// Two of five targets fail. A running primary follows each change of the settings that decide whether they are put out.
func TestOutAfterAndBrakeApplyAtOnce(t *testing.T) {
	r := newRig(t)
	r.form(5)
	r.until("five vote", func() bool { return len(r.nodes[1].machine.Status().Voters) == 5 })
	set := func(values map[control.Name]string) {
		t.Helper()
		c := control.ConfigSet{Values: map[string]string{}}
		for key, value := range values {
			c.Values[string(key)] = value
		}
		if o := r.propose(c); o.Err != nil {
			t.Fatal(o.Err)
		}
	}
	lost := []ais.NodeID{4, 5}
	both := func(state cmap.State) bool {
		for _, id := range lost {
			if n, _ := r.primary().machine.Map().Node(id); n.State != state {
				return false
			}
		}
		return true
	}
	for _, id := range lost {
		r.kill(r.nodes[id])
	}
	r.until("both are down", func() bool { return both(cmap.Down) })

	set(map[control.Name]string{control.ClusterOutAfter: "10s"})
	if r.run(30 * time.Second); !both(cmap.Down) {
		t.Fatal("40 % of the targets failed, and one was put out despite the default brake of 33 %")
	}
	set(map[control.Name]string{control.ClusterOutAfter: "10m", control.ClusterBrake: "50%"})
	if r.run(30 * time.Second); !both(cmap.Down) {
		t.Fatal("a target was put out before cluster.out_after")
	}
	set(map[control.Name]string{control.ClusterOutAfter: "10s"})
	r.until("both are out", func() bool { return both(cmap.Out) })
}
