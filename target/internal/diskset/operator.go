package diskset

import (
	"context"
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/mountpath"
)

// The unexported methods in this file are called with the arranging lock held.

// Attach takes a new directory into use.
func (s *Set) Attach(ctx context.Context, dir string, pool mountpath.Pool) (ais.MountpathID, error) {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	if err := s.stores.checkStarted(); err != nil {
		return 0, err
	}
	p, err := s.opt.Paths.AttachTo(ctx, dir, pool)
	if err != nil {
		return 0, err
	}
	return p.ID, s.admit(ctx, p)
}

// SetPool puts a mountpath into a pool. The resilver does the rest.
func (s *Set) SetPool(ctx context.Context, id ais.MountpathID, pool mountpath.Pool) error {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	if d := find(s.Disks(), id); d != nil && d.Path.Pool() != pool {
		d.fresh.Store(true)
	}
	err := s.opt.Paths.SetPool(ctx, id, pool)
	s.views.rearrange()
	return err
}

// SetShares is that of mountpath.Set. The resilver does the rest.
func (s *Set) SetShares(shares mountpath.Shares) {
	s.opt.Paths.SetShares(shares)
	s.opt.Signal.Notify()
}

// admit opens the store of a mountpath that is new or has returned. One that cannot be opened is lost again.
func (s *Set) admit(ctx context.Context, p *mountpath.Path) error {
	d, err := s.stores.openAndLaunch(ctx, p, func() error {
		s.opt.Logger.Warn("the disks may lack acknowledged writes: a mountpath has returned with shorter volumes", "mountpath", p.Dir)
		invariant.Mark(s.opt.Logger, invariant.Event{Step: invariant.RestoreFound})
		s.giveUp(p.ID)
		return s.opt.Paths.Outdate(s.opt.Clock.Moment(), p.ID)
	})
	end := s.revivals.begin() // only now, because no backfill ends during a revival
	defer end()
	s.restoreWatermarks(d)
	s.views.rearrange(d)
	if d.absence.opens.Load() {
		return nil // it is paused, and returns when its store has opened
	}
	if err != nil {
		return err
	}
	s.opt.Node.Returned()
	s.claims.scheduleStep()
	err = s.claims.stepIfDue(ctx)
	state := s.pauses.end(d, s.opt.Now())
	if state != mountpath.Enabled { // it has paused while it was being drained
		err = errors.Join(err, s.opt.Paths.Retire(ctx, p.ID, state == mountpath.Detaching))
	}
	s.views.rearrange()
	return err
}

// Retire drains a mountpath, and then disables or detaches it. With force it goes at once, as if its disk had died.
func (s *Set) Retire(ctx context.Context, id ais.MountpathID, detach, force bool) error {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	d, err := s.views.layout().member(id)
	if err != nil {
		return err
	}
	if !detach || force { // a detach may be refused
		s.giveUp(id)
	}
	switch {
	case !d.recordedLive() && detach:
		return s.detachOffline(ctx, d, force)
	case !d.recordedLive():
		return s.opt.Paths.Decline(ctx, id) // a lost one must not come back by itself
	case force:
		return s.retireAtOnce(ctx, d, detach)
	default:
		err := s.opt.Paths.Retire(ctx, id, detach) // the resilver does the rest
		s.views.rearrange()
		return err
	}
}

// detachOffline detaches a disk that is lost or disabled.
func (s *Set) detachOffline(ctx context.Context, d *Disk, force bool) error {
	loss := s.Arrangement().MissedOf(d.Path.ID)
	if loss != nil && !force {
		return ais.Errorf(ais.Precondition, "mountpath %s is %s and may hold this node's only copy of data in %d slots: enable it, or forget it",
			d.Path.Dir, d.Path.State(), loss.Slots.Count())
	}
	return s.forget(ctx, d.Path.ID)
}

// retireAtOnce takes a disk out of service without draining it.
func (s *Set) retireAtOnce(ctx context.Context, d *Disk, detach bool) error {
	if !s.views.layout().otherInService(d) {
		return ais.Errorf(ais.Precondition, "%s is the last mountpath in service", d.Path.Dir)
	}
	d.Path.Disable(ais.Errorf(ais.Unavailable, "forcibly removed from service by an operator"))
	if err := s.losses.record(ctx); err != nil {
		return err
	}
	if err := s.opt.Paths.Decline(ctx, d.Path.ID); err != nil {
		return err
	}
	// It stays a member until other disks have what it alone held.
	needed := s.Arrangement().MissedOf(d.Path.ID) != nil
	if !detach || needed {
		return nil
	}
	return s.forget(ctx, d.Path.ID)
}

// Enable takes a mountpath into service again: at dir, if that is not empty.
func (s *Set) Enable(ctx context.Context, id ais.MountpathID, dir string) error {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	if s.stores.stopped() {
		return ais.Errorf(ais.Unavailable, "the target has stopped")
	}
	return s.enable(ctx, id, dir)
}

func (s *Set) enable(ctx context.Context, id ais.MountpathID, dir string) error {
	if err := s.stores.checkStarted(); err != nil {
		return err
	}
	old, err := s.views.layout().member(id)
	if err != nil {
		return err
	}
	if old.absence.opens.Load() {
		return ais.Errorf(ais.Unavailable, "%w; it returns by itself", old.Path.Err())
	}
	if !old.recordedLive() && !old.hasEnded() {
		return ais.Errorf(ais.Unavailable, "mountpath %s still has unfinished operations: its disk is not responding", old.Path.Dir)
	}
	p, err := s.opt.Paths.Enable(ctx, id, dir)
	if err != nil {
		return err
	}
	if p == old.Path { // it has not left service, and keeps its store
		s.views.rearrange()
		return nil
	}
	if s.opt.Node.WentBack(p) {
		s.giveUp(id)
		if err := s.opt.Paths.Outdate(s.opt.Clock.Moment(), id); err != nil {
			p.Disable(err)
		}
	}
	return s.admit(ctx, p)
}

// reenable enables those lost mountpaths that are there again.
func (s *Set) reenable(ctx context.Context, lost []*Disk) {
	for _, d := range lost {
		loss := s.Arrangement().MissedOf(d.Path.ID)
		if err := s.enable(ctx, d.Path.ID, ""); err != nil {
			s.opt.Logger.Warn("cannot re-enable a lost mountpath", "mountpath", d.Path.Dir, "err", err)
			continue
		}
		if slices.Contains(s.Paused(), d.Path.ID) {
			continue
		}
		if loss != nil {
			s.pauses.resume(loss, s.opt.Now())
		}
		s.opt.Logger.Info("lost mountpath is back in service", "mountpath", d.Path.Dir)
	}
}

// Forget accepts that what only a lost mountpath held is gone.
func (s *Set) Forget(ctx context.Context, id ais.MountpathID) error {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	return s.forget(ctx, id)
}

func (s *Set) forget(ctx context.Context, id ais.MountpathID) error {
	err := s.opt.Paths.Forget(ctx, id)
	if err == nil {
		s.giveUp(id)
	}
	s.views.rearrange()
	return err
}

// Fail takes a mountpath out of service at once, and ends all waits for it, also if its disk never answers. It takes no
// lock, because the holder may be waiting for that disk.
func (s *Set) Fail(id ais.MountpathID, reason error) {
	s.giveUp(id)
	p := s.opt.Paths.Arrangement().Path(id)
	if p != nil && p.Err() == nil {
		s.takeOut(p, reason)
	}
}

// takeOut needs no lock. The store of the mountpath may still be opening, and then it has no Disk in the layout.
func (s *Set) takeOut(p *mountpath.Path, reason error) {
	p.Disable(reason) // first, because the waits end with this error
	if d := find(s.Disks(), p.ID); d != nil && d.Path == p {
		d.abandon()
		s.stores.disable(d, reason)
	}
	p.Abandon()
}
