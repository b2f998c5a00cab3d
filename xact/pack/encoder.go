package pack

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

var encodeSet = rpc.Method[encodeOrder, rpc.None]{Path: "/job/encode"}

// An encoder that takes longer than encodeTimeout for a set, plus the time at slowestEncoder, is given up.
const (
	encodeTimeout  = 2 * time.Minute
	slowestEncoder = 4 << 20 // bytes per second
)

func tasksOf(v *control.View, id ais.NodeID) int64 {
	return v.ConfigOf(id.String()).Get(control.JobsTasks).Int()
}

// encoderFor chooses the node that computes the sets of a home: a worker that prefers it, else the home itself if it
// takes jobs, else any worker, else the runner.
func encoderFor(v *control.View, runner, home ais.NodeID) ais.NodeID {
	var preferring, others []ais.NodeID
	for _, n := range v.Map().Nodes() {
		switch {
		case !n.Roles.Has(ais.RoleWorker) || n.State != cmap.Alive || tasksOf(v, n.ID) == 0:
		case slices.Contains(v.ConfigOf(n.ID.String()).PreferredTargets(), home):
			preferring = append(preferring, n.ID)
		default:
			others = append(others, n.ID)
		}
	}
	switch {
	case len(preferring) > 0:
		return preferring[uint64(home)%uint64(len(preferring))]
	case tasksOf(v, home) > 0:
		return home
	case len(others) > 0:
		return others[uint64(home)%uint64(len(others))]
	}
	return runner
}

// turns gives each encoder at most jobs.tasks sets of a job at once.
type turns struct {
	env   *job.Env
	mu    sync.Mutex
	slots map[ais.NodeID]chan struct{}
}

func (t *turns) take(ctx context.Context, encoder ais.NodeID, do func() error) error {
	t.mu.Lock()
	if t.slots == nil {
		t.slots = map[ais.NodeID]chan struct{}{}
	}
	if t.slots[encoder] == nil {
		t.slots[encoder] = make(chan struct{}, max(1, tasksOf(t.env.State.View(), encoder)))
	}
	slots := t.slots[encoder]
	t.mu.Unlock()
	select {
	case slots <- struct{}{}:
		defer func() { <-slots }()
		return do()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// encodeOn has a node encode a planned set. Only an encoding on this node reports progress before its end.
func (c Coder) encodeOn(ctx context.Context, env *job.Env, t *job.Task, encoder, home ais.NodeID, set ais.SetID, size int64, progress func(bytes int64)) error {
	if encoder == env.Self {
		return c.encode(ctx, env, t, home, set, size, progress)
	}
	view := env.State.View()
	rate := int64(slowestEncoder)
	if limit := view.ConfigOf(encoder.String()).Get(control.JobsBandwidth).Size(); limit > 0 {
		rate = max(1, min(rate, limit/2/max(1, tasksOf(view, encoder))))
	}
	data, _, _ := set.Shape()
	ctx, cancel := context.WithTimeout(ctx, encodeTimeout+time.Duration(min(size*int64(data)/rate, 1<<30))*time.Second)
	defer cancel()
	return env.WhileUp(ctx, t, []ais.NodeID{encoder}, func(ctx context.Context) error {
		pass := t.Pass()
		_, err := encodeSet.Call(ctx, env.Peers, encoder, encodeOrder{Job: pass.Job, Token: pass.Token, Home: uint64(home), Set: uint64(set), Size: size})
		return err
	})
}

// encode computes a set on this node, within its limits. t is nil if another node runs the job.
func (c Coder) encode(ctx context.Context, env *job.Env, t *job.Task, home ais.NodeID, set ais.SetID, size int64, progress func(bytes int64)) error {
	return env.Compute(ctx, t, func() error {
		return c.Sets.Encode(ctx, set, home, size, func(bytes int64) {
			progress(bytes)
			_ = env.Transfer(ctx, t, bytes) // it fails only when ctx has ended, which Encode notices
		})
	})
}
