package bulk

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/cutoff"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = "bulk"

const (
	stepKeys   = 128 // between two checkpoints
	keysAtOnce = 16
)

// Starter acts as the identity that the parameters of a job record.
type Starter interface {
	List(ctx context.Context, started map[string]string, r *ais.ListRequest) (*ais.ListPage, error)
	Stat(ctx context.Context, started map[string]string, b *ais.Bucket, key string) (*ais.Object, error)
	// AllowCopy authorizes copying an object that Stat has returned.
	AllowCopy(ctx context.Context, started map[string]string, from *ais.Bucket, key string, o *ais.Object, to *ais.Bucket, as string) error
	AllowDelete(ctx context.Context, started map[string]string, b *ais.Bucket, key string) error
}

// New returns the kind. Request makes its jobs.
func New(starter Starter) job.Kind {
	work := func(ctx context.Context, env *job.Env, t *job.Task) error {
		b, err := env.Bucket(t.Job.Scope.Bucket)
		if err != nil {
			return err
		}
		return env.WhileUp(ctx, t, nil, func(ctx context.Context) error { // one copy can take longer than Step
			return job.WalkUnchecked(ctx, env, t, b, func(entries []ais.ListEntry) []error {
				s := &step{starter: starter, env: env, task: t, parameters: t.Job.Parameters}
				return s.run(ctx, entries[:min(len(entries), stepKeys)])
			})
		})
	}
	return job.Kind{
		Name: Name, Says: "Delete, copy or rename the objects below a prefix, with the permissions of the starter",
		Way: job.Leased, Scope: job.OfBucket, Exclusive: true,
		Tries: 10, Step: time.Minute, Batch: 1, Memory: 32 << 20, Kept: 200,
		Work:        job.Patient(work),
		OnlyDeletes: func(x *control.Xaction) bool { return x.Parameters[parameterAction] == Delete },
	}
}

// step works on some keys, with the buckets and their policies as they are now.
type step struct {
	starter    Starter
	env        *job.Env
	task       *job.Task
	parameters map[string]string
	from, to   *ais.Bucket
}

// run implements job.Batch.
func (s *step) run(ctx context.Context, entries []ais.ListEntry) []error {
	if err := s.begin(ctx); err != nil {
		return []error{err}
	}
	var results []error
	if s.parameters[parameterAction] == Delete {
		results = s.deleteAll(ctx, entries)
	} else {
		results = flow.Map(len(entries), keysAtOnce, func(i int) error { return s.transfer(ctx, entries[i].Name) })
	}
	if ctx.Err() != nil {
		return []error{ais.Errorf(ais.Canceled, "%w", context.Cause(ctx))}
	}
	// Retries at a quota would hold up the delete job that makes room. Only a rename that advances may make room itself.
	givesUp := slices.ContainsFunc(results, isOverQuota) && (s.parameters[parameterAction] != Rename || !slices.Contains(results, nil))
	for i, err := range results {
		if givesUp && isOverQuota(err) {
			results[i] = job.Refuse(ais.Precondition, "%v", err)
		}
		if isMissing(err) {
			results[i] = nil // deleted since it was listed, or written after the cutoff
			continue
		}
		if err == nil {
			s.task.Done(1, entries[i].Size)
		}
		if job.General(err) && s.parameters[parameterAction] == Copy && !givesUp {
			break // the rest is listed again, and counted then
		}
	}
	return results
}

// begin finds the buckets. It ends the job if the starter may no longer list the keys, which its errors name.
func (s *step) begin(ctx context.Context) (err error) {
	s.from, err = s.env.Bucket(s.task.Job.Scope.Bucket)
	if err != nil {
		return err
	}
	s.to, err = s.env.Bucket(cmp.Or(job.OtherBucket(s.task.Job), s.from.ID))
	if err != nil {
		return err
	}
	_, err = s.starter.List(ctx, s.parameters, &ais.ListRequest{Bucket: s.from, Prefix: s.parameters[job.ParameterPrefix]})
	if err != nil && !job.General(err) {
		return job.Refuse(ais.KindOf(err), "cannot list the prefix: %v", err)
	}
	return err
}

func (s *step) deleteAll(ctx context.Context, entries []ais.ListEntry) []error {
	results := flow.Map(len(entries), keysAtOnce, func(i int) error {
		return s.starter.AllowDelete(ctx, s.parameters, s.from, entries[i].Name)
	})
	var allowed []int
	var keys []string
	for i, err := range results {
		if err == nil {
			allowed = append(allowed, i)
			keys = append(keys, entries[i].Name)
		}
	}
	for k, err := range cutoff.Of(s.task.Job).Delete(ctx, cutoff.StoreOf(ctx, s.env, s.task), s.from, keys) {
		results[allowed[k]] = err
	}
	return results
}

func isOverQuota(err error) bool { return ais.NounOf(err) == ais.NounQuota }

func isMissing(err error) bool { return ais.IsKind(err, ais.NotFound) && !job.General(err) }
