package rebuild

import (
	"context"
	"fmt"
	"time"

	"github.com/ais/ais/control"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = "rebuild"

// Priority is above that of all other work.
const Priority = 1000

// Kind has each target repair the sets that it found incomplete. It needs no checkpoint: a repaired set is not found again.
var Kind = job.Kind{
	Name: Name, Says: "Restore lost and damaged shards of coded sets, the most endangered sets first",
	Way: job.Partitioned, Scope: job.OfTarget, Startable: true,
	Parameters: []job.Parameter{{Name: job.ParameterTarget, Says: "the ID of one target; all targets by default"}},
	Tries:      10, Step: 2 * time.Minute, Batch: 1, Memory: 64 << 20, Kept: 100,
	Detect: detect, Work: work,
}

func detect(env *job.Env, _ time.Time) []job.Candidate {
	sets, spare := env.Sets.Lacking()
	if sets == 0 {
		return nil
	}
	return []job.Candidate{{Kind: Name, Scope: control.XactionScope{Target: env.Self}, Priority: Priority - spare,
		Reason: fmt.Sprintf("%d coded sets lack shards; one of them may lose %d more", sets, spare)}}
}

func work(ctx context.Context, env *job.Env, t *job.Task) error {
	var search error
	if !job.Automatic(t.Job) {
		search = env.WhileUp(ctx, t, nil, env.Sets.Tend)
	}
	sets, _ := env.Sets.Lacking()
	t.ExpectMore(int64(sets), 0)
	if err := env.Sets.Rebuild(ctx, t.Done); err != nil {
		return err
	}
	return search
}
