package mountpath

import (
	"cmp"
	"context"
	"io"
	"path"
	"slices"

	"github.com/ais/ais"
)

// change makes a change of the set durable, and then newest. A mountpath that does not take it is disabled: the target
// loses it then. fresh is a mountpath that takes the place of the one of its id, or is new: without it nothing changes.
// s.changing is held. What has begun is not ended by a context, for then nobody would know how the set is.
func (s *Set) change(fresh *Path, f func(*identity) error) error {
	if s.broken != nil {
		return s.broken
	}
	next := s.id.clone()
	if err := f(&next); err != nil {
		return err
	}
	if next.Revision = 0; next.Epoch == s.id.Epoch {
		next.Revision = s.id.Revision + 1
	}
	if n := len(next.Earlier); n > layoutsMax && n > len(s.id.Earlier) {
		return ais.Errorf(ais.Unavailable, "slots still use %d earlier disk layouts: wait for the resilver to move them", n-1)
	}
	paths := slices.Clone(s.Arrangement().Paths)
	var must, others []place
	if fresh != nil {
		must = []place{{id: fresh.ID, name: identityName(fresh.Dir), device: fresh.device.Load()}}
		if i := slices.IndexFunc(paths, func(p *Path) bool { return p.ID == fresh.ID }); i >= 0 {
			paths[i] = fresh
		} else {
			paths = append(paths, fresh)
		}
	}
	paths = slices.DeleteFunc(paths, func(p *Path) bool { return next.member(p.ID) == nil })
	for _, p := range paths {
		if p != fresh && next.member(p.ID).State.Readable() && p.Err() == nil {
			at := s.placeOf(p)
			at.mayLag = next.Epoch == s.id.Epoch
			others = append(others, at)
		}
	}
	if len(must)+len(others) == 0 {
		return ais.Errorf(ais.Unavailable, "no mountpath of target %s would be left in service", s.target)
	}
	failed, err := s.files.commit(next, fresh != nil && s.id.member(fresh.ID) == nil, must, others)
	if err != nil {
		s.takeBack(next.Revision)
		return err
	}
	for _, p := range paths {
		if e := failed[p.ID]; e != nil && p.Err() == nil {
			p.Disable(e)
			s.opt.Logger.Error("mountpath disabled", "mountpath", p.Dir, "id", p.ID, "err", e)
		}
	}
	if e := failed[0]; e != nil {
		s.opt.Logger.Error("cannot update the target's mountpath record", "err", e)
		if len(failed) == len(others)+1 && fresh == nil {
			s.broken = ais.Errorf(ais.Unavailable, "no mountpath of target %s can store the change: restart the target: %w", s.target, e)
			return s.broken
		}
	}
	s.id = next
	s.arrange(paths)
	return nil
}

// takeBack makes target.json newer than what a change that was not made has left.
func (s *Set) takeBack(revision uint64) {
	s.id.Revision = revision + 1
	if failed, err := s.files.write(s.id, s.files.record); err != nil || len(failed) > 0 {
		s.opt.Logger.Error("cannot roll back a failed mountpath change; it may take effect at the next start", "err", firstOf(err, failed))
	}
}

// AttachTo makes a new directory, absolute, a member of a pool, and gives it. In the main pool, slots are dealt to it
// from now on, and move there.
func (s *Set) AttachTo(ctx context.Context, dir string, pool Pool) (*Path, error) {
	if !path.IsAbs(dir) {
		return nil, ais.Errorf(ais.Invalid, "mountpath %q: want an absolute path", dir)
	}
	dir = path.Clean(dir)
	s.changing.Lock()
	defer s.changing.Unlock()
	for _, r := range s.id.Mountpaths {
		if r.Path == dir && r.State == Lost {
			return nil, ais.Errorf(ais.Exists, "mountpath %s is a failed disk: use 'ais storage mountpath replace' for a new disk at this path, or 'enable' if the old one works again", dir)
		}
		if r.Path == dir {
			return nil, ais.Errorf(ais.Exists, "mountpath %s is already attached: it is %s", dir, r.State)
		}
	}
	var p *Path
	err := s.take(ctx, dir, func(op *opening, f *finding) error {
		if err := s.checkNew(ctx, f, s.Paths()); err != nil {
			return err
		}
		next := s.id.clone()
		if err := next.add(f, pool, s.opt.NewID); err != nil {
			return err
		}
		if err := op.claim(ctx, dir); err != nil {
			return err
		}
		p = s.newPath(&next.Mountpaths[len(next.Mountpaths)-1])
		p.device.Store(f.device)
		p.filesystem = f.filesystem
		s.tryDirect(ctx, p)
		s.openAccount(p)
		return s.change(p, func(id *identity) error {
			before := id.enabled()
			id.Mountpaths = next.Mountpaths
			id.Detached = slices.DeleteFunc(id.Detached, func(d string) bool { return d == dir })
			id.aimed(before)
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	return p, nil
}

// checkNew says why what was found cannot become a mountpath beside some members. s.changing is held.
func (s *Set) checkNew(ctx context.Context, f *finding, members []*Path) error {
	if f.of(s.cluster, s.target) && s.id.member(f.identity.Mountpath) != nil {
		return ais.Errorf(ais.Exists, "%s is already mountpath %s of this target: enable it instead", f.dir, f.identity.Mountpath)
	}
	if err := f.fresh(&s.id); err != nil {
		return err
	}
	nested, err := within(ctx, s.opt.Patience, nil, func() error { return checkNesting(s.opt.FS, f, members) })
	return cmp.Or(err, nested)
}

// take locks a directory, finds out what is there, and has it taken into use. If it is not, the lock is given back.
func (s *Set) take(ctx context.Context, dir string, use func(*opening, *finding) error) error {
	if s.broken != nil {
		return s.broken
	}
	if s.locks[dir] != nil {
		return ais.Errorf(ais.Unavailable, "%s is still in use: try again", dir)
	}
	op := &opening{Options: &s.opt, locks: map[string]io.Closer{}}
	f, err := op.look(ctx, dir)
	if err == nil {
		err = f.err
	}
	if err == nil && f.held != nil {
		err = ais.Errorf(ais.Unavailable, "mountpath %s: %w", dir, f.held)
	}
	if err == nil {
		err = s.checkAlone(f)
	}
	if err == nil {
		err = use(op, f)
	}
	if err != nil {
		unlockUnused(ctx, op.locks)
		return err
	}
	s.locks[dir] = op.locks[dir]
	return nil
}

// checkAlone refuses a mountpath on the filesystem of another, unless that is allowed.
func (s *Set) checkAlone(f *finding) error {
	for _, p := range s.Arrangement().Paths {
		if !s.opt.AllowSharedFilesystem && p.State().Readable() && p.Err() == nil && f.collides(&s.id, p.device.Load(), p.filesystem) {
			return sharedError(p.Dir, f.dir)
		}
	}
	return nil
}

// Enable has slots dealt to a mountpath again that is disabled, or was lost and is there again: at the same place, or at
// dir if that is not "". It gives the mountpath as it is now. Nothing of what it holds counts, but what Missed names.
func (s *Set) Enable(ctx context.Context, id ais.MountpathID, dir string) (*Path, error) {
	s.changing.Lock()
	defer s.changing.Unlock()
	r, err := s.id.known(id)
	if err != nil {
		return nil, err
	}
	enable := func(next *identity) error {
		before := next.enabled()
		m := next.member(id)
		m.Returning = m.Returning || !m.State.Readable()
		if m.State = Enabled; dir != "" {
			m.Path = dir
		}
		next.aimed(before)
		return nil
	}
	if p := s.Arrangement().Path(id); r.State.Readable() {
		if dir = ""; r.State != Enabled {
			err = s.change(nil, enable)
		}
		if err == nil {
			err = p.Err()
		}
		return p, err
	}
	old := s.Arrangement().Path(id)
	if old.calls.Abandoned() && old.OldestCall() != 0 { // it could overwrite newer data
		return nil, ais.Errorf(ais.Unavailable, "mountpath %s still has unfinished operations: its disk is not responding", old.Dir)
	}
	if dir == "" {
		dir = r.Path
	}
	if !path.IsAbs(dir) {
		return nil, ais.Errorf(ais.Invalid, "mountpath %q: want an absolute path", dir)
	}
	dir = path.Clean(dir)
	var p *Path
	err = s.take(ctx, dir, func(_ *opening, f *finding) error {
		switch {
		case !f.of(s.cluster, s.target):
			return ais.Errorf(ais.Unavailable, "mountpath %s is not at %s: is its disk mounted?", id, dir)
		case f.identity.Mountpath != id:
			return ais.Errorf(ais.Unavailable, "mountpath %s is not at %s, which holds mountpath %s: mount its disk, or replace it", id, dir, f.identity.Mountpath)
		case f.identity.newer(&s.id):
			return ais.Errorf(ais.Precondition, "mountpath %s was used elsewhere after this target started: restart the target", dir)
		}
		p = s.newPath(&memberRecord{ID: id, Path: dir, Weight: r.Weight})
		p.device.Store(f.device)
		p.filesystem = f.filesystem
		p.size.Store(old.size.Load())
		p.slow.Store(old.slow.Load())
		s.tryDirect(ctx, p)
		s.openAccount(p)
		return s.change(p, enable)
	})
	if err != nil {
		return nil, err
	}
	return p, nil
}

// Moved notes that slots lie where they are to lie by the Aim of an arrangement: that for which they were copied. If slots
// are to lie otherwise by now, it is refused with kind Precondition.
func (s *Set) Moved(_ context.Context, by *Arrangement, slots *ais.SlotSet) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	if by.Aim != s.Arrangement().Aim {
		return ais.Errorf(ais.Precondition, "the assignment of slots to mountpaths has changed")
	}
	if len(by.Earlier) == 0 {
		return nil // all do
	}
	return s.change(nil, func(next *identity) error { next.moved(slots); return nil })
}
