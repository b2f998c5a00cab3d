package cached

import (
	"context"
	"strconv"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

// Prefetch is the name of the kind that fills a bucket.
const Prefetch = "prefetch"

// ParameterLatest has a prefetch compare existing copies with the backend. Its value is "true".
const ParameterLatest = "latest"

const (
	fetchesAtOnce = 16
	batchKeys     = 256 // between two checkpoints
)

// NewPrefetch returns the kind. Its checkpoint is a key of the listing, or a number of names.
func NewPrefetch(n Needs) job.Kind {
	return job.Kind{
		Name: Prefetch, Says: "Copy objects from the backend into a cached bucket",
		Way: job.Leased, Scope: job.OfBucket, Startable: true,
		Parameters: selecting(job.Parameter{Name: ParameterLatest, Says: "first compare the copies with the backend, and drop those of changed and deleted objects", Flag: true}),
		Tries:      10, Step: time.Minute, Batch: 4, Memory: 8 << 20, Kept: 200,
		Check: check, Work: n.prefetch,
	}
}

type prefetch struct {
	Needs
	env  *job.Env
	task *job.Task
	keys selection
}

func (n Needs) prefetch(ctx context.Context, env *job.Env, t *job.Task) error {
	keys, err := selectionOf(t.Job)
	if err != nil {
		return err
	}
	p := prefetch{n, env, t, keys}
	return env.WhileUp(ctx, t, nil, func(ctx context.Context) error { // one object can take longer than a step
		if keys.count() == 0 {
			return p.listed(ctx)
		}
		return p.named(ctx)
	})
}

func (p prefetch) named(ctx context.Context) error {
	p.task.Expect(p.keys.count(), 0)
	next, _ := strconv.ParseInt(p.task.At, 10, 64) // 0 without a checkpoint
	for next < p.keys.count() {
		var names []string
		for ; next < p.keys.count() && len(names) < batchKeys; next++ {
			names = append(names, p.keys.at(next))
		}
		if err := p.fetchAll(ctx, names, true); err != nil {
			return err
		}
		p.task.Reached(strconv.FormatInt(next, 10))
	}
	return nil
}

func (p prefetch) latest() bool { return p.task.Job.Parameters[ParameterLatest] != "" }

func (p prefetch) listed(ctx context.Context) error {
	if p.latest() && p.task.At == "" {
		err := p.eachPage(ctx, ais.ListRequest{CopiesOnly: true, Partial: true}, func(names []string, _ string) error {
			return p.refreshAll(ctx, names)
		})
		if err != nil {
			return err
		}
	}
	return p.eachPage(ctx, ais.ListRequest{After: p.task.At}, func(names []string, last string) error {
		if err := p.fetchAll(ctx, names, false); err != nil {
			return err
		}
		p.task.Reached(last)
		return nil
	})
}

// eachPage lists the job's prefix. visit also gets the last key that has been listed.
func (p prefetch) eachPage(ctx context.Context, list ais.ListRequest, visit func(names []string, last string) error) error {
	list.Prefix = p.keys.prefix
	list.Limit = batchKeys
	for {
		var page *ais.ListPage
		err := p.persist(ctx, func(b *ais.Bucket) (err error) {
			list.Bucket = b
			page, err = p.env.Objects.List(ctx, &list)
			return err
		})
		if err != nil {
			return err
		}
		names := make([]string, len(page.Entries))
		for i, e := range page.Entries {
			names[i] = e.Name
			list.After = e.Name
		}
		if err := visit(names, list.After); err != nil || !page.Truncated {
			return err
		}
		list.After = page.Next
	}
}

// refreshAll skips the keys that fail by themselves.
func (p prefetch) refreshAll(ctx context.Context, names []string) error {
	return flow.Each(ctx, fetchesAtOnce, names, func(ctx context.Context, key string) error {
		err := p.persist(ctx, func(b *ais.Bucket) error { return p.Cache.Refresh(ctx, b, key) })
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case err != nil && job.General(err):
			return err
		case err != nil:
			p.task.Leave(key, err)
		}
		return nil
	})
}

// fetchAll skips the keys that fail by themselves. A listed key may have been deleted since, but a named one must exist.
func (p prefetch) fetchAll(ctx context.Context, names []string, named bool) error {
	return flow.Each(ctx, fetchesAtOnce, names, func(ctx context.Context, key string) error {
		var bytes int64
		err := p.persist(ctx, func(b *ais.Bucket) (err error) {
			if named && p.latest() {
				err = p.Cache.Refresh(ctx, b, key)
			}
			if err == nil {
				bytes, err = p.Cache.Fetch(ctx, b, key)
			}
			return err
		})
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case err != nil && job.General(err):
			return err
		case err == nil, !named && ais.IsKind(err, ais.NotFound):
			p.task.Done(1, bytes)
		default:
			p.task.Leave(key, err)
		}
		return p.env.Transfer(ctx, p.task, bytes)
	})
}

// persist calls do with the bucket as it is now, and waits for as long as the remote or a home is away.
func (p prefetch) persist(ctx context.Context, do func(*ais.Bucket) error) error {
	for {
		b, err := p.env.Bucket(p.task.Job.Scope.Bucket)
		if err != nil {
			return err
		}
		if !b.Cached() {
			return notCached(b)
		}
		if err = do(b); !ais.IsKind(err, ais.Unavailable) {
			return err
		}
		if err := p.task.Wait(ctx, err); err != nil {
			return err
		}
	}
}
