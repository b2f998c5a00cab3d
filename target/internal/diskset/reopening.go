package diskset

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

const (
	// reopenPatience is how long a disk in service may lack its store, like one that hangs. A small index is rebuilt by
	// then. A full disk has usually made room too, and could not store the identity with which a paused one returns.
	reopenPatience = 10 * time.Second
	// admitPatience replaces it for a disk that returns, because all other changes of the disks wait for that.
	admitPatience = 3 * time.Second
	// stalledAfter is how long an opening may take no step. It outlasts a flush of the index.
	stalledAfter = 2 * time.Minute

	reopenCheckEvery = time.Second
	reopenLogEvery   = time.Minute
)

// errPaused ends the opening of a disk that was paused meanwhile. The disk can be enabled now.
var errPaused = ais.Errorf(ais.Unavailable, "the mountpath was paused while its store opened")

// Reopening has the fields of target.Reopening.
type Reopening struct {
	Reason                   error
	Rebuilds, Queued         bool
	Percent                  int
	Overdue, Paused, Stalled bool
}

// absence is the part of a Disk that lets its store go on opening while the disk is paused.
type absence struct {
	opens   atomic.Bool // it does so, and the mountpath must not be abandoned
	stalled atomic.Bool // see Reopening

	// These tell the next Disk of the mountpath how that store has opened.
	rebuilt     atomic.Bool
	onMountpath atomic.Bool // its index is there, maybe because the index device has failed
}

// opening is one attempt to give a disk a store, however many calls of volume.Open that takes. It pauses the disk if
// that is slow for a known reason and another disk can stand in.
type opening struct {
	runner *storeRunner
	disk   *Disk

	reason   atomic.Pointer[error] // nil while the opening is an ordinary one
	progress atomic.Pointer[volume.Progress]

	// Only watch uses these. Time is counted in checks, so that a paused process does not blame its disk.
	waited, idle time.Duration
	furthest     int64 // steps of the best call, so that a loop of failing calls is no progress
}

// run returns the store, or errPaused. cause is why the last store has ended, or nil.
func (o *opening) run(ctx context.Context, options volume.Options, cause error) (*volume.Store, error) {
	if cause != nil {
		o.reason.Store(&cause)
	}
	next := options.Events
	options.Events = func(e volume.Event) {
		if e.Kind == volume.EventIndexBroken {
			o.reason.Store(&e.Err)
		}
		next(e)
	}
	o.progress.Store(&volume.Progress{})

	attempt, cancel := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() {
		defer cancel()
		o.watch(attempt)
	})
	store, err := o.openPatiently(attempt, options)
	cancel()
	watcher.Wait()

	d := o.disk
	defer o.runner.opt.Node.Reopens(d.Path, nil)
	if !d.absence.opens.Load() {
		return store, err
	}
	if err == nil {
		d.absence.rebuilt.Store(o.progress.Load().Rebuilds())
		d.absence.onMountpath.Store(!store.IndexOnDevice())
		err = store.Close()
	}
	o.endAbsence(ctx, err)
	return nil, errPaused
}

// openPatiently waits for space, and for shards: what a store has to replay may be on nodes that are starting too.
func (o *opening) openPatiently(ctx context.Context, options volume.Options) (*volume.Store, error) {
	d := o.disk
	for {
		options.Progress = &volume.Progress{}
		o.progress.Store(options.Progress)
		store, err := volume.Open(ctx, options)
		lacksShards := options.Shards != nil && ais.IsKind(err, ais.Unavailable)
		temporary := disk.IsFull(err) || lacksShards
		if !temporary || ctx.Err() != nil || !d.mayOpen() {
			return store, err
		}
		o.reason.Store(&err)
		o.runner.opt.Logger.Warn("mountpath is waiting for space or for shards of coded sets", "mountpath", d.Path.Dir, "err", err)
		_ = flow.Sleep(ctx, retryAfter)
	}
}

// watch reports the opening, and pauses the disk when that is due. It returns when ctx ends or the disk is given up.
func (o *opening) watch(ctx context.Context) {
	d := o.disk
	for flow.Sleep(ctx, reopenCheckEvery) == nil && d.mayOpen() {
		if o.reason.Load() == nil {
			continue
		}
		status := o.check()
		d.absence.stalled.Store(status.Stalled)
		o.runner.opt.Node.Reopens(d.Path, &status) // before the pause, which would otherwise pass for a hang
		if status.Overdue && !status.Paused && o.runner.canSpare(d) {
			o.pause(&status)
		}
		if status.Rebuilds && o.waited%reopenLogEvery == 0 {
			o.runner.opt.Logger.Info("rebuilding the index", "mountpath", d.Path.Dir, "percent", status.Percent, "queued", status.Queued)
		}
	}
}

func (o *opening) check() Reopening {
	progress := o.progress.Load()
	o.waited += reopenCheckEvery
	o.idle += reopenCheckEvery
	if steps := progress.Steps(); steps > o.furthest || progress.Queued() {
		o.furthest = max(o.furthest, steps)
		o.idle = 0
	}
	return Reopening{
		Reason:   *o.reason.Load(),
		Rebuilds: progress.Rebuilds(),
		Queued:   progress.Queued(),
		Percent:  progress.Percent(),
		Overdue:  o.waited >= o.runner.patience(o.disk),
		Paused:   o.disk.absence.opens.Load(),
		Stalled:  o.idle >= stalledAfter,
	}
}

// pause is Set.Pause, but leaves the mountpath usable for the opening.
func (o *opening) pause(status *Reopening) {
	r := o.runner
	p := o.disk.Path
	reason := ais.Errorf(ais.Unavailable, "its store cannot open yet: %v", status.Reason)
	if status.Rebuilds {
		reason = ais.Errorf(ais.Unavailable, "its index is being rebuilt")
	}
	r.pauses.begin(p.ID, p.State(), nil)
	o.disk.absence.opens.Store(true)
	p.Disable(reason)
	if errors.Is(p.Err(), reason) {
		r.opt.Logger.Warn("mountpath paused: other disks stand in until its store is open", "mountpath", p.Dir, "err", status.Reason)
	} else { // it has failed meanwhile
		r.pauses.remove(p.ID)
		o.disk.stopOpening()
	}
	r.views.announce()
}

// endAbsence leaves a disk paused whose store has opened, and gives up one whose store cannot.
func (o *opening) endAbsence(ctx context.Context, err error) {
	r := o.runner
	p := o.disk.Path
	o.disk.stopOpening()
	switch {
	case err == nil && o.disk.absence.rebuilt.Load():
		r.opt.Logger.Info("paused mountpath is ready to return with a rebuilt index", "mountpath", p.Dir)
	case err == nil:
		r.opt.Logger.Info("paused mountpath is ready to return", "mountpath", p.Dir)
	case ctx.Err() == nil:
		r.pauses.remove(p.ID)
		r.opt.Logger.Error("mountpath is out of service", "mountpath", p.Dir, "err", err)
	}
	r.views.announce()
}

// canSpare reports whether another disk can stand in for one that has no store. If none can, the disk stays in service,
// because a target needs one. Its node then goes down instead.
func (r *storeRunner) canSpare(d *Disk) bool {
	st := r.views.published.Load()
	if st == nil {
		return r.anyOpened.Load()
	}
	if st.index(d) < 0 { // it returns
		return st.anyInService()
	}
	for other := range r.views.serving() {
		if other.inService() {
			return true
		}
	}
	return false
}

// patience returns how long a disk may lack its store.
func (r *storeRunner) patience(d *Disk) time.Duration {
	st := r.views.published.Load()
	if st == nil || st.index(d) >= 0 {
		return reopenPatience
	}
	for _, other := range st.disks {
		if other.absence.opens.Load() { // a start enables the disks one after the other
			return 0
		}
	}
	return admitPatience
}

// mayOpen reports whether a store of the disk is still wanted.
func (d *Disk) mayOpen() bool { return d.inService() || d.absence.opens.Load() }

// stopOpening ends the opening of a paused disk's store, if there is one.
func (d *Disk) stopOpening() {
	if d.absence.opens.Swap(false) {
		d.Path.Abandon()
	}
}
