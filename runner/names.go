package runner

import (
	"context"

	"github.com/ais/ais/xact/copybucket"
	"github.com/ais/ais/xact/deleteprefix"
	"github.com/ais/ais/xact/expire"
	"github.com/ais/ais/xact/job"
)

// Task is a job that this node has, as its Work sees it.
type Task = job.Task

// Objects is the objects of all targets; *everywhere.Store is one.
type Objects = job.Objects

// Names does the jobs that go through the names of a bucket.
//
// Deprecated: call the Work of the kind with a job.Env.
type Names struct {
	Objects Objects
	State   State
}

// DeletePrefix deletes the current versions of all objects below a prefix.
func (n Names) DeletePrefix(ctx context.Context, t *Task) error {
	return deleteprefix.Kind.Work(ctx, n.env(), t)
}

// CopyBucket copies the current versions of all objects, or of those below a prefix, to another bucket.
func (n Names) CopyBucket(ctx context.Context, t *Task) error {
	return copybucket.Kind.Work(ctx, n.env(), t)
}

// Expire deletes what is due by the lifecycle rules of a bucket.
func (n Names) Expire(ctx context.Context, t *Task) error { return expire.Kind.Work(ctx, n.env(), t) }

func (n Names) env() *job.Env { return &job.Env{Objects: n.Objects, State: n.State} }
