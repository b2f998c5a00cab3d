package diskset

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
)

// storeRunner opens and runs the store of each disk.
type storeRunner struct {
	opt      *Options
	views    *views
	claims   *claimWriter
	revivals *revivals
	pauses   *pauses

	config    atomic.Pointer[volume.Config]
	anyOpened atomic.Bool

	// Guarded by the arranging lock, and nil before start.
	lifetime context.Context // of all stores
	cancel   context.CancelFunc
}

// open opens the store of a disk, and makes the disk serve it. cause is why its last store has ended, or nil.
func (r *storeRunner) open(ctx context.Context, d *Disk, cause error) (*volume.Store, error) {
	o := r.opt.Resources.StoreOptions(d)
	config := r.config.Load()
	o.Config = *config
	o.Rebuild = volume.IsIndexError(cause)
	o.IndexBroken = o.Rebuild
	if d.absence.onMountpath.Load() {
		o.Index.Dir = ""
	}
	o.Revived = slices.Contains(r.opt.Paths.Arrangement().Returning, d.Path.ID)
	o.Events = r.watchDamage(o.Events)
	store, err := (&opening{runner: r, disk: d}).run(ctx, o, cause)
	if err != nil {
		return nil, err
	}
	if err := d.Path.Verify(); err != nil { // the disk may have been taken away meanwhile
		return nil, errors.Join(ais.Errorf(ais.Unavailable, "its identity: %w", err), store.Close())
	}
	if o.Rebuild && d.lostEnds(store) { // it returns like any lost disk, and is compared then
		return nil, errors.Join(ais.Errorf(ais.Corrupt, "its volumes have lost their last records"), store.Close())
	}
	if err := d.withheld.Load(ctx); err != nil {
		r.opt.Logger.Warn("cannot count the withheld objects", "mountpath", d.Path.Dir, "err", err)
	}
	if !store.SetsConfirmed() {
		end := r.revivals.begin()
		defer end()
	}
	d.fresh.Store(store.LastSettled() == 0)
	d.lastOpen.Store(store)
	d.store.Store(store)
	r.anyOpened.Store(true)
	if newest := r.config.Load(); newest != config { // setConfig did not see this store
		return store, store.SetConfig(*newest)
	}
	return store, nil
}

// openUnlessFailed is the first open of a disk. It stops waiting when the mountpath is taken out of service, and then
// returns another Disk, because d may yet get a store, which must not serve. It calls inspect if the store has opened.
func (r *storeRunner) openUnlessFailed(ctx context.Context, d *Disk, inspect func(*volume.Store)) (*Disk, error) {
	p := d.Path
	opened := make(chan error, 1)
	go func() {
		err := p.Err()
		if err == nil {
			_, err = r.open(ctx, d, nil)
		}
		if err == nil {
			inspect(d.Store())
		}
		opened <- err
	}()
	select {
	case err := <-opened:
		return d, err
	case <-p.Failed():
	}

	unopened := newDisk(p)
	unopened.unopened = true
	unopened.absence = d.absence
	go func() {
		defer close(unopened.ended)
		<-opened //nolint:errcheck // the mountpath's error is reported
		if store := d.Store(); store != nil {
			_ = store.Close() // the mountpath has failed already
		}
	}()
	return unopened, p.Err()
}

// openAndLaunch opens and runs the store of a mountpath, or disables or pauses it. The arranging lock is held. It calls
// outdate first if the volumes have lost their ends.
func (r *storeRunner) openAndLaunch(ctx context.Context, p *mountpath.Path, outdate func() error) (*Disk, error) {
	fresh := newDisk(p)
	earlier := find(r.views.layout().disks, p.ID)
	if earlier != nil {
		fresh.absence.onMountpath.Store(earlier.absence.onMountpath.Load())
	}
	var shorter bool // valid only without an error
	d, err := r.openUnlessFailed(ctx, fresh, func(store *volume.Store) {
		shorter = fresh.lostEnds(store) || endsEarlier(store, earlier)
	})
	if err == nil && shorter {
		err = outdate()
	}
	if err != nil {
		p.Disable(err)
	}
	r.launch(d)
	return d, err
}

// endsEarlier reports whether a returned store is shorter than this process has seen it. That covers the writes since
// the disk's last tick. earlier is nil for a new mountpath.
func endsEarlier(returned *volume.Store, earlier *Disk) bool {
	if earlier == nil {
		return false
	}
	last := earlier.lastOpen.Load()
	return last != nil && returned.FallsShort(last.Ends())
}

// watchDamage returns an event handler that outdates all views when a store finds damage, and then calls next.
func (r *storeRunner) watchDamage(next func(volume.Event)) func(volume.Event) {
	var known knownDamage
	return func(e volume.Event) {
		switch e.Kind {
		case volume.EventDamage, volume.EventCorruptRead, volume.EventMissing:
			r.views.markStale()
			if known.add(e) { // a loop that retries a damaged record must not wake itself
				r.views.announce()
			}
		}
		next(e)
	}
}

// start runs the stores that are open, until stop. The arranging lock is held.
func (r *storeRunner) start(ctx context.Context) {
	r.lifetime, r.cancel = context.WithCancel(context.WithoutCancel(ctx))
	for _, d := range r.views.layout().disks {
		r.launch(d)
	}
}

// checkStarted refuses a further store while none can be launched. The arranging lock is held.
func (r *storeRunner) checkStarted() error {
	if r.lifetime == nil {
		return ais.Errorf(ais.Unavailable, "the node is starting")
	}
	return nil
}

// stop ends all stores. The arranging lock is held.
func (r *storeRunner) stop() {
	r.cancel()
	for _, d := range r.views.layout().disks {
		d.stopOpening()
		select {
		case <-d.ended:
		case <-d.Path.Failed(): // a disk that hangs may do so for ever
		}
	}
}

// stopped reports whether stop was called. The arranging lock is held.
func (r *storeRunner) stopped() bool { return r.lifetime != nil && r.lifetime.Err() != nil }

// launch runs the store of a disk, if it has one. The arranging lock is held.
func (r *storeRunner) launch(d *Disk) {
	if d.unopened {
		return
	}
	store := d.Store()
	if store == nil {
		close(d.ended)
		return
	}
	ctx, cancel := context.WithCancel(r.lifetime)
	d.stop = cancel
	go func() {
		defer close(d.ended)
		defer cancel()
		r.run(ctx, d, store)
	}()
}

// run runs the stores of one disk, one after the other. It disables the mountpath if the disk fails.
func (r *storeRunner) run(ctx context.Context, d *Disk, store *volume.Store) {
	for {
		cause := store.Run(ctx)
		d.store.Store(nil)
		r.views.announce()
		if !d.inService() {
			return
		}
		if ctx.Err() != nil {
			if cause != nil {
				r.opt.Logger.Error("cannot close a mountpath", "mountpath", d.Path.Dir, "err", cause)
			}
			return
		}

		var err error
		store, err = r.reopen(ctx, d, store, cause)
		if err != nil {
			if ctx.Err() == nil && !errors.Is(err, errPaused) {
				r.disable(d, err)
			}
			return
		}
		if d.inService() {
			r.resume(d, cause)
		} else {
			d.abandon() // it was taken out of service meanwhile; the next Run only closes the store
		}
	}
}

// reopen opens a store again with a rebuilt index if that broke, and as it is if it ran out of space.
func (r *storeRunner) reopen(ctx context.Context, d *Disk, ended *volume.Store, cause error) (*volume.Store, error) {
	switch {
	case volume.IsIndexError(cause):
		r.opt.Logger.Warn("the index is corrupt and will be rebuilt", "mountpath", d.Path.Dir, "err", cause)
		return r.open(ctx, d, cause)
	case disk.IsFull(cause):
		_ = flow.Sleep(ctx, retryAfter)
		return r.open(ctx, d, cause)
	default:
		return ended, cause
	}
}

// resume follows a successful reopen.
func (r *storeRunner) resume(d *Disk, cause error) {
	r.views.interruptWrites(r.views.current(), d)
	message := "mountpath is back in service"
	if volume.IsIndexError(cause) {
		message += " with a rebuilt index"
	}
	r.opt.Logger.Info(message, "mountpath", d.Path.Dir)
	r.claims.scheduleStep()
	r.views.announce()
}

func (r *storeRunner) disable(d *Disk, reason error) {
	d.Path.Disable(reason)
	r.opt.Logger.Error("mountpath is out of service", "mountpath", d.Path.Dir, "err", reason)
	r.views.announce()
}

func (r *storeRunner) setConfig(c volume.Config) error {
	r.config.Store(&c)
	for _, store := range r.views.serving() {
		if err := store.SetConfig(c); err != nil {
			return err
		}
	}
	return nil
}

// reserve returns the bytes that a store keeps free on a filesystem.
func (r *storeRunner) reserve(sizeBytes int64) int64 { return r.config.Load().Reserve(sizeBytes, 0) }
