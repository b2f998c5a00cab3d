package jobsim

import (
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
)

// acted notes that something was done for a job. At most one runner has any effect: once one with a newer token has acted,
// none with an older one does.
func (w *world) acted(m *message) error {
	h := w.jobs[m.pass.Job]
	if m.pass.Token < h.newest {
		return ais.Errorf(ais.Internal, "job %s: item %d was done under token %d, after other work under token %d", m.pass.Job, m.item, m.pass.Token, h.newest)
	}
	h.newest = m.pass.Token
	h.done[m.item] = m.pass.Token
	return nil
}

// follow tells what has become of jobs, holds the register to its rules, and has faults come.
func (w *world) follow() error {
	for _, x := range w.state.View().Xactions() {
		h := w.jobs[x.ID]
		if h == nil {
			h = &history{done: map[int]uint64{}}
			for _, f := range w.faults {
				if w.rng.Float64() >= f.Probability {
					continue
				}
				if f.At < 0 {
					f.At = w.rng.Float64()
				}
				h.due = append(h.due, f)
			}
			slices.SortStableFunc(h.due, func(a, b Fault) int { return int(1000 * (a.At - b.At)) })
			w.jobs[x.ID] = h
		}
		if err := w.tell(x, h); err != nil {
			return err
		}
	}
	for _, n := range w.nodes {
		for _, t := range n.tasks {
			w.strike(n, t)
		}
	}
	return nil
}

// tell says what is new of a job. What is done for good never becomes less.
func (w *world) tell(x *control.Xaction, h *history) error {
	c := xact.CheckpointOf(x)
	var before, now int
	_, _ = fmt.Sscan(h.at, &before) // none is 0
	_, _ = fmt.Sscan(c.At, &now)
	if now < before {
		return ais.Errorf(ais.Internal, "job %s goes back from %d to %d", x.ID, before, now)
	}
	h.at = c.At
	if x.State == h.state && x.Node == h.node {
		return nil
	}
	h.state, h.node = x.State, x.Node
	switch {
	case x.State == control.XactionAssigned:
		w.say("%s %s: node %d, token %d, from %d%%", x.Kind, x.ID, x.Node, x.Token, 100*now/items)
	case x.State == control.XactionRunning && xact.InParts(x):
		w.say("%s %s: every target starts its part", x.Kind, x.ID)
	case x.State == control.XactionPending && c.Why != "":
		w.say("%s %s: pending: %s", x.Kind, x.ID, c.Why)
	case x.State == control.XactionDuplicate:
		w.say("%s %s: is a duplicate of %s", x.Kind, x.ID, xact.DuplicateOf(x))
	case x.State.Finished():
		w.say("%s %s: %s %s", x.Kind, x.ID, x.State, x.Error)
	}
	if x.Kind == xact.Vacuum && x.State == control.XactionCompleted {
		return w.vacuumed(x)
	}
	return nil
}

// strike has the faults come that a job is far enough for.
func (w *world) strike(n *node, t *task) {
	h := w.jobs[t.pass.Job]
	total := t.total
	if len(h.due) == 0 || total == 0 || n.away(w.now) || t.stage != xact.Working || float64(t.at) < h.due[0].At*float64(total) {
		return
	}
	f := h.due[0]
	h.due = h.due[1:]
	switch f.Kind {
	case "primary":
		w.lose(w.state.View())
	case "fail":
		h.full = true
	case "stall":
		t.stalled = w.now
		w.say("the work of node %d stalls, with %s at %d%%", n.id, t.pass.Job, 100*t.at/total)
	case "hang":
		n.since, n.back = w.now, w.now+f.For
		w.say("node %d hangs, with %s at %d%%", n.id, t.pass.Job, 100*t.at/total)
	case "lose":
		n.since, n.back, n.fell = w.now, w.now+f.For, true
		w.say("node %d fails, with %s at %d%%", n.id, t.pass.Job, 100*t.at/total)
	}
}

// audit holds the end to that of a run without faults: of what clients asked for, one was done, and all of it; the others name it.
func (w *world) audit() error {
	completed := 0
	for _, id := range w.asked {
		x, ok := w.state.View().Xaction(id)
		if !ok {
			return ais.Errorf(ais.Internal, "job %s is missing from the job table", id)
		}
		switch h := w.jobs[id]; {
		case x.State == control.XactionDuplicate && xact.DuplicateOf(x) == w.asked[0] && len(h.done) == 0:
		case x.State == control.XactionCompleted && len(h.done) == items:
			completed++
		default:
			return ais.Errorf(ais.Internal, "job %s is %s with %d of %d items done: %s", id, x.State, len(h.done), items, x.Error)
		}
	}
	if completed != min(len(w.asked), 1) {
		return ais.Errorf(ais.Internal, "%d of the same %d jobs were done", completed, len(w.asked))
	}
	return nil
}
