package convert

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
	"github.com/ais/ais/xact/rebuild"
)

// Name is the name of the kind.
const Name = "convert"

// Needs is what the kind needs from its node.
type Needs struct {
	Coder   pack.Coder
	Recoder Recoder

	// Without the following two, a job counts the bytes that it moves, and has no total.

	// Usage measures buckets in the whole cluster.
	Usage func(ctx context.Context, buckets []*ais.Bucket) ([]ais.BucketUsage, error)
	// Coded returns the bytes of a bucket that this target's stores point to in each coded set. Sets with the same
	// code may be summed under one id.
	Coded func(ais.BucketID) (map[ais.SetID]int64, error)
}

// Recoder changes how this target stores the objects of which it is the home.
type Recoder interface {
	// Rewrite stores records again with the bucket's current copy count, for a few seconds. Its result is valid even with an error.
	Rewrite(ctx context.Context, b *ais.Bucket, slots *ais.SlotSet) (job.Rewritten, error)
	// Unpack turns a coded volume that does not match the policy back into copies, and reports whether it found one.
	Unpack(ctx context.Context, bucket ais.BucketID, policy ais.Policy) (bytes int64, found bool, err error)
}

// New returns the kind. It has one runner take all targets through the phases of a policy change.
func New(n Needs) job.Kind {
	return job.Kind{
		Name: Name, Says: "Apply a changed bucket policy to the stored objects",
		Way: job.Leased, Scope: job.OfBucket, Startable: true,
		Tries: 10, Step: 2 * time.Minute, Batch: 1, Memory: 64 << 20, Kept: 100,
		Due: due, Work: n.work, Routes: n.routes,
	}
}

func due(v *control.View, now time.Time) (found []job.Candidate) {
	for _, b := range v.Buckets() {
		if !b.Deleting && v.Converting(b) {
			found = append(found, job.Candidate{Kind: Name, Scope: control.XactionScope{Bucket: b.ID}, Priority: rebuild.Priority / 2,
				Reason: "its policy is now " + control.FullPolicy(b.Policy), Detected: now.UnixMilli()})
		}
	}
	return found
}

func (n Needs) work(ctx context.Context, env *job.Env, t *job.Task) error {
	return n.Apply(ctx, env, t, t.Job.Scope.Bucket)
}

// Apply converts a bucket until its data follows its policy, also if the policy changes again meanwhile.
func (n Needs) Apply(ctx context.Context, env *job.Env, t *job.Task, bucket ais.BucketID) error {
	for {
		view := env.State.View()
		b, ok := view.BucketByID(bucket)
		if !ok || !view.Converting(b) {
			return nil
		}
		if control.FullPolicy(b.Policy) != b.Policy {
			if _, err := env.UpdateBucket(ctx, *b); err != nil && !ais.IsKind(err, ais.Precondition) {
				return err
			}
			continue
		}
		h := view.CopyHistories()[b.ID]
		coded := view.Policy(b).Data > 0
		c := conversion{coder: n.Coder, env: env, task: t, at: t.At, bucket: b.ID, change: h.Pending, coded: coded, recode: h.Recode && coded, silent: t.Job.Kind != Name}
		if err := n.run(ctx, &c, b, h.Rewriting()); err != nil && (ctx.Err() != nil || c.pending()) {
			return err
		}
	}
}

// run does a conversion, and measures its progress if the job shows that.
func (n Needs) run(ctx context.Context, c *conversion, b *ais.Bucket, rewrite bool) error {
	if c.silent || n.Usage == nil || n.Coded == nil {
		return c.run(ctx, rewrite)
	}
	c.meter = &meter{needs: n, env: c.env, task: c.task, bucket: b, first: c.firstSlot(), backlog: backlog{recode: c.recode}}
	return c.meter.during(ctx, func() error { return c.run(ctx, rewrite) })
}

// AwaitJob waits until the update that returned b has its job in the job table, so that the caller can follow it.
// It returns at once if the update changed no policy.
func AwaitJob(ctx context.Context, state job.State, b *ais.Bucket) {
	if h := state.View().CopyHistories()[b.ID]; h == nil || h.Pending != b.Revision {
		return
	}
	for {
		changed, v := state.Changed(), state.View()
		if !v.Converting(b) || slices.ContainsFunc(v.Xactions(), func(x *control.Xaction) bool {
			return x.Kind == Name && x.Scope.Bucket == b.ID && !x.State.Finished()
		}) {
			return
		}
		if !flow.Wait(ctx, changed) {
			return
		}
	}
}
