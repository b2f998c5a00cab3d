package consensus

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
)

// TestAnOlderProgramHoldsNobodyUp restarts two nodes at once, one of them with a program that is too old for
// the cluster: the state refuses a command with its start in it, so the other's must come alone.
func TestAnOlderProgramHoldsNobodyUp(t *testing.T) {
	r := newRig(t)
	r.form(3)
	r.run(3 * time.Second)
	var primary *Machine
	for _, n := range r.nodes {
		if n.machine.serving() {
			primary = n.machine
		}
	}
	if primary == nil {
		t.Fatal("nobody serves as primary")
	}
	var others []ais.NodeID
	for _, n := range primary.Map().Nodes() {
		if n.ID == primary.cfg.Node {
			continue
		}
		others = append(others, n.ID)
		primary.office.start(primary.now, cmap.Start{ID: n.ID, Epoch: n.Epoch + 1, Seat: n.Seat, Addresses: n.Addresses,
			Versions: cmap.Versions{Command: primary.View().Level() - uint32(2-len(others))}, Weight: n.Weight}, primary.Map())
	}
	r.now += ais.Instant(time.Second)
	primary.now = r.now
	c, ok := primary.startsDue()
	starts, is := c.(control.NodeStart)
	if !ok || !is || len(starts.Starts) != 1 || starts.Starts[0].ID != others[1] {
		t.Errorf("the primary records %+v, want the start of node %s alone", c, others[1])
	}
	if got := primary.Status().Refused["start of an older ais"]; got != 1 {
		t.Errorf("%d starts of an older ais are counted, want 1", got)
	}
}

func TestRestartedTargetStaysAwayWhileItOpensItsStores(t *testing.T) {
	for _, c := range []struct {
		othersDown int
		want       cmap.State
	}{{0, cmap.Down}, {1, cmap.Down}, {2, cmap.Alive}} {
		r := newRig(t)
		r.quietly = true
		r.form(2)
		r.roles = ais.RoleTarget // they do not vote, so any of them can be away
		state := func(m *member) cmap.State { n, _ := r.primary().machine.Map().Node(m.id); return n.State }
		var targets []*member
		for id := range ais.NodeID(3) {
			targets = append(targets, r.add(3+id, false))
			r.propose(control.NodeJoin{Node: r.node(3 + id)})
		}
		r.run(3 * time.Second)
		away := targets[:1+c.othersDown]
		for _, m := range away {
			r.kill(m)
		}
		for _, m := range away {
			r.until("the node is down", func() bool { return state(m) == cmap.Down })
		}
		slow := away[0]
		r.start(slow, false)
		r.step(slow, Stands{Opening: true})
		r.run(30 * time.Second)
		if got := state(slow); got != c.want {
			t.Errorf("with %d of 4 other targets down, an opening target is %s, want %s", c.othersDown, got, c.want)
		}
		r.step(slow, Stands{})
		r.until("the node is alive", func() bool { return state(slow) == cmap.Alive })
	}
}

// Writes wait for a target that is alive, so it must not be while it rebuilds an index.
func TestOpeningPrimaryIsDown(t *testing.T) {
	for _, nodes := range []int{2, 3} { // of two, only the primary votes
		r := newRig(t)
		r.quietly = true
		r.form(nodes)
		r.run(10 * time.Second)
		slow := r.primary()
		state := func() cmap.State { n, _ := r.nodes[2].machine.Map().Node(slow.id); return n.State }
		r.kill(slow)
		r.start(slow, false)
		r.step(slow, Stands{Opening: true})
		r.until("there is a primary", func() bool { return r.primary() != nil })
		r.step(r.primary(), SetPrimary{Node: slow.id})
		r.until("the opening target is primary", func() bool { return r.primary() == slow })
		r.run(7 * time.Second)
		if got := state(); got != cmap.Down {
			t.Errorf("%d nodes: the opening primary is %s, want down", nodes, got)
		}
		if got, want := r.primary() == slow, nodes == 2; got != want {
			t.Errorf("%d nodes: it is still primary: got %t, want %t", nodes, got, want)
		}
		r.step(slow, Stands{})
		r.until("the node is alive", func() bool { return state() == cmap.Alive })
	}
}

func TestJoiningTargetIsOutWhileItOpensItsStores(t *testing.T) {
	r := newRig(t)
	r.quietly = true
	r.form(2)
	r.run(3 * time.Second)
	slow, joining := r.add(3, false), r.node(3)
	state := func() cmap.State { n, _ := r.primary().machine.Map().Node(slow.id); return n.State }
	r.step(slow, Stands{Opening: true})
	joining.State = cmap.Out
	r.propose(control.NodeJoin{Node: joining})
	if r.run(30 * time.Second); state() != cmap.Out {
		t.Errorf("the opening target is %s, want out", state())
	}
	r.step(slow, Stands{})
	r.until("the node is alive", func() bool { return state() == cmap.Alive })
}

func TestWithdrawnTargetIsDown(t *testing.T) {
	r := newRig(t)
	r.quietly = true
	r.form(3)
	r.run(10 * time.Second)
	full := r.primary()
	state := func() cmap.State { n, _ := full.machine.Map().Node(full.id); return n.State }
	r.step(full, Stands{Withdrawn: true})
	r.run(20 * time.Second)
	if state() != cmap.Down || r.primary() == full {
		t.Errorf("it is %s, and primary: %t; want it down, and another primary", state(), r.primary() == full)
	}
	r.step(full, Stands{})
	r.until("the node is alive", func() bool { return state() == cmap.Alive })
}
