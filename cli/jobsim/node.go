package jobsim

import (
	"context"
	"fmt"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

// node does jobs and holds data. It hears of the register late.
type node struct {
	w      *world
	id     ais.NodeID
	epoch  ais.Epoch
	late   time.Duration
	view   *control.View
	guard  *xact.Guard
	tasks  []*task
	beaten time.Duration // its last beat

	places  int // for leased jobs
	volumes int // that it has to vacuum

	since  time.Duration    // it fell or hung
	fell   bool             // it fell, and has not begun again
	back   time.Duration    // until then
	leased ais.ControlIndex // it may act once it has applied this
}

// task is a job that a node does.
type task struct {
	pass   job.Pass
	job    *control.Xaction
	fenced map[ais.NodeID]bool
	at     int  // items that are done
	end    int  // of those that were sent
	batch  int  // which they are
	due    int  // answers that are still to come
	bad    bool // one of them was none
	stage  xact.Stage
	why    string

	total   int           // items, or steps of a vacuum
	stalled time.Duration // since when its work does nothing; 0: it works
}

func newNode(w *world, id ais.NodeID) *node {
	n := &node{w: w, id: id, epoch: 1, late: time.Duration(w.rng.IntN(5)) * tick, view: w.state.View(), places: 2}
	n.guard = xact.NewGuard(behind{n})
	return n
}

// behind is the state as a node has it. Nobody waits in a run: who would have to asks again.
type behind struct{ *node }

func (b behind) View() *control.View { return b.view }

func (b behind) Watch(context.Context, ais.ControlIndex) (*control.View, error) {
	return nil, ais.Errorf(ais.Unavailable, "node %d has not received it yet", b.id)
}

func (n *node) away(now time.Duration) bool { return now < n.back }

// serves reports whether a node has a lease: one that was away long enough to lose it needs to know that it is back.
func (n *node) serves() bool { return !n.away(n.w.now) && n.view.Index() >= n.leased }

func (n *node) step() {
	if n.away(n.w.now) {
		return
	}
	if n.fell {
		n.restart()
	}
	if v := n.w.heardBy(n.late); v.Index() > n.view.Index() {
		n.view = v
		n.guard.Changed(v)
	}
	n.follow()
	for _, t := range n.tasks {
		n.do(t)
	}
	if n.w.now-n.beaten >= xact.BeatEvery {
		n.beat()
	}
}

// follow takes what the register gives to this node, and drops what it does not.
func (n *node) follow() {
	var mine []*task
	for _, x := range n.view.Xactions() {
		part := xact.InParts(x) && int(n.id) <= n.w.targets
		if x.Node != n.id && !part || x.State.Finished() {
			continue
		}
		p := job.Pass{Job: x.ID, Token: x.Token}
		var t *task
		for _, old := range n.tasks {
			if old.pass == p {
				t = old
			}
		}
		if t == nil {
			t = &task{pass: p, job: x, fenced: map[ais.NodeID]bool{}, stage: xact.Working, total: items}
			if _, _ = fmt.Sscan(xact.CheckpointOf(x).At, &t.at); part { // none is 0
				t.total = n.volumes * volumeSteps
			}
		}
		mine = append(mine, t)
	}
	n.tasks = mine
}

// do goes on with a job: first every owner must know its token, then it goes from checkpoint to checkpoint.
func (n *node) do(t *task) {
	if t.stage != xact.Working {
		return
	}
	if t.job.Kind == xact.Vacuum {
		n.vacuum(t)
		return
	}
	if t.stalled != 0 {
		return // until the scheduler takes the job away
	}
	for _, owner := range n.view.Map().Targets() {
		o := n.w.nodes[owner.ID-1]
		if t.fenced[o.id] || owner.Still() {
			continue
		}
		if o.away(n.w.now) || o.view.Index() < ais.ControlIndex(t.pass.Token) {
			return // it does not answer yet
		}
		if err := o.guard.Fence(n.w.ctx, t.pass); err != nil {
			return
		}
		t.fenced[o.id] = true
	}
	if h := n.w.jobs[t.pass.Job]; h != nil && h.full {
		h.full = false
		t.stage, t.why = xact.Broken, "no room"
		n.beat()
		return
	}
	if t.due > 0 {
		return
	}
	if !t.bad {
		t.at = max(t.at, t.end)
	}
	if t.at >= items {
		t.stage = xact.Done
		n.beat()
		return
	}
	t.end, t.bad = min(t.at+step, items), false
	t.batch++
	for i := t.at; i < t.end; i++ {
		w := n.w
		w.post = append(w.post, &message{sent: w.now, arrives: w.now + time.Duration(w.rng.IntN(4))*tick, to: w.home(n.view.Map(), i), pass: t.pass, item: i, from: t, batch: t.batch})
		t.due++
	}
}

func (n *node) beat() {
	n.beaten = n.w.now
	if n.w.scheduler == nil {
		return
	}
	b := &xact.Beat{Node: n.id, Epoch: n.epoch, Kinds: []string{xact.DeletePrefix, xact.EC, xact.Vacuum}, Limits: xact.Limits{Tasks: n.places, Memory: 1 << 30}}
	for _, t := range n.tasks {
		r := xact.Report{ID: t.pass.Job, Token: t.pass.Token, Stage: t.stage, At: fmt.Sprint(t.at), Error: t.why,
			Progress: control.Progress{Objects: int64(t.at), ObjectsTotal: int64(t.total)}}
		b.Jobs = append(b.Jobs, r)
	}
	if n.volumes > 0 {
		b.Candidates = []xact.Candidate{{Kind: xact.Vacuum, Scope: control.XactionScope{Target: n.id}, Reason: "dead",
			Parameters: map[string]string{job.ParameterAutomatic: "true"}}}
	}
	n.w.scheduler.Beat(n.w.instant(), b)
}
