package xact

import (
	"context"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

// State is the control state as an owner of data has it.
type State interface {
	View() *control.View
	Watch(ctx context.Context, after ais.ControlIndex) (*control.View, error)
}

// Guard is held by whoever owns data. It lets a runner act whose token is the newest of its job by the state that this
// node has applied, and no other.
//
// That is enough for at most one runner to have any effect, because a new runner calls Fence on every target that may
// serve before it acts. A target that did not answer has no lease, and gets one only when it has applied a change of the
// map that is younger than the token.
type Guard struct {
	state State

	mu     sync.Mutex
	acts   map[*act]struct{}
	newest *control.View // that Changed was told of; it may not be shown yet
}

// act is something that is being done for a job.
type act struct {
	pass  job.Pass
	stop  context.CancelCauseFunc
	ended chan struct{}
}

// NewGuard makes a guard by a state.
func NewGuard(s State) *Guard {
	return &Guard{state: s, acts: map[*act]struct{}{}, newest: s.View()}
}

// current is the newest state that is known here. The lock is held.
func (g *Guard) current() *control.View {
	if v := g.state.View(); v.Index() > g.newest.Index() {
		return v
	}
	return g.newest
}

// Enter asks whether something may be done for a job, and notes it until leave is called. Its context ends when the job
// gets another runner, or is over.
func (g *Guard) Enter(ctx context.Context, p job.Pass) (under context.Context, leave func(), err error) {
	if err := g.reach(ctx, p); err != nil {
		return nil, nil, err
	}
	a := &act{pass: p, ended: make(chan struct{})}
	g.mu.Lock()
	defer g.mu.Unlock()
	// The state is looked at under the lock: Fence finds this act, or this finds the state that Fence has waited for.
	if err := holds(g.current(), p); err != nil {
		return nil, nil, err
	}
	under, a.stop = context.WithCancelCause(ctx)
	g.acts[a] = struct{}{}
	return under, func() {
		a.stop(nil)
		g.mu.Lock()
		delete(g.acts, a)
		g.mu.Unlock()
		close(a.ended)
	}, nil
}

// Fence waits until this node knows the token, and nothing goes on here for the job under an older one.
func (g *Guard) Fence(ctx context.Context, p job.Pass) error {
	if err := g.reach(ctx, p); err != nil {
		return err
	}
	for _, a := range g.endOld() {
		if a.pass.Job != p.Job {
			continue
		}
		if !flow.Wait(ctx, a.ended) {
			return context.Cause(ctx)
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return holds(g.current(), p)
}

// Changed is told of each newer state before a lease under it counts: what is done for jobs that are over, or have another
// runner, ends.
func (g *Guard) Changed(v *control.View) {
	g.mu.Lock()
	g.newest = v
	g.mu.Unlock()
	g.endOld()
}

// endOld ends what may not go on, and gives it.
func (g *Guard) endOld() (old []*act) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.acts) == 0 {
		return nil
	}
	v := g.current()
	for a := range g.acts {
		if err := holds(v, a.pass); err != nil {
			a.stop(err)
			old = append(old, a)
		}
	}
	return old
}

// reach waits until the state is as new as a token, which is the index of the command that gave it.
func (g *Guard) reach(ctx context.Context, p job.Pass) error {
	if g.state.View().Index() >= ais.ControlIndex(p.Token) {
		return nil
	}
	_, err := g.state.Watch(ctx, ais.ControlIndex(p.Token)-1)
	return err
}

// holds says why a pass does not count.
func holds(v *control.View, p job.Pass) error {
	x, ok := v.Xaction(p.Job)
	switch {
	case !ok:
		return job.Refuse(ais.Precondition, "job %.100q has ended", p.Job)
	case x.State.Finished():
		return job.Refuse(ais.Precondition, "job %s is %s", x.ID, x.State)
	case InParts(x) && p.Token > x.Token: // every target acts, under a revision of the running job
	case x.Token != p.Token || x.Node == 0:
		return job.Refuse(ais.Precondition, "job %s has another runner", x.ID)
	}
	return nil
}
