package control

import (
	"fmt"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// fleetOf is a state with some targets, and what applies commands to it.
func fleetOf(t *testing.T, ids ...ais.NodeID) *Memory {
	t.Helper()
	m := NewMemory(scripted(t, 1))
	for _, id := range ids {
		propose(t, m, NodeJoin{node(id, ais.RoleTarget, Level)})
	}
	return m
}

func propose(t *testing.T, m *Memory, c Command) {
	t.Helper()
	if _, _, err := m.Propose(t.Context(), c); err != nil {
		t.Fatalf("%s: %v", c.Kind(), err)
	}
}

// say has a target say what it has to, and gives how many commands that took.
func say(t *testing.T, m *Memory, part ResilverPart) (n int) {
	t.Helper()
	part.NewID = func() string { return fmt.Sprintf("made%d", m.View().Index()) }
	for ; n < 10; n++ {
		c := NextResilver(m.View(), &part, int64(1000+n))
		if c == nil {
			return n
		}
		propose(t, m, c)
		if u, ok := c.(XactionUpdate); ok && u.Progress != nil {
			part.Known = true
		}
	}
	t.Fatalf("target %s does not come to an end: %+v", part.Target, m.View().Xactions())
	return n
}

func TestResilverOfAllEndsWithTheLast(t *testing.T) {
	m := fleetOf(t, 1, 2, 3)
	propose(t, m, NodeState{Changes: []cmap.StateChange{{ID: 3, State: cmap.Down}}})
	propose(t, m, XactionCreate{Xaction: Xaction{ID: "asked", Kind: KindResilver, Created: 1}})
	say(t, m, ResilverPart{Target: 1, Done: true, Run: "1/1", Objects: 5, Bytes: 50})
	say(t, m, ResilverPart{Target: 2, Run: "2/1"})
	x, _ := m.View().Xaction("asked")
	if x.State != XactionRunning || len(m.View().Xactions()) != 1 {
		t.Fatalf("one of two is done: %+v, %d jobs; want it running, and no other", x, len(m.View().Xactions()))
	}
	say(t, m, ResilverPart{Target: 2, Done: true, Run: "2/1", Objects: 7, Bytes: 70})
	if x, _ = m.View().Xaction("asked"); x.State != XactionCompleted || x.Progress.Objects != 12 || x.Progress.Bytes != 120 {
		t.Errorf("all that live are done: got %+v, want completed with 12 objects", x)
	}
}

// TestARunIsAJobOnce: what mountpaths begin by themselves is in the register, once, and a stop holds until the next.
func TestARunIsAJobOnce(t *testing.T) {
	m := fleetOf(t, 1, 2)
	say(t, m, ResilverPart{Target: 1, Run: "1/1"})
	all := m.View().Xactions()
	if len(all) != 1 || all[0].State != XactionRunning || all[0].Scope.Target != 1 {
		t.Fatalf("a run began: got %+v, want one job of target 1 that runs", all)
	}
	if n := say(t, m, ResilverPart{Target: 2}); n != 0 {
		t.Errorf("another target, which did nothing, said %d things", n)
	}
	say(t, m, ResilverPart{Target: 1, Run: "1/1", Done: true, Objects: 3})
	if n := say(t, m, ResilverPart{Target: 1, Run: "1/1", Done: true, Objects: 3}); n != 0 || m.View().Xactions()[0].State != XactionCompleted {
		t.Errorf("it has ended: %d things more, job %+v", n, m.View().Xactions()[0])
	}
	say(t, m, ResilverPart{Target: 1, Run: "1/2"})
	x := m.View().Xactions()[1]
	propose(t, m, XactionUpdate{ID: x.ID, Revision: x.Revision, State: XactionAborted, Time: 5})
	if n := say(t, m, ResilverPart{Target: 1, Run: "1/2"}); n != 0 || !m.View().ResilverStopped(1) || m.View().ResilverStopped(2) {
		t.Errorf("stopped by command: %d things said, stopped %v; want nothing, and target 1 alone", n, m.View().ResilverStopped(1))
	}
	propose(t, m, XactionCreate{Xaction: Xaction{ID: "again", Kind: KindResilver, Created: 1}})
	if m.View().ResilverStopped(1) {
		t.Error("another was started, and target 1 still counts as stopped")
	}
}

func TestAResilverRecordsAThousandTargets(t *testing.T) {
	const targets = 1000
	m := fleetOf(t, 1, 2)
	v := *m.View()
	x := &Xaction{ID: "all", Kind: KindResilver, State: XactionRunning}
	x.Progress.Checkpoint = ais.NodeID(1).String() // the long form, which release 0.1.0 stored
	v.xactions = []*Xaction{x}
	if !x.Resilvered(1) || x.Resilvered(2) {
		t.Errorf("the checkpoint %q does not name only target 1", x.Progress.Checkpoint)
	}
	for id := ais.NodeID(2); id <= targets; id++ {
		u := NextResilver(&v, &ResilverPart{Target: id, Done: true}, 1).(XactionUpdate)
		if err := Check(u); err != nil {
			t.Fatalf("target %d: %v", id, err)
		}
		x.Progress = *u.Progress
	}
	if u := NextResilver(&v, &ResilverPart{Target: 1, Done: true}, 1).(XactionUpdate); u.State != XactionCompleted {
		t.Errorf("got %s after all targets, want completed", u.State)
	}
}
