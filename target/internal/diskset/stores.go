package diskset

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/volume"
)

// storeRunner opens and runs the store of each disk.
type storeRunner struct {
	opt      *Options
	views    *views
	claims   *claimWriter
	revivals *revivals

	config atomic.Pointer[volume.Config]

	// Guarded by the arranging lock, and nil before start.
	lifetime context.Context // of all stores
	cancel   context.CancelFunc
}

// indexMode says how a store is opened.
type indexMode bool

const (
	keepIndex    indexMode = false
	rebuildIndex indexMode = true
)

// open opens the store of a disk, and makes the disk serve it.
func (r *storeRunner) open(ctx context.Context, d *Disk, mode indexMode) (*volume.Store, error) {
	o := r.opt.Resources.StoreOptions(d)
	config := r.config.Load()
	o.Config = *config
	o.Rebuild = mode == rebuildIndex
	o.Revived = slices.Contains(r.opt.Paths.Arrangement().Returning, d.Path.ID)
	o.Events = r.watchDamage(o.Events)
	store, err := r.openPatiently(ctx, d, o)
	if err != nil {
		return nil, err
	}
	if err := d.Path.Verify(); err != nil { // the disk may have been taken away meanwhile
		return nil, errors.Join(ais.Errorf(ais.Unavailable, "its identity: %w", err), store.Close())
	}
	if mode == rebuildIndex && d.lostEnds(store) { // it returns like any lost disk, and is compared then
		return nil, errors.Join(ais.Errorf(ais.Corrupt, "its volumes have lost their last records"), store.Close())
	}
	if !store.SetsConfirmed() {
		end := r.revivals.begin()
		defer end()
	}
	d.lastOpen.Store(store)
	d.store.Store(store)
	if newest := r.config.Load(); newest != config { // setConfig did not see this store
		return store, store.SetConfig(*newest)
	}
	return store, nil
}

// openAndLaunch opens and runs the store of a mountpath, or disables it. The arranging lock is held, so it stops waiting
// when the mountpath is taken out of service. It calls outdate first if the volumes have lost their ends.
func (r *storeRunner) openAndLaunch(ctx context.Context, p *mountpath.Path, outdate func() error) (*Disk, error) {
	d := newDisk(p)
	earlier := find(r.views.layout().disks, p.ID)
	opened := make(chan error, 1)
	var shorter bool // set before opened
	go func() {
		err := p.Err()
		if err == nil {
			_, err = r.open(ctx, d, keepIndex)
		}
		if err == nil {
			shorter = d.lostEnds(d.Store()) || endsEarlier(d.Store(), earlier)
		}
		opened <- err
	}()
	select {
	case err := <-opened:
		if shorter {
			err = outdate()
		}
		if err != nil {
			p.Disable(err)
		}
		r.launch(d)
		return d, err
	case <-p.Failed():
	}

	unopened := newDisk(p) // d may yet get a store, which must not serve
	go func() {
		defer close(unopened.ended)
		<-opened
		if store := d.Store(); store != nil {
			_ = store.Close() // the mountpath has failed already
		}
	}()
	return unopened, p.Err()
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

// openPatiently waits for space, and for shards: what a store has to replay may be on nodes that are starting too.
func (r *storeRunner) openPatiently(ctx context.Context, d *Disk, o volume.Options) (*volume.Store, error) {
	for {
		store, err := volume.Open(ctx, o)
		lacksShards := o.Shards != nil && ais.IsKind(err, ais.Unavailable)
		temporary := disk.IsFull(err) || lacksShards
		if !temporary || ctx.Err() != nil || !d.inService() {
			return store, err
		}
		r.opt.Logger.Warn("mountpath is waiting for space or for shards of coded sets", "mountpath", d.Path.Dir, "err", err)
		_ = flow.Sleep(ctx, retryAfter)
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
			if ctx.Err() == nil {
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
		return r.open(ctx, d, rebuildIndex)
	case disk.IsFull(cause):
		_ = flow.Sleep(ctx, retryAfter)
		return r.open(ctx, d, keepIndex)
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
