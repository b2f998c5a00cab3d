package removebucket

import (
	"context"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

const watchEvery = 2 * time.Second

// watch runs on the primary until ctx ends.
func (n Needs) watch(ctx context.Context, env *job.Env) {
	for flow.Poll(ctx, watchEvery) {
		eraseExpired(ctx, env, n.Time.Earliest())
	}
}

// eraseExpired erases the removed buckets whose period of undo is over.
func eraseExpired(ctx context.Context, env *job.Env, now time.Time) {
	for _, b := range control.RemovedBuckets(env.State.View()) {
		if control.IsErased(b) || now.Before(control.RestorableUntil(b)) {
			continue
		}
		if err := env.Propose(ctx, control.BucketErase{ID: b.ID, Revision: b.Revision}); err != nil {
			env.Log.Debug("a removed bucket is not erased yet", "bucket", b.Name, "err", err)
			return
		}
	}
}

// due asks for a job for each erased bucket. No such bucket can come back, so the job needs no authorization.
func due(v *control.View, _ time.Time) (found []job.Candidate) {
	for _, b := range control.RemovedBuckets(v) {
		if control.IsErased(b) {
			found = append(found, job.Candidate{Kind: Name, Scope: control.XactionScope{Bucket: b.ID},
				Reason: "a removed bucket is no longer kept", Detected: control.RemovedAt(b).UnixMilli(),
				Parameters: map[string]string{job.ParameterBucketName: b.Name, job.ParameterAutomatic: "true"}})
		}
	}
	return found
}
