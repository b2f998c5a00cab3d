package runner

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

// Work does a job, and returns when all of it is done, or why that cannot be. It goes on where Task.At says, and ends with
// its context.
type Work func(ctx context.Context, t *Task) error

// State is the control state; a control.Proposer with Changed is one.
type State interface {
	View() *control.View
	Changed() <-chan struct{}
}

// Config is what a Runner is made of.
type Config struct {
	Node   ais.NodeID
	State  State
	Works  map[string]Work // by kind
	Places func() int      // jobs that it does at a time
	// Describe fills in what this node is and has: all but its kinds, jobs and speeds.
	Describe func(*xact.Beat)
	// Tell brings a beat to the primary.
	Tell func(context.Context, *xact.Beat) error
	// Fence returns when no older runner of a job can change anything any more.
	Fence func(context.Context, job.Pass) error
	Log   *slog.Logger

	// Detect returns the work of a kind that this target finds on its disks. It is nil on any other node.
	Detect func(*job.Kind) []xact.Candidate
	// Paced has the kinds for which Detect leaves out failed work; see job.Kind.Paced.
	Paced map[string]bool
	// Cursors keeps the parts of partitioned jobs across restarts. If it is nil they start over.
	Cursors Cursors
}

// Works returns the work functions of the kinds that a node can do. Only a target does those that work on its disks.
func Works(kinds []job.Kind, env *job.Env, target bool) map[string]Work {
	works := map[string]Work{}
	for _, k := range kinds {
		if k.Work != nil && (target || !k.Scope.Local()) {
			works[k.Name] = func(ctx context.Context, t *Task) error { return k.Work(ctx, env, t.Task) }
		}
	}
	return works
}

// Runner does the jobs that the register gives to this node.
type Runner struct {
	config Config
	kinds  []string
	lanes  map[string]*lane // by kind
	ended  chan struct{}    // a job has: there is a place for the next
	due    chan struct{}    // a job has begun or ended: the primary is told at once

	mu     sync.Mutex
	tasks  []run // of leased jobs, in the order in which they were given
	parts  []*part
	speeds map[string]xact.Speed
}

// New makes a Runner. It starts nothing.
func New(c Config) *Runner {
	r := &Runner{config: c, ended: make(chan struct{}, 1), due: make(chan struct{}, 1), speeds: map[string]xact.Speed{}}
	r.lanes = map[string]*lane{}
	for kind := range c.Works {
		r.lanes[kind] = &lane{turn: make(chan struct{}, 1)}
		r.kinds = append(r.kinds, kind)
	}
	slices.Sort(r.kinds)
	return r
}

// Run does jobs until ctx ends, and returns when all have ended. They are given to others then.
func (r *Runner) Run(ctx context.Context) error {
	var all sync.WaitGroup
	defer all.Wait()
	all.Go(func() { r.tell(ctx) })
	r.prune()
	for {
		changed, view := r.config.State.Changed(), r.config.State.View()
		r.follow(ctx, view, &all)
		r.followParts(ctx, view, &all)
		select {
		case <-changed:
		case <-r.ended:
		case <-ctx.Done():
			return nil
		}
	}
}

// follow begins what the register gives to this node, as far as there are places, and ends what it does not.
func (r *Runner) follow(ctx context.Context, v *control.View, all *sync.WaitGroup) {
	mine := map[job.Pass]bool{}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, x := range v.Xactions() {
		p := job.Pass{Job: x.ID, Token: x.Token}
		work := r.config.Works[x.Kind]
		if x.Node != r.config.Node || x.State.Finished() || work == nil {
			continue
		}
		mine[p] = true
		if !slices.ContainsFunc(r.tasks, func(t run) bool { return t.Pass() == p }) {
			r.tasks = append(r.tasks, newRun(x))
		}
	}
	running := map[xact.Queue]int{}
	r.tasks = slices.DeleteFunc(r.tasks, func(t run) bool {
		if !mine[t.Pass()] {
			t.Cancel() // a work that still ends does so under a token that nobody takes
			return true
		}
		if takesPlace(t.Job) && t.Report().Stage == xact.Working {
			running[xact.QueueOf(v, t.Job)]++
		}
		return false
	})
	places := r.config.Places()
	for _, t := range r.tasks {
		counts, queue := takesPlace(t.Job), xact.QueueOf(v, t.Job)
		if t.Report().Stage == xact.Waiting && (!counts || running[queue] < places) {
			if counts {
				running[queue]++
			}
			under := t.Start(ctx)
			all.Go(func() { r.do(under, t) })
			flow.Wake(r.due)
		}
	}
}

// takesPlace reports whether a job counts against jobs.tasks. One that is urgent, or that no other node can do, does not.
func takesPlace(x *control.Xaction) bool {
	k, ok := xact.Lookup(x.Kind)
	return x.Scope.Target == 0 && (!ok || !k.Urgent)
}

// followParts starts this node's parts of partitioned jobs, and stops those of jobs that have ended.
func (r *Runner) followParts(ctx context.Context, v *control.View, all *sync.WaitGroup) {
	self, known := v.Map().Node(r.config.Node)
	mine := map[string]bool{}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, x := range v.Xactions() {
		if x.State != control.XactionRunning || !known || !xact.InParts(x) || !xact.TakesPart(x, self) || r.config.Works[x.Kind] == nil {
			continue
		}
		if mine[x.ID] = true; slices.ContainsFunc(r.parts, func(p *part) bool { return p.job.ID == x.ID }) {
			continue
		}
		k, _ := xact.Lookup(x.Kind)
		under, stop := context.WithCancel(ctx)
		p := newPart(r, k, x)
		p.stop, r.parts = stop, append(r.parts, p)
		all.Go(func() {
			p.serve(under)
			r.prune()
		})
	}
	r.parts = slices.DeleteFunc(r.parts, func(p *part) bool {
		if !mine[p.job.ID] {
			p.stop()
		}
		return !mine[p.job.ID]
	})
}

// running reports whether a job has not ended.
func (r *Runner) running(id string) bool {
	x, ok := r.config.State.View().Xaction(id)
	return ok && !x.State.Finished()
}

// prune removes the cursors of jobs that have ended.
func (r *Runner) prune() {
	if r.config.Cursors == nil {
		return
	}
	if err := r.config.Cursors.Prune(r.running); err != nil {
		r.config.Log.Debug("cannot remove job cursors", "err", err)
	}
}

// detect returns the candidates of a kind, unless the kind rests on this node after a failure.
func (r *Runner) detect(k *job.Kind) []xact.Candidate {
	if r.config.Detect == nil || r.lanes[k.Name].rest.Lasts() {
		return nil
	}
	return r.config.Detect(k)
}

// do does one leased job.
func (r *Runner) do(ctx context.Context, t run) {
	began := time.Now()
	var err error
	if t.Job.Scope.Target == 0 { // otherwise nobody but this node has ever done it
		err = r.config.Fence(ctx, t.Pass())
	}
	if err == nil {
		err = r.config.Works[t.Job.Kind](ctx, t.task())
	}
	if ctx.Err() != nil {
		return // it was stopped, or has another runner: what it says counts no more
	}
	t.End(err)
	objects, bytes, steps := t.Sum()
	r.account(t.Job, began, t.Report().Error, objects, bytes, steps)
	flow.Wake(r.ended)
	flow.Wake(r.due)
}

// account adds a job, or a pass of a part, that has ended here to the speeds.
func (r *Runner) account(x *control.Xaction, began time.Time, failure string, objects, bytes, steps int64) {
	r.mu.Lock()
	s := r.speeds[x.Kind]
	s.Ended++
	if failure != "" {
		s.Failed++
	}
	s.Objects, s.Bytes, s.Steps, s.Seconds = s.Objects+objects, s.Bytes+bytes, s.Steps+steps, s.Seconds+time.Since(began).Seconds()
	r.speeds[x.Kind] = s
	r.mu.Unlock()
	r.config.Log.Info("job ended on this node", "job", x.ID, "kind", x.Kind, "objects", objects, "bytes", bytes, "took", time.Since(began).Round(time.Millisecond), "err", failure)
}

// Beat is what this node has to say as a runner.
func (r *Runner) Beat() *xact.Beat {
	b := &xact.Beat{Node: r.config.Node, Kinds: r.kinds, Speeds: r.Speeds(), Jobs: r.Reports()}
	for _, name := range r.kinds {
		if k, ok := xact.Lookup(name); ok {
			b.Candidates = append(b.Candidates, r.detect(k)...)
		}
	}
	r.config.Describe(b)
	return b
}

// Speeds is what this node has done of each kind.
func (r *Runner) Speeds() map[string]xact.Speed {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.speeds)
}

// Reports is how the jobs fare that this node has.
func (r *Runner) Reports() (all []xact.Report) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, t := range r.tasks {
		all = append(all, t.Report())
	}
	for _, p := range r.parts {
		all = append(all, p.report())
	}
	return all
}

// Announce has the next beat sent at once.
func (r *Runner) Announce() { flow.Wake(r.due) }

// tell brings beats to the primary, whoever that is.
func (r *Runner) tell(ctx context.Context) {
	tick := time.NewTicker(xact.BeatEvery)
	defer tick.Stop()
	for {
		under, cancel := context.WithTimeout(ctx, xact.BeatEvery)
		if err := r.config.Tell(under, r.Beat()); err != nil && ctx.Err() == nil {
			r.config.Log.Debug("the primary has received no heartbeat from this runner", "err", err)
		}
		cancel()
		select {
		case <-tick.C:
		case <-r.due:
		case <-ctx.Done():
			return
		}
	}
}
