package rebuild

import (
	"context"
	"fmt"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = "rebuild"

// Priority is above that of all other work.
const Priority = 1000

// Needs is what the kind needs from its node.
type Needs struct{ Sets Sets }

// Sets repairs coded sets. progress gets the amounts since its last call.
type Sets interface {
	// Tend looks for lost and misplaced shards now.
	Tend(ctx context.Context) error
	// Lacking returns how many sets this target has to repair, and how many more shards the weakest may lose.
	Lacking() (sets, spare int)
	// Rebuild repairs those sets, the weakest first.
	Rebuild(ctx context.Context, progress func(sets, bytes int64)) error
}

// New returns the kind. It has each target repair the sets that it found incomplete. It needs no checkpoint: a repaired set is not found again.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Restore lost and damaged shards of coded sets, the most endangered sets first",
		Way: job.Partitioned, Scope: job.OfTarget, Startable: true,
		Parameters: []job.Parameter{{Name: job.ParameterTarget, Says: "the ID of one target; all targets by default"}},
		Tries:      10, Step: 2 * time.Minute, Batch: 1, Memory: 64 << 20, Kept: 100,
		Detect: n.detect, Work: n.work,
	}
}

func (n Needs) detect(env *job.Env, _ time.Time) []job.Candidate {
	sets, spare := n.Sets.Lacking()
	if sets == 0 {
		return nil
	}
	return []job.Candidate{{Kind: Name, Scope: control.XactionScope{Target: env.Self}, Priority: Priority - spare,
		Reason: fmt.Sprintf("%d coded sets lack shards; one of them may lose %d more", sets, spare)}}
}

func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	var search error
	if !job.Automatic(t.Job) {
		search = env.WhileUp(ctx, t, nil, n.Sets.Tend)
	}
	sets, _ := n.Sets.Lacking()
	t.ExpectMore(int64(sets), 0)
	if err := n.Sets.Rebuild(ctx, t.Done); err != nil {
		return err
	}
	return search
}
