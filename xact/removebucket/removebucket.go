package removebucket

import (
	"cmp"
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = "remove-bucket"

const (
	// rounds is how often the bucket is emptied before the job gives up against writers.
	rounds = 3
	// abortsAtOnce is how many uploads are aborted together, so that they share disk syncs.
	abortsAtOnce = 16
)

// Needs is what the kind needs from its node.
type Needs struct {
	Removal Removal
	// Time is the cluster time. Nil: the machine's.
	Time *clustertime.Clock
	// Usage counts what some buckets hold. It gives the job its totals.
	Usage func(ctx context.Context, buckets []*ais.Bucket) ([]ais.BucketUsage, error)
}

// Removal deletes buckets on behalf of the identity that started a job.
type Removal interface {
	// AllowRemoval authorizes deleting a bucket with its contents, and these versions and uploads in particular.
	AllowRemoval(ctx context.Context, x *control.Xaction, b *ais.Bucket, versions []ais.ListEntry, uploads []ais.Upload) error
	// DeleteBucket deletes an empty bucket. The error is of kind Exists if it is not empty.
	DeleteBucket(ctx context.Context, name string) error
}

// Unrestricted is an optional method of a Removal. Without it, every key is authorized before the first is deleted.
type Unrestricted interface {
	// MayDeleteAll reports whether no key of a bucket can be denied to the identity that started a job.
	MayDeleteAll(ctx context.Context, x *control.Xaction, b *ais.Bucket) bool
}

// New returns the kind. It deletes a bucket with the permissions of the identity that started the job. It is not exclusive: other jobs on
// the bucket fail once it is gone.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Delete all versions and uploads of a bucket, and then the bucket",
		Way: job.Leased, Scope: job.OfBucket, Startable: true,
		Urgent: true, RemovesBucket: true,
		Tries: 10, Step: time.Minute, Batch: 1, Memory: 16 << 20, Kept: 100,
		Due: due, Watch: n.watch, Work: n.work, Routes: n.routes,
	}
}

// cursor is the checkpoint.
type cursor struct {
	Round    int   `json:"round,omitempty"`
	Deleting bool  `json:"deleting,omitempty"` // the first pass of the round is done
	Pages    int64 `json:"pages,omitempty"`    // deleted by the homes; the scheduler takes a change for progress
}

// removal is one run of the job.
type removal struct {
	Needs
	env  *job.Env
	task *job.Task
	keys homeKeys // only on a target that carries out an order
	at   cursor
	mu   sync.Mutex // guards at while the homes work
}

func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	r := &removal{Needs: n, env: env, task: t}
	if json.Unmarshal([]byte(t.At), &r.at) != nil {
		r.at = cursor{}
	}
	err := r.run(ctx)
	if _, gone := r.bucket(); gone != nil {
		return nil // whoever deleted it
	}
	return recorded(err)
}

func (r *removal) run(ctx context.Context) error {
	for {
		if err := r.emptyAtHomes(ctx); err != nil {
			return err
		}
		err := r.deleteBucket(ctx)
		changed := ais.IsKind(err, ais.Exists) || ais.IsKind(err, ais.Precondition) && ais.NounOf(err) == ais.NounBucket
		if !changed || r.at.Round+1 >= rounds {
			return err
		}
		r.at = cursor{Round: r.at.Round + 1}
		r.checkpoint()
	}
}

func (r *removal) beginDeleting() {
	r.at.Deleting = true
	r.checkpoint()
}

// bucket returns the bucket with its current name and policy.
func (r *removal) bucket() (*ais.Bucket, error) { return r.env.Bucket(r.task.Job.Scope.Bucket) }

// allow returns the bucket if the starter may still remove it, and these versions and uploads.
func (r *removal) allow(ctx context.Context, versions []ais.ListEntry, uploads []ais.Upload) (*ais.Bucket, error) {
	b, err := r.bucket()
	if err != nil || control.IsErased(b) {
		return b, err
	}
	return b, r.Removal.AllowRemoval(ctx, r.task.Job, b, versions, uploads)
}

func (r *removal) checkpoint() {
	text, _ := json.Marshal(r.at) // no field can fail
	r.task.Reached(string(text))
}

// visitor works on a page whose deletion is authorized.
type visitor[T any] func(ctx context.Context, b *ais.Bucket, page []T) error

func (r *removal) allUploads(ctx context.Context, uploads visitor[ais.Upload]) error {
	b, err := r.bucket()
	if err != nil {
		return err
	}
	list := ais.UploadListRequest{Bucket: b, Limit: ais.ListLimitMax}
	for {
		page, err := r.keys.ListUploads(ctx, &list)
		if err != nil {
			return err
		}
		if b, err = r.allow(ctx, nil, page.Uploads); err != nil {
			return err
		}
		r.task.Pulse()
		if err := uploads(ctx, b, page.Uploads); err != nil || !page.Truncated {
			return err
		}
		list.AfterName, list.AfterUpload = page.NextName, page.NextUpload
	}
}

// nextVersions visits the page after a position, and returns whether more follow, and where.
func (r *removal) nextVersions(ctx context.Context, after position, visit visitor[ais.ListEntry]) (next position, more bool, err error) {
	b, err := r.bucket()
	if err != nil {
		return next, false, err
	}
	list := &ais.ListRequest{Bucket: b, Versions: true, CopiesOnly: true, After: after.Key, Limit: ais.ListLimitMax}
	if after.Key != "" {
		list.AfterVersion = new(ais.VersionID(after.Version))
	}
	page, err := r.keys.List(ctx, list)
	if err != nil {
		return next, false, err
	}
	if b, err = r.allow(ctx, page.Entries, nil); err != nil {
		return next, false, err
	}
	if err := visit(ctx, b, page.Entries); err != nil || !page.Truncated {
		return next, false, err
	}
	return position{Key: page.Next, Version: page.NextVersion}, true, nil
}

// stopReplication keeps the deletes from reaching the remote copy.
func (r *removal) stopReplication(ctx context.Context, b *ais.Bucket) error {
	if b.ReplicatesTo() == "" {
		return nil
	}
	if _, err := r.env.UpdateBucket(ctx, b.WithReplication("")); err != nil {
		return ais.Errorf(ais.Unavailable, "turn off the replication of bucket %q: %w", b.Name, err)
	}
	return nil
}

func (r *removal) delete(ctx context.Context, b *ais.Bucket, page []ais.ListEntry) (failed error) {
	if err := r.stopReplication(ctx, b); err != nil {
		return err
	}
	requests := make([]*ais.DeleteRequest, len(page))
	for i := range page {
		requests[i] = &ais.DeleteRequest{Bucket: b, Name: page[i].Name, Version: &page[i].Version, CopyOnly: true}
	}
	for i, o := range r.env.Objects.DeleteFor(ctx, r.task.Pass(), requests) {
		if failed = cmp.Or(failed, o.Err); o.Err == nil {
			r.task.Done(1, page[i].Size)
		}
	}
	return failed
}

func (r *removal) abort(ctx context.Context, b *ais.Bucket, page []ais.Upload) error {
	for ; len(page) > 0; page = page[min(len(page), abortsAtOnce):] {
		errs := flow.Map(min(len(page), abortsAtOnce), abortsAtOnce, func(i int) error {
			err := r.env.Objects.AbortFor(ctx, r.task.Pass(), b, page[i].Name, page[i].ID)
			if err == nil {
				r.task.Done(1, 0)
			} else if ais.IsKind(err, ais.NotFound) {
				return nil
			}
			return err
		})
		if err := cmp.Or(errs...); err != nil {
			return err
		}
	}
	return nil
}

func (r *removal) deleteBucket(ctx context.Context) error {
	return r.env.Under(ctx, r.task.Pass(), func(ctx context.Context) error {
		b, err := r.allow(ctx, nil, nil)
		if err != nil {
			return err
		}
		return r.Removal.DeleteBucket(ctx, b.Name)
	})
}
