package copyobjects

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/cutoff"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = "copy-objects"

const (
	stepKeys     = 64 // between two checkpoints
	checksAtOnce = 16
)

// The passes of a job. Its checkpoint is the pass followed by the last key that is done.
const (
	passCopy  = "copy:"
	passPrune = "prune:"
)

// Needs is what the kind needs from its node.
type Needs struct{ Starter Starter }

// Starter acts as the identity that the parameters of a job record.
type Starter interface {
	List(ctx context.Context, started map[string]string, r *ais.ListRequest) (*ais.ListPage, error)
	// Stat asks the backend of a cached bucket.
	Stat(ctx context.Context, started map[string]string, b *ais.Bucket, key string) (*ais.Object, error)
	// AllowCopy authorizes copying an object that Stat has returned.
	AllowCopy(ctx context.Context, started map[string]string, from *ais.Bucket, key string, o *ais.Object, to *ais.Bucket, as string) error
	AllowDelete(ctx context.Context, started map[string]string, b *ais.Bucket, key string) error
}

// New returns the kind.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Copy objects for an AIStore client, with its permissions",
		Way: job.Leased, Scope: job.OfBucket, Exclusive: true,
		Tries: 10, Step: time.Minute, Batch: 1, Memory: 32 << 20, Kept: 200,
		Work: job.Patient(n.work),
	}
}

// run is one run of a job.
type run struct {
	Needs
	plan
	env     *job.Env
	task    *job.Task
	started map[string]string
	// before is the Unix second of the request. No copy replaces what clients write after it.
	before int64
}

// step works on some keys, and returns a result for each.
type step func(ctx context.Context, from, to *ais.Bucket, keys []string) []error

func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	p, err := planOf(t.Job.Parameters)
	if err != nil {
		return err
	}
	r := &run{Needs: n, plan: p, env: env, task: t, started: t.Job.Parameters, before: t.Job.Created / 1000}
	return env.WhileUp(ctx, t, nil, func(ctx context.Context) error { // filling a cache with one source can take longer than Step
		if !strings.HasPrefix(t.At, passPrune) {
			if err := r.pass(ctx, passCopy, r.copyKeys); err != nil {
				return err
			}
		}
		if !r.sync {
			return nil
		}
		return r.pass(ctx, passPrune, r.pruneKeys)
	})
}

// pass gives the selected keys after the checkpoint to do, in key order.
func (r *run) pass(ctx context.Context, name string, do step) error {
	after, resumed := strings.CutPrefix(r.task.At, name)
	if !resumed {
		after = ""
	}
	for more := true; more; {
		var next string
		err := r.env.Compute(ctx, r.task, func() (err error) {
			next, more, err = r.advance(ctx, name, after, do)
			return err
		})
		if ais.IsKind(err, ais.Unavailable) || ais.IsKind(err, ais.StaleMap) {
			if err := r.task.Wait(ctx, err); err != nil {
				return err
			}
			more = true
			continue
		}
		if err != nil {
			return err
		}
		after = next
		r.task.Reached(name + after)
	}
	return nil
}

// advance does one step, with the buckets and their policies as they are now.
func (r *run) advance(ctx context.Context, pass, after string, do step) (next string, more bool, err error) {
	from, err := r.env.Bucket(r.task.Job.Scope.Bucket)
	if err != nil {
		return "", false, err
	}
	to, err := r.env.Bucket(job.OtherBucket(r.task.Job))
	if err != nil {
		return "", false, err
	}
	listed := from
	if pass == passPrune {
		listed = to
	}
	keys, next, more, err := r.keysAfter(ctx, listed, after)
	if err != nil {
		return "", false, err
	}
	results := do(ctx, from, to, keys)
	if ctx.Err() != nil {
		return "", false, context.Cause(ctx)
	}
	general := slices.IndexFunc(results, func(err error) bool { return err != nil && job.General(err) })
	if general >= 0 {
		return "", false, results[general]
	}
	for i, err := range results {
		if err != nil {
			r.task.Leave(keys[i], err)
		}
	}
	return next, more, nil
}

// keysAfter returns the selected keys up to next. It lists b unless the job names its keys.
func (r *run) keysAfter(ctx context.Context, b *ais.Bucket, after string) (keys []string, next string, more bool, err error) {
	if r.names != nil {
		first, found := slices.BinarySearch(r.names, after)
		if found {
			first++
		}
		end := min(first+stepKeys, len(r.names))
		return r.names[first:end], r.names[end-1], end < len(r.names), nil
	}
	page, err := r.Starter.List(ctx, r.started, &ais.ListRequest{Bucket: b, Prefix: r.prefix, After: after, Limit: stepKeys})
	if err != nil {
		return nil, "", false, err
	}
	next = after
	for i := range page.Entries {
		next = page.Entries[i].Name
		if r.template == nil || r.template.Match(next) {
			keys = append(keys, next)
		}
	}
	if page.Truncated {
		next = page.Next
	}
	return keys, next, page.Truncated, nil
}

func isMissing(err error) bool { return ais.IsKind(err, ais.NotFound) && !job.General(err) }

func (r *run) copyKeys(ctx context.Context, from, to *ais.Bucket, keys []string) []error {
	sizes := make([]int64, len(keys))
	results := flow.Map(len(keys), checksAtOnce, func(i int) (err error) {
		sizes[i], err = r.allowCopy(ctx, from, to, keys[i])
		return err
	})
	c := &ais.CopyRequest{From: from, To: to, Before: r.before}
	var allowed []int
	var bytes int64
	for i, err := range results {
		if isMissing(err) && !r.required {
			results[i] = nil
		} else if err == nil {
			allowed = append(allowed, i)
			c.Names = append(c.Names, keys[i])
			c.As = append(c.As, r.destination(keys[i]))
			bytes += sizes[i]
		}
	}
	if r.dryRun {
		r.task.Done(int64(len(allowed)), bytes)
		return results
	}
	if r.env.Transfer(ctx, r.task, bytes) != nil {
		return nil // ctx has ended
	}
	for k, outcome := range r.env.Objects.CopyFor(ctx, r.task.Pass(), c, r.task.Done) {
		results[allowed[k]] = outcome.Err
	}
	return results
}

func (r *run) allowCopy(ctx context.Context, from, to *ais.Bucket, key string) (size int64, err error) {
	as := r.destination(key)
	if err := ais.CheckName(as); err != nil {
		return 0, err
	}
	if err := ais.CheckName(key); err != nil {
		return 0, err
	}
	o, err := r.Starter.Stat(ctx, r.started, from, key)
	if err != nil {
		return 0, err
	}
	return o.Size, r.Starter.AllowCopy(ctx, r.started, from, key, o, to, as)
}

// pruneKeys deletes the keys that only the destination has.
func (r *run) pruneKeys(ctx context.Context, from, to *ais.Bucket, keys []string) []error {
	surplus := make([]bool, len(keys))
	results := flow.Map(len(keys), checksAtOnce, func(i int) (err error) {
		surplus[i], err = r.allowPrune(ctx, from, to, keys[i])
		return err
	})
	var allowed []int
	var doomed []string
	for i, key := range keys {
		if surplus[i] {
			allowed = append(allowed, i)
			doomed = append(doomed, key)
		}
	}
	if r.dryRun {
		return results
	}
	for k, err := range cutoff.Of(r.task.Job).Delete(ctx, cutoff.StoreOf(ctx, r.env, r.task), to, doomed) {
		if !isMissing(err) {
			results[allowed[k]] = err
		}
	}
	return results
}

func (r *run) allowPrune(ctx context.Context, from, to *ais.Bucket, key string) (surplus bool, err error) {
	if ais.CheckName(key) != nil {
		return false, nil // the first pass has reported it
	}
	_, err = r.Starter.Stat(ctx, r.started, from, key)
	if !isMissing(err) {
		return false, err
	}
	if r.names != nil { // a listing has not shown the key, and a versioned bucket would get a delete marker for nothing
		_, err = r.Starter.Stat(ctx, r.started, to, key)
		if isMissing(err) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
	}
	err = r.Starter.AllowDelete(ctx, r.started, to, key)
	return err == nil, err
}
