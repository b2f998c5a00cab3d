package replicate

import (
	"context"

	"github.com/ais/ais/xact/job"
)

func needsOf(e *job.Env) Needs {
	return Needs{Feed: e.Feed, Envelopes: e.ImportRules, Remote: e.Remote}
}

// Kind takes its needs from the deprecated fields of job.Env.
//
// Deprecated: use New.
var Kind = job.FromEnv(func(e *job.Env) job.Kind { return New(needsOf(e)) })

// Watch marks the replications that need a job as due, until ctx ends.
//
// Deprecated: use the Watch of the kind.
func Watch(ctx context.Context, env *job.Env) { needsOf(env).watchAll(ctx, env) }

// Pending counts the changes that wait.
//
// Deprecated: use Needs.PendingChanges.
func (s *Status) Pending(ctx context.Context, changes job.Feed) (count int, more bool, err error) {
	return Needs{Feed: changes}.PendingChanges(ctx, s)
}
