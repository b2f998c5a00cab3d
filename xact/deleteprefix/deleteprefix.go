package deleteprefix

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = "delete-prefix"

// Kind deletes current versions, as a client would.
var Kind = job.Kind{
	Name: Name, Says: "Delete the objects of a bucket whose names begin with a prefix",
	Way: job.Leased, Scope: job.OfBucket, Startable: true,
	Parameters: []job.Parameter{{Name: job.ParameterPrefix, Says: "the key prefix; an empty one selects all", Required: true, Empty: true}},
	Exclusive:  true, Authorized: true, Window: 10 * time.Second,
	Tries: 10, Step: 30 * time.Second, Batch: 1, Memory: 16 << 20,
	Work: work,
}

func work(ctx context.Context, env *job.Env, t *job.Task) error {
	b, err := env.Bucket(t.Job.Scope.Bucket)
	if err != nil {
		return err
	}
	return job.Walk(ctx, env, t, b, nil, func(entries []ais.ListEntry) (results []error) {
		requests := make([]*ais.DeleteRequest, len(entries))
		for i := range entries {
			requests[i] = &ais.DeleteRequest{Bucket: b, Name: entries[i].Name}
		}
		for i, o := range env.Objects.DeleteFor(ctx, t.Pass(), requests) {
			if results = append(results, o.Err); o.Err == nil {
				t.Done(1, entries[i].Size)
			}
		}
		return results
	})
}
