package job

import (
	"context"
	"math"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// countedPages is how many pages Walk counts before it starts. It counts the rest beside the work.
const countedPages = 100

// Batch works on the first of some objects, at least one, and returns one result for each of those.
type Batch func(entries []ais.ListEntry) []error

// Walk passes the current objects under the job's prefix to do, in key order, for a leased job. It sets the total and
// the checkpoints, retries transient failures, and records the objects that fail by themselves. Each key is authorized
// first: for a copy into to, or for a delete if to is nil.
func Walk(ctx context.Context, env *Env, t *Task, from, to *ais.Bucket, do Batch) error {
	return walk{env: env, access: env.Access, task: t, from: from, to: to, do: do}.run(ctx)
}

// WalkUnchecked is Walk for a job that authorizes each key itself.
func WalkUnchecked(ctx context.Context, env *Env, t *Task, from *ais.Bucket, do Batch) error {
	return walk{env: env, task: t, from: from, do: do}.run(ctx)
}

func (w walk) run(ctx context.Context) error {
	env, t := w.env, w.task
	list := ais.ListRequest{Bucket: w.from, Prefix: t.Job.Parameters[ParameterPrefix], After: t.At, Limit: ais.ListLimitMax}
	if !t.Expected() {
		done := t.report().Progress
		c := counter{objects: env.Objects, task: t, list: list, count: done.Objects, bytes: done.Bytes}
		if !c.advance(ctx, countedPages) {
			counting, stop := context.WithCancel(ctx)
			var rest sync.WaitGroup
			rest.Go(func() {
				for !c.advance(counting, math.MaxInt) && flow.Sleep(counting, retryAfter) == nil {
				}
			})
			defer rest.Wait()
			defer stop()
		}
	}
	return persist(ctx, func() error {
		for {
			page, err := env.Objects.List(ctx, &list)
			for err == nil && len(page.Entries) > 0 {
				done := 0
				err = env.Compute(ctx, t, func() (err error) {
					done, err = w.step(ctx, page.Entries)
					return err
				})
				if done > 0 {
					list.After = page.Entries[done-1].Name
					t.Reached(list.After)
				}
				page.Entries = page.Entries[done:]
			}
			if err != nil || !page.Truncated {
				return err
			}
			list.After = page.Next
		}
	})
}

type walk struct {
	env      *Env
	access   Access // nil allows everything
	task     *Task
	from, to *ais.Bucket
	do       Batch
}

// step works on the first entries and returns how many are done, and what prevents the next. Entries after a general
// failure are repeated later.
func (w walk) step(ctx context.Context, entries []ais.ListEntry) (int, error) {
	allowed, denial := w.authorize(ctx, entries)
	results := []error{denial}
	switch {
	case allowed > 0:
		results = w.do(entries[:allowed])
	case ais.IsKind(denial, ais.NotFound) && !General(denial):
		return 1, nil // deleted since it was listed
	}
	for i, err := range results {
		if err != nil && General(err) {
			return i, err
		}
		if err != nil {
			w.task.Leave(entries[i].Name, err)
		}
	}
	return len(results), nil
}

// authorize returns how many of the first entries are allowed, and why the next is not.
func (w walk) authorize(ctx context.Context, entries []ais.ListEntry) (int, error) {
	for i := 0; w.access != nil && i < len(entries); i++ {
		if err := w.access.AllowJob(ctx, w.task.Job, w.from, w.to, entries[i].Name); err != nil {
			return i, err
		}
	}
	return len(entries), nil
}

// counter finds the total of a job. It runs ahead of the work, and much faster.
type counter struct {
	objects      Objects
	task         *Task
	list         ais.ListRequest // of the next page
	count, bytes int64
}

// advance counts up to so many pages and reports whether there is nothing more to learn.
func (c *counter) advance(ctx context.Context, pages int) bool {
	for range pages {
		page, err := c.objects.List(ctx, &c.list)
		if err != nil {
			return !transient(err) // the work will meet the error too
		}
		c.count += int64(len(page.Entries))
		for i := range page.Entries {
			c.bytes += page.Entries[i].Size
		}
		if !page.Truncated {
			c.task.Expect(c.count, c.bytes)
			return true
		}
		c.list.After = page.Next
	}
	return false
}
