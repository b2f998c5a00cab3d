package diskset

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
)

// retryAfter is the pause before failed work is repeated.
const retryAfter = time.Second

// Set is the disks of a target. It is safe for concurrent use.
type Set struct {
	opt       *Options
	arranging longLock // held for every change of the mountpaths or their layout

	views    *views
	claims   *claimWriter
	stores   *storeRunner
	standIns *standIns
	pauses   *pauses
	losses   *losses
	resilver *resilver
	revivals *revivals
	refs     *relinks
	received *received

	lastDoubt atomic.Pointer[time.Time] // the last call of Doubt, or nil
}

func newSet(opt *Options) *Set {
	s := &Set{opt: opt, arranging: newLongLock(), received: newReceived()}
	s.views = &views{opt: opt}
	s.claims = &claimWriter{opt: opt, views: s.views, writing: newLongLock(), mapping: newLongLock()}
	s.revivals = &revivals{}
	s.refs = &relinks{opt: opt, views: s.views, revivals: s.revivals, repairing: newLongLock()}
	s.pauses = &pauses{byDisk: map[ais.MountpathID]pause{}}
	s.stores = &storeRunner{opt: opt, views: s.views, claims: s.claims, revivals: s.revivals, pauses: s.pauses}
	s.stores.config.Store(&opt.Config)
	s.standIns = &standIns{opt: opt, views: s.views, claims: s.claims}
	s.losses = &losses{opt: opt, arranging: s.arranging, views: s.views, claims: s.claims, standIns: s.standIns, pauses: s.pauses}
	s.resilver = &resilver{
		opt:       opt,
		arranging: s.arranging,
		views:     s.views,
		claims:    s.claims,
		refs:      s.refs,
		standIns:  s.standIns,
		losses:    s.losses,
		evener:    &mountpath.Evener{Set: opt.Paths, Self: opt.Self, Reserve: s.stores.reserve},
		backoff:   resilverPauseMin,
	}
	return s
}

// Open opens the stores of all mountpaths that are there. One that cannot be opened is disabled if another can serve,
// and one that has a long index rebuild before it is paused.
func Open(ctx context.Context, opt Options) (*Set, error) {
	s := newSet(&opt)
	paths := opt.Paths.Paths()
	disks := make([]*Disk, len(paths))
	errs := make([]error, len(paths))
	flow.All(flow.Unlimited, paths, func(i int, p *mountpath.Path) {
		d := newDisk(p)
		disks[i] = d
		if p.Err() == nil {
			disks[i], errs[i] = s.stores.openUnlessFailed(ctx, d, func(store *volume.Store) { d.loadProgress(store, opt.Paths.Epoch()) })
		}
	})
	if err := errors.Join(errs...); err != nil && ctx.Err() != nil { // an interrupted start says nothing about a disk
		return nil, errors.Join(err, closeStores(disks))
	}
	failure := ais.Errorf(ais.Unavailable, "no mountpath is in service")
	for i, d := range disks {
		if errs[i] != nil && !d.absence.opens.Load() {
			s.stores.disable(d, errs[i])
			failure = fmt.Errorf("no mountpath can be opened: %s: %w", d.Path.Dir, errs[i])
		}
	}
	first := s.views.draft(opt.Map, newLayout(opt.Paths.Arrangement(), disks))
	s.views.published.Store(first)
	if len(s.Stores()) == 0 {
		return nil, failure
	}
	return s, nil
}

func closeStores(disks []*Disk) (err error) {
	for _, d := range disks {
		d.stopOpening()
		if store := d.Store(); store != nil {
			err = errors.Join(err, store.Close())
		}
	}
	return err
}

// Start runs the stores and brings their claims up to date. The target must not serve or accept anything before it
// returns. stop ends the stores.
func (s *Set) Start(ctx context.Context) (stop func()) {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	s.stores.start(ctx)
	lostEarlier := s.views.layout().lost()
	s.standIns.schedule()

	s.claims.logFailure(ctx, supply{s.opt, s.views.current()}.run(ctx, s.views))

	// Claims come first: those of an earlier release depend on the order of the disks, which a loss changes.
	s.claims.scheduleStep()
	s.claims.logFailure(ctx, s.claims.stepIfDue(ctx))
	s.views.started.Store(true)
	s.claims.logFailure(ctx, s.losses.record(ctx))
	s.reenable(ctx, lostEarlier)
	return s.stop
}

func (s *Set) stop() {
	s.arranging.Lock() // the last change has ended
	defer s.arranging.Unlock()
	s.stores.stop()
}

// Run does the background work until ctx ends. It follows Start.
func (s *Set) Run(ctx context.Context) {
	var loops sync.WaitGroup
	loops.Go(func() { s.losses.run(ctx) })
	loops.Go(func() { s.resilver.run(ctx) })
	loops.Wait()
}

// Apply makes the views use a newer map, and drops what it has settled elsewhere. The target must accept no write under
// that map before. Until Start, it only notes the map.
func (s *Set) Apply(ctx context.Context, m *cmap.Map, started bool) error {
	if !started {
		s.views.publishMap(m)
		return nil
	}
	return s.claims.applyMap(ctx, m)
}

// CountsChanged follows a change of the copy counts in use.
func (s *Set) CountsChanged() {
	s.views.refresh()
	s.claims.scheduleStep()
	s.standIns.schedule()
	s.opt.Signal.Notify()
}

// Report must succeed before the target reports that it is in sync under a map.
func (s *Set) Report(ctx context.Context, m *cmap.Map) error { return s.claims.report(ctx, m) }

// Unborn reports whether a disk was lost, and a map does not know the incarnation that began with the loss. No write
// may be accepted under such a map: it would fall between the claims of the lost disk and of its successor.
func (s *Set) Unborn(m *cmap.Map) bool { return s.losses.fences(m) }

// SetConfig changes the settings of all stores.
func (s *Set) SetConfig(c volume.Config) error { return s.stores.setConfig(c) }

// Config returns the settings of the stores.
func (s *Set) Config() *volume.Config { return s.stores.config.Load() }

// Disks returns all disks, also those out of service.
func (s *Set) Disks() []*Disk { return s.views.layout().disks }

// Live returns the arrangement that the views use, and the disks that are neither lost nor disabled in it. Each disk that
// a slot needs is one of those, or is missed by that arrangement.
func (s *Set) Live() (*mountpath.Arrangement, []*Disk) {
	l := s.views.layout()
	return l.arrangement, l.live
}

// Serving yields the disks that are in service, with their stores.
func (s *Set) Serving() iter.Seq2[*Disk, *volume.Store] { return s.views.serving() }

// Stores returns the stores that are in service.
func (s *Set) Stores() []*volume.Store {
	var stores []*volume.Store
	for _, store := range s.Serving() {
		stores = append(stores, store)
	}
	return stores
}

// Store returns the store of a mountpath. The error is of kind NotFound if it is no member.
func (s *Set) Store(id ais.MountpathID) (*volume.Store, error) {
	d, err := s.views.layout().member(id)
	if err != nil {
		return nil, err
	}
	return d.Serving()
}

// Arrangement returns the one that the views use.
func (s *Set) Arrangement() *mountpath.Arrangement { return s.views.layout().arrangement }
