package expire

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

// UndoName is the name of the kind that frees versions between the daily passes, where the period of undo is short.
const UndoName = "expire-undo"

const (
	parameterBuckets = "buckets" // their ids, separated by commas
	bucketsPerJob    = 64

	watchEvery = 5 * time.Second
	paceMin    = 15 * time.Second
	paceMax    = 24 * time.Hour // the daily pass is enough
)

// UndoNeeds is what that kind needs from its node.
type UndoNeeds struct {
	Usage func(ctx context.Context, buckets []*ais.Bucket) ([]ais.BucketUsage, error)
	NewID func() string
	// Time is the cluster time. Nil: the machine's.
	Time *clustertime.Clock
}

// NewUndo returns the kind. As a kind of its own, it neither waits for a pass over all buckets nor displaces its record.
func NewUndo(n UndoNeeds) job.Kind {
	return job.Kind{
		Name: UndoName, Says: "Delete the versions that a short period of undo no longer keeps",
		Way: job.Partitioned, Scope: job.OfBucket, BucketOptional: true, BySlot: true,
		Tries: 10, Step: 30 * time.Second, Batch: 1, Memory: 16 << 20, Kept: 100,
		Watch: n.watch, Work: n.work,
	}
}

func (n UndoNeeds) work(ctx context.Context, env *job.Env, t *job.Task) error {
	now, err := passTime(n.Time, t)
	if err != nil {
		return err
	}
	want := func(b *ais.Bucket) bool { return hasUndo(b) && covers(t.Job, b.ID) }
	return job.EachBucket(ctx, env, t, want, func(scan *job.Scan) error { return free(ctx, env, t, scan, now, true) })
}

func idText(id ais.BucketID) string { return strconv.FormatUint(uint64(id), 10) }

func covers(x *control.Xaction, id ais.BucketID) bool {
	return strings.Contains(","+x.Parameters[parameterBuckets]+",", ","+idText(id)+",")
}

// watch runs on the primary until ctx ends.
func (n UndoNeeds) watch(ctx context.Context, env *job.Env) {
	p := pacer{UndoNeeds: n, env: env}
	for flow.Poll(ctx, watchEvery) {
		if err := p.step(ctx, n.Time.Earliest()); err != nil {
			env.Log.Debug("expired versions are not freed yet", "err", err)
		}
	}
}

// pacer starts one job at a time, for the buckets whose counters show that they may have something to free.
type pacer struct {
	UndoNeeds
	env     *job.Env
	buckets map[ais.BucketID]*activity
	started string // the last job, until its end was seen
}

// activity is what the primary has seen of a bucket.
type activity struct {
	usage    ais.Usage
	revision ais.ControlIndex
	measured time.Time
	changed  time.Time // no version is known to have been replaced later
	passed   time.Time // when its last job began
}

// pace returns the time between two looks at a bucket.
func pace(b *ais.Bucket) time.Duration { return max(b.Undo()/4, paceMin) }

func (p *pacer) step(ctx context.Context, now time.Time) error {
	view := p.env.State.View()
	running := func(x *control.Xaction) bool { return x.Kind == UndoName && !x.State.Finished() }
	if slices.ContainsFunc(view.Xactions(), running) {
		return nil
	}
	p.noteEnd(view, now)
	buckets := p.turn(view, now)
	if len(buckets) == 0 {
		return nil
	}
	usages, err := p.Usage(ctx, buckets)
	if err != nil {
		return err
	}
	var ids []string
	for i := 0; i < len(buckets) && len(ids) < bucketsPerJob; i++ {
		b := buckets[i]
		if a := p.buckets[b.ID]; a.observe(b, usages[i].Usage, now) && !rollsBack(view, b.ID) {
			a.passed = now
			ids = append(ids, idText(b.ID))
		}
	}
	if len(ids) == 0 {
		return nil
	}
	p.started = p.NewID()
	err = p.env.Propose(ctx, control.XactionCreate{Xaction: control.Xaction{ID: p.started, Kind: UndoName, Created: now.UnixMilli(),
		Parameters: map[string]string{job.ParameterAutomatic: "true", parameterBuckets: strings.Join(ids, ",")}}})
	if err != nil {
		p.buckets = nil // they have had no pass
	}
	return err
}

// noteEnd counts a job that has failed or deleted something as a change, because its deletes can offset new versions
// in the counters.
func (p *pacer) noteEnd(view *control.View, now time.Time) {
	x, ok := view.Xaction(p.started)
	p.started = ""
	if !ok || x.State == control.XactionCompleted && x.Progress.Objects == 0 {
		return
	}
	for id, a := range p.buckets {
		if covers(x, id) {
			a.changed = now
		}
	}
}

// turn returns the buckets to look at now, those that have waited longest first.
func (p *pacer) turn(view *control.View, now time.Time) (buckets []*ais.Bucket) {
	known := p.buckets
	p.buckets = map[ais.BucketID]*activity{}
	for _, b := range view.Buckets() {
		if !hasUndo(b) || pace(b) >= paceMax {
			continue
		}
		a := known[b.ID]
		if a == nil {
			a = &activity{}
		}
		p.buckets[b.ID] = a
		if now.Sub(a.measured) >= pace(b) {
			buckets = append(buckets, b)
		}
	}
	slices.SortStableFunc(buckets, func(a, b *ais.Bucket) int { return p.buckets[a.ID].measured.Compare(p.buckets[b.ID].measured) })
	return buckets
}

// observe reports whether a job could free anything. After a job that began a whole period after the last change, only
// what snapshots and locks keep is left.
func (a *activity) observe(b *ais.Bucket, u ais.Usage, now time.Time) bool {
	if u != a.usage || revisionOf(b) != a.revision {
		a.changed = now
	}
	a.usage = u
	a.revision = revisionOf(b)
	a.measured = now
	hasPast := u.Versions > u.Objects || u.DeleteMarkers > 0
	return hasPast && a.passed.Before(a.changed.Add(b.Undo()))
}
