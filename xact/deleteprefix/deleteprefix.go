package deleteprefix

import (
	"context"
	"errors"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/cutoff"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = "delete-prefix"

// Kind deletes the current versions that existed at its cutoff, as a client would.
var Kind = job.Kind{
	Name: Name, Says: "Delete the objects of a bucket whose names begin with a prefix",
	Way: job.Leased, Scope: job.OfBucket, Startable: true,
	Parameters: []job.Parameter{{Name: job.ParameterPrefix, Says: "the key prefix; an empty one selects all", Required: true, Empty: true}},
	Exclusive:  true, Authorized: true, Window: 10 * time.Second,
	Tries: 10, Step: 30 * time.Second, Batch: 1, Memory: 16 << 20,
	Work:        work,
	OnlyDeletes: func(*control.Xaction) bool { return true },
}

func work(ctx context.Context, env *job.Env, t *job.Task) error {
	b, err := env.Bucket(t.Job.Scope.Bucket)
	if err != nil {
		return err
	}
	return job.Walk(ctx, env, t, b, nil, func(entries []ais.ListEntry) (results []error) {
		keys := make([]string, len(entries))
		for i := range entries {
			keys[i] = entries[i].Name
		}
		results = cutoff.Of(t.Job).Delete(ctx, cutoff.StoreOf(ctx, env, t), b, keys)
		for i, err := range results {
			if err == nil {
				t.Done(1, entries[i].Size)
			} else if errors.Is(err, cutoff.ErrLater) {
				results[i] = nil
			}
		}
		return results
	})
}
