package backfill

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/internal/neighbor"
)

// The durations of Soon and Later.
const (
	RetrySoon  = 200 * time.Millisecond
	RetryLater = time.Second
)

// Runner backfills one target, and owns the progress. It is safe for concurrent use.
type Runner struct {
	opt      *Options
	progress progress

	inSyncAt   atomic.Uint64 // a map version, or 0
	caughtUpAt atomic.Uint64 // likewise
	copying    atomic.Bool
	claiming   atomic.Int32 // calls of Pass.Claim under way
}

// New returns a Runner, which does nothing before Run.
func New(opt Options) *Runner {
	return &Runner{opt: &opt, progress: progress{logger: opt.Logger, runs: map[ais.MapVersion]*Status{}}}
}

// InSyncUnder returns the newest map under which the target has everything that it is to hold, or 0.
func (r *Runner) InSyncUnder() ais.MapVersion { return ais.MapVersion(r.inSyncAt.Load()) }

// Withdraw resets InSyncUnder, because the target lacks something.
func (r *Runner) Withdraw() { r.inSyncAt.Store(0) }

// CaughtUpUnder returns the map of the last round if that found nothing to backfill or check, and 0 otherwise.
func (r *Runner) CaughtUpUnder() ais.MapVersion { return ais.MapVersion(r.caughtUpAt.Load()) }

// Copying reports whether a pass is running.
func (r *Runner) Copying() bool { return r.copying.Load() }

// Claiming reports whether slots are being claimed. They look in sync then, but may still need a takeover.
func (r *Runner) Claiming() bool { return r.claiming.Load() > 0 }

// Status returns the progress under a map, or false if nothing is known of it.
func (r *Runner) Status(v ais.MapVersion) (Status, bool) { return r.progress.status(v) }

// Sent counts an object that another target has fetched under a map.
func (r *Runner) Sent(v ais.MapVersion, bytes int64, now time.Time) { r.progress.sent(v, bytes, now) }

// Run backfills whatever the target lacks, until ctx ends.
func (r *Runner) Run(ctx context.Context) {
	var room sync.WaitGroup
	defer room.Wait()
	room.Go(func() { roomKeeper{r.opt}.run(ctx) })

	for ctx.Err() == nil {
		changed := r.opt.Signal.Changed() // before any fact is read, so that no change is missed
		wait := r.round(ctx, r.opt.Cluster.Map())
		r.wait(ctx, wait, changed)
	}
}

// round gathers the facts, and does what Next says.
func (r *Runner) round(ctx context.Context, m *cmap.Map) Wait {
	r.opt.Disks.ExpireProgress()
	work := r.assess(ctx, m) // before Postpone, because a target with postponed slots has not caught up
	if len(work.outdated) > 0 {
		// The round goes on, because a slot can be outdated again at once, and stay so until the map has settled.
		r.checkOutdated(ctx, m, work.outdated)
		work = r.assess(ctx, m)
	}
	postponed := r.opt.Disks.Postpone(work.due)
	settings := r.opt.Settings()
	action := Next(Facts{
		Interrupted: work.interrupted,
		NewerMap:    m != r.opt.Cluster.Map(),
		Lacking:     work.lacking,
		Due:         work.due.Count() > 0,
		Postponed:   postponed,
		Outdated:    len(work.outdated) > 0,
		Allowed:     settings.allows(m),
		Sealed:      r.opt.Cluster.Sealed() >= m.Version(),
		Reported:    r.InSyncUnder() == m.Version(),
	})
	switch action.Step {
	case Copy:
		before := newOutset(r.opt.Disks)
		outOfSpace := r.runPass(ctx, m, work.due)
		if outOfSpace {
			before.rest(ctx)
		}
		if r.findBacklog(ctx, m).due.Count() > 0 || r.opt.Disks.Resilvering() {
			return action.Retry
		}
	case Suspend:
		if settings.Aborted {
			r.progress.abort(m.Version(), r.opt.Now())
		}
	case Finish:
		r.progress.complete(m.Version(), r.opt.Now())
	case Report:
		r.progress.complete(m.Version(), r.opt.Now())
		if r.report(ctx, m) != nil {
			return action.Retry
		}
	}
	return action.Then
}

// assess finds the backlog, and publishes whether the target has caught up.
func (r *Runner) assess(ctx context.Context, m *cmap.Map) backlog {
	work := r.findBacklog(ctx, m)
	r.opt.Disks.MarkJudgement()
	if work.lacking {
		r.Withdraw()
	}
	if work.caughtUp() {
		r.caughtUpAt.Store(uint64(m.Version()))
	} else {
		r.caughtUpAt.Store(0)
	}
	return work
}

func (r *Runner) report(ctx context.Context, m *cmap.Map) error {
	if err := r.opt.Disks.Report(ctx, m); err != nil {
		return err
	}
	before := r.inSyncAt.Swap(uint64(m.Version()))
	if before != uint64(m.Version()) {
		r.opt.Signal.Notify()
	}
	return nil
}

func (r *Runner) runPass(ctx context.Context, m *cmap.Map, due *ais.SlotSet) (outOfSpace bool) {
	calls := func() neighbor.CallSettings { return r.opt.Settings().Calls }
	ctx = neighbor.WithSources(ctx, calls, r.opt.Logger)
	ctx, cancel := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel()
	incarnation := r.opt.Cluster.Incarnation()
	watcher.Go(func() {
		defer cancel()
		r.awaitChange(ctx, m, incarnation)
	})
	r.progress.begin(m.Version(), due.Count(), r.opt.Now())
	if !r.awaitSeal(ctx, m) {
		return false
	}
	r.copying.Store(true)
	defer r.copying.Store(false)
	pass := r.NewPass(ctx, m, due, cancel)
	pass.run(ctx, due)
	if ctx.Err() == nil {
		r.progress.ended(m.Version(), &pass.blocked, r.opt.Now())
	}
	return pass.refused.Load()
}

// awaitSeal waits for the end of all operations under older maps, and reports false if ctx ends first. A pending write is in
// no digest or scan. If it ended after the backfill, it would leave an old record on a disk that counts as in sync.
func (r *Runner) awaitSeal(ctx context.Context, m *cmap.Map) bool {
	for {
		changed := r.opt.Signal.Changed()
		if r.opt.Cluster.Sealed() >= m.Version() {
			return true
		}
		if !flow.Wait(ctx, changed) {
			return false
		}
	}
}

// awaitChange returns when the target has a newer map version or has lost a disk.
func (r *Runner) awaitChange(ctx context.Context, m *cmap.Map, incarnation ais.Epoch) {
	for ctx.Err() == nil {
		changed := r.opt.Signal.Changed()
		now := r.opt.Cluster.Map()
		if now.Version() != m.Version() || now.Generation() != m.Generation() || r.opt.Cluster.Incarnation() != incarnation {
			return
		}
		flow.Wait(ctx, changed)
	}
}

func (r *Runner) wait(ctx context.Context, wait Wait, changed <-chan struct{}) {
	switch wait {
	case Soon:
		_ = flow.Sleep(ctx, RetrySoon)
	case Later:
		_ = flow.Sleep(ctx, RetryLater)
	case OnChange:
		flow.Wait(ctx, changed)
		if r.opt.Disks.Resilvering() { // slots move all the time, so one round serves many changes
			_ = flow.Sleep(ctx, RetrySoon)
		}
	}
}
