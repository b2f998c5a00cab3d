package runner

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/copybucket"
	"github.com/ais/ais/xact/deleteprefix"
	"github.com/ais/ais/xact/expire"
	"github.com/ais/ais/xact/job"
)

// Objects is the objects of all targets; *clusterstore.Store is one.
type Objects interface {
	List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
	ListUploads(ctx context.Context, r *ais.UploadListRequest) (*ais.UploadPage, error)
	Open(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (ais.ObjectReader, error)
	DeleteFor(ctx context.Context, p xact.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome
	CopyFor(ctx context.Context, p xact.Pass, c *ais.CopyRequest, moved func(objects, bytes int64)) []ais.CopyOutcome
	AbortFor(ctx context.Context, p xact.Pass, b *ais.Bucket, name string, id ais.WriteID) error
}

// JobObjects makes Objects a job.Objects.
type JobObjects struct{ Objects }

// DeleteFor implements job.Objects.
func (o JobObjects) DeleteFor(ctx context.Context, p job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	return o.Objects.DeleteFor(ctx, xact.Pass(p), requests)
}

// CopyFor implements job.Objects.
func (o JobObjects) CopyFor(ctx context.Context, p job.Pass, c *ais.CopyRequest, moved func(objects, bytes int64)) []ais.CopyOutcome {
	return o.Objects.CopyFor(ctx, xact.Pass(p), c, moved)
}

// AbortFor implements job.Objects.
func (o JobObjects) AbortFor(ctx context.Context, p job.Pass, b *ais.Bucket, name string, id ais.WriteID) error {
	return o.Objects.AbortFor(ctx, xact.Pass(p), b, name, id)
}

// Names does the jobs that go through the names of a bucket.
//
// Deprecated: call the Work of the kind with a job.Env.
type Names struct {
	Objects Objects
	State   State
}

// DeletePrefix deletes the current versions of all objects below a prefix.
func (n Names) DeletePrefix(ctx context.Context, t *Task) error {
	return deleteprefix.Kind.Work(ctx, n.env(), t.Task)
}

// CopyBucket copies the current versions of all objects, or of those below a prefix, to another bucket.
func (n Names) CopyBucket(ctx context.Context, t *Task) error {
	return copybucket.Kind.Work(ctx, n.env(), t.Task)
}

// Expire deletes what is due by the lifecycle rules of a bucket. It removes a null delete marker only at the key's home,
// because no other node can tell that no write has replaced it. Unlike the job of a cluster, it also deletes a noncurrent
// version that has become current since it was listed.
func (n Names) Expire(ctx context.Context, t *Task) error {
	return expire.Kind.Work(ctx, n.env(), t.Task)
}

func (n Names) env() *job.Env { return &job.Env{Objects: JobObjects{n.Objects}, State: n.State} }

// ForKinds returns the work functions of all kinds, which read the deprecated fields of env.
//
// Deprecated: use Works with xact.Bind.
func ForKinds(env *job.Env, target bool) map[string]Work { return Works(xact.All(), env, target) }
