package diskset

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// rearrange makes the views use the newest arrangement, with a fresh disk if that is not nil. s.arranging is held.
func (s *Set) rearrange(fresh *Disk) *state {
	defer s.opt.Notify()
	return s.publish(nil, newLayout(s.opt.Paths.Arrangement(), s.Disks(), fresh))
}

// Attach takes a new directory into use.
func (s *Set) Attach(ctx context.Context, dir string) (ais.MountpathID, error) {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	p, err := s.opt.Paths.Attach(ctx, dir)
	if err != nil {
		return 0, err
	}
	return p.ID, s.admit(ctx, p)
}

// admit opens the store of a mountpath that is new or has returned. One that cannot be opened is lost again.
func (s *Set) admit(ctx context.Context, p *mountpath.Path) error {
	d := newDisk(p)
	_, err := s.open(ctx, d, false)
	if err != nil {
		p.Disable(err)
	}
	s.launch(d)
	if s.rearrange(d); err != nil {
		return err
	}
	s.Revived.Store(true)
	s.untidy.Store(true)
	return s.tidyUp(ctx)
}

// Retire drains a mountpath, and then disables or detaches it. With force it goes at once, as if its disk had died.
func (s *Set) Retire(ctx context.Context, id ais.MountpathID, detach, force bool) error {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	st := s.state()
	d := find(st.disks, id)
	switch {
	case d == nil:
		return ais.Errorf(ais.NotFound, "there is no mountpath %s", id)
	case !d.Path.State().Readable() && detach:
		if missed := st.arrangement.MissedOf(id); missed != nil && !force {
			return ais.Errorf(ais.Precondition, "mountpath %s is %s and may hold this node's only copy of data in %d slots: enable it, or forget it", d.Path.Dir, d.Path.State(), missed.Slots.Count())
		}
		return s.forget(ctx, id)
	case !d.Path.State().Readable(): // a lost one must not come back by itself
		return s.opt.Paths.Decline(ctx, id)
	case force && !s.serves(d):
		return ais.Errorf(ais.Precondition, "%s is the last mountpath in service", d.Path.Dir)
	case force:
		d.Path.Disable(ais.Errorf(ais.Unavailable, "forcibly removed from service by an operator"))
		if err := s.lose(ctx); err != nil {
			return err
		}
		if err := s.opt.Paths.Decline(ctx, id); err != nil || !detach || s.state().arrangement.MissedOf(id) != nil {
			return err // it stays on the list until other disks have what it alone held
		}
		return s.forget(ctx, id)
	}
	defer s.rearrange(nil)
	return s.opt.Paths.Retire(ctx, id, detach)
}

// Enable takes a mountpath into service again: at dir, if that is not empty.
func (s *Set) Enable(ctx context.Context, id ais.MountpathID, dir string) error {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	return s.enable(ctx, id, dir)
}

func (s *Set) enable(ctx context.Context, id ais.MountpathID, dir string) error {
	old := find(s.Disks(), id)
	if old == nil {
		return ais.Errorf(ais.NotFound, "there is no mountpath %s", id)
	}
	if !old.Path.State().Readable() {
		select {
		case <-old.ended:
		default:
			return ais.Errorf(ais.Unavailable, "mountpath %s still has unfinished operations: its disk is not responding", old.Path.Dir)
		}
	}
	p, err := s.opt.Paths.Enable(ctx, id, dir)
	if err != nil {
		return err
	}
	if p == old.Path {
		s.rearrange(nil)
		return nil
	}
	if s.opt.WentBack != nil && s.opt.WentBack(p) {
		if err := s.opt.Paths.Outdate(s.opt.Clock.Moment(), id); err != nil {
			p.Disable(err)
		}
	}
	return s.admit(ctx, p)
}

// Forget accepts that what only a lost mountpath held is gone.
func (s *Set) Forget(ctx context.Context, id ais.MountpathID) error {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	return s.forget(ctx, id)
}

func (s *Set) forget(ctx context.Context, id ais.MountpathID) error {
	defer s.rearrange(nil)
	return s.opt.Paths.Forget(ctx, id)
}

// Fail takes a mountpath out of service at once, and ends all waits for it, also if its disk never answers.
func (s *Set) Fail(id ais.MountpathID, reason error) {
	if d := find(s.Disks(), id); d != nil && d.Path.Err() == nil {
		d.Path.Disable(reason)
		d.abandon()
		s.disable(d, reason)
	}
}

// Restored declares that some disks, or all, may lack writes made under maps up to a version. Their records become outdated.
func (s *Set) Restored(_ context.Context, upTo ais.MapVersion, only ...ais.MountpathID) error {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	defer s.rearrange(nil)
	return s.opt.Paths.Outdate(ais.MapVersion(replica.MomentOf(s.state().m.Generation(), upTo)), only...)
}

// Rewound returns the disks that have gone back to before the target last reported that it is in sync.
func (s *Set) Rewound() (ids []ais.MountpathID) {
	inUse := s.opt.Buckets.InUse()
	for i, d := range s.state().live {
		if slices.ContainsFunc(s.opt.Scope, func(slot ais.Slot) bool { return s.View(slot, 1).Rewound(i, inUse) }) {
			ids = append(ids, d.Path.ID)
		}
	}
	return ids
}

// DiskStatus has the fields of target.MountStatus.
type DiskStatus struct {
	Path                             *mountpath.Path
	Stats                            volume.Stats
	Err                              error
	Leaving, Waiting, Failed, Missed int
}

// Status returns the state of all mountpaths.
func (s *Set) Status() []DiskStatus {
	st, waiting, failing := s.state(), s.resilver.waiting.Load(), ais.SlotSet{}
	s.resilver.locked(func() { failing = s.resilver.failing })
	all, of := make([]DiskStatus, len(st.disks)), map[*Disk]*DiskStatus{}
	for i, d := range st.disks {
		store, err := d.Serving()
		if all[i], of[d] = (DiskStatus{Path: d.Path, Err: err}), &all[i]; err == nil {
			all[i].Stats = store.Stats()
		}
		if missed := st.arrangement.MissedOf(d.Path.ID); missed != nil {
			all[i].Missed = missed.Slots.Count()
		}
	}
	for slot := range st.arrangement.Astray().All() {
		v := s.View(slot, 1)
		for i, d := range v.state.live {
			if x := of[d]; x != nil && v.Leaves(i) {
				x.Leaving, x.Waiting, x.Failed = x.Leaving+1, x.Waiting+int(bit(waiting != nil && waiting.Has(slot))), x.Failed+int(bit(failing.Has(slot)))
			}
		}
	}
	return all
}
