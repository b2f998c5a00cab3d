package convert

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
)

func needsOf(e *job.Env) Needs {
	return Needs{Coder: pack.Coder{Sets: e.Sets, Home: e.Recoder, Disks: e.Disks}, Recoder: e.Recoder}
}

// Kind takes its needs from the deprecated fields of job.Env.
//
// Deprecated: use New.
var Kind = job.FromEnv(func(e *job.Env) job.Kind { return New(needsOf(e)) })

// Apply converts a bucket until its data follows its policy.
//
// Deprecated: use Needs.Apply.
func Apply(ctx context.Context, env *job.Env, t *job.Task, bucket ais.BucketID) error {
	return needsOf(env).Apply(ctx, env, t, bucket)
}
