package rollback

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/objectio"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = control.RollbackKind

// Needs is what the kind needs from its node.
type Needs struct {
	Store   Store
	Starter Starter
	// Time is the cluster time. Nil: the machine's.
	Time *clustertime.Clock
}

// Store has the keys of which this target is the home.
type Store interface {
	Opener
	Put(ctx context.Context, r *ais.PutRequest) (*ais.Object, error)
	Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error)
}

// New returns the kind. Service starts its jobs.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Return the objects of a bucket to a snapshot or a time",
		Way: job.Partitioned, Scope: job.OfBucket, BySlot: true,
		Tries: 10, Step: time.Minute, Batch: 4, Memory: 32 << 20, Kept: 100,
		Work: n.work,
	}
}

// part is one target's run of a job.
type part struct {
	Needs
	env  *job.Env
	task *job.Task
}

func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	p := &part{Needs: n, env: env, task: t}
	anyBucket := func(*ais.Bucket) bool { return true }
	return job.EachBucket(ctx, env, t, anyBucket, func(scan *job.Scan) error {
		b, err := p.bucket()
		if err != nil {
			return err
		}
		s, err := sorterOf(b, t.Job.Parameters)
		if err != nil {
			return err
		}
		return scan.Versions(ctx, t.Job.Parameters[job.ParameterPrefix], func(page []ais.ListEntry, last bool) (string, error) {
			differing, finished := s.page(page, last)
			if err := env.Under(ctx, t.Pass(), func(ctx context.Context) error { return p.change(ctx, differing) }); err != nil {
				return "", err
			}
			return finished, nil
		})
	})
}

// bucket returns the bucket as it is now, if this job may change it.
func (p *part) bucket() (*ais.Bucket, error) {
	b, err := p.env.Bucket(p.task.Job.Scope.Bucket)
	if err != nil {
		return nil, err
	}
	if first := p.env.State.View().Rollback(b.ID); first != nil && first.ID != p.task.Job.ID {
		return nil, job.Refuse(ais.Precondition, "job %s is already rolling back bucket %q", first.ID, b.Name)
	}
	return b, control.CheckRollback(b)
}

// change works on the keys of one page.
func (p *part) change(ctx context.Context, keys []keyHistory) error {
	b, err := p.bucket()
	if err != nil {
		return err
	}
	x := examiner{objects: p.Store, starter: p.Starter, started: p.task.Job.Parameters, bucket: b}
	x.write = func(ctx context.Context, h *keyHistory, source ais.ObjectReader) error {
		return p.write(ctx, b, h, source)
	}
	onlyRestores := p.task.InFirstPhase()
	if onlyRestores {
		keys = slices.DeleteFunc(keys, func(h keyHistory) bool { return !isObject(h.wanted) })
	}
	if !p.task.InSecondPhase() {
		// A crash loses the last counts of a run. Quotas exempt these bytes, so twice is better than never.
		x.found = func(size int64) { p.task.Done(0, size) }
	}
	changes, err := x.visitAll(ctx, keys, p.task)
	for _, c := range changes {
		if onlyRestores && errors.Is(c.Skipped, errOvertaken) {
			continue // a client's write does not hold up the deletes; the second phase reports it
		}
		if c.Skipped != nil {
			p.task.Leave(c.Key, c.Skipped)
		}
	}
	return err
}

// write adds a copy of source, or a delete marker, unless the key has changed since it was listed.
func (p *part) write(ctx context.Context, b *ais.Bucket, h *keyHistory, source ais.ObjectReader) (err error) {
	unchanged := ais.Condition{IfNewest: &ais.Newest{Version: h.newest.Version, ModifiedUnix: h.newest.ModifiedUnix}}
	var size int64
	if source == nil {
		_, err = p.Store.Delete(ctx, &ais.DeleteRequest{Bucket: b, Name: h.key, Condition: unchanged})
	} else {
		size = source.Object().Size
		err = p.putCopy(ctx, b, source, unchanged)
	}
	if ais.NounOf(err) == ais.NounNewest {
		return errOvertaken
	}
	if err == nil {
		p.task.Done(1, size)
	}
	return err
}

// putCopy adds a version that shares the stored bytes of source where it can. They are never decrypted.
func (p *part) putCopy(ctx context.Context, b *ais.Bucket, source ais.ObjectReader, c ais.Condition) error {
	o := source.Object()
	a := restored(o)
	lock, _ := b.ObjectLock()
	a.Retention = lock.Retention(p.Time.Latest())
	seal := func() (ais.Attributes, error) { return a, nil }
	body := objectio.NewReader(ctx, source, 0, o.Size)
	defer body.Close()
	body.Progress = func(int64) { p.task.Pulse() }
	r := &ais.PutRequest{Bucket: b, Name: o.Name, Size: o.Size, Body: body, Seal: seal, Condition: c, Origin: ais.OriginCopy, OverQuota: true}
	if source.Inline() == nil {
		r.Reuse = &ais.Reuse{Source: o, Seal: seal}
	}
	_, err := p.Store.Put(ctx, r)
	return err
}
