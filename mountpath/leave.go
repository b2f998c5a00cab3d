package mountpath

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/ais/ais"
)

// Retire has no slots dealt to a mountpath any more: what lies there is to move away. Then Retired ends it.
func (s *Set) Retire(_ context.Context, id ais.MountpathID, detach bool) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	return s.change(nil, func(next *identity) error {
		r, err := next.known(id)
		if err != nil {
			return err
		}
		if !r.State.Readable() {
			return ais.Errorf(ais.Precondition, "mountpath %s is %s", r.Path, r.State)
		}
		before := next.enabled()
		if r.State = Disabling; detach {
			r.State = Detaching
		}
		if len(next.enabled()) == 0 {
			return ais.Errorf(ais.Precondition, "%s is the last mountpath that can hold slots", r.Path)
		}
		next.aimed(before)
		return nil
	})
}

func (id *identity) known(m ais.MountpathID) (*memberRecord, error) {
	if r := id.member(m); r != nil {
		return r, nil
	}
	return nil, ais.Errorf(ais.NotFound, "there is no mountpath %s", m)
}

// Retired takes a mountpath out of service on which no slot lies any more: it is disabled, or no member any more. The
// store there must be closed before. What a detached one leaves behind is taken off it, so that it can be used anew.
func (s *Set) Retired(ctx context.Context, id ais.MountpathID) error {
	s.changing.Lock()
	p := s.Arrangement().Path(id)
	detach, err := s.retired(id)
	s.changing.Unlock()
	if err != nil {
		return err
	}
	if detach {
		err = s.wipe(ctx, p) // the lock is held still: nobody uses the place meanwhile
	} else if s.opt.Private != "" {
		s.removePrivate(ctx, p)
	}
	s.release(ctx, p.Dir)
	return err
}

func (s *Set) retired(id ais.MountpathID) (detach bool, err error) {
	r, err := s.id.known(id)
	if err != nil {
		return false, err
	}
	detach = r.State == Detaching
	if r.State != Disabling && !detach || s.id.lies(id) {
		return false, ais.Errorf(ais.Precondition, "mountpath %s still holds slots", r.Path)
	}
	p := s.Arrangement().Path(id)
	err = s.change(nil, func(next *identity) error {
		if detach {
			next.remove(id)
		} else {
			next.member(id).State = Disabled
		}
		return nil
	})
	if err == nil {
		p.Disable(ais.Errorf(ais.Unavailable, "removed from service by an operator"))
	}
	return detach, err
}

// detachedMax bounds the places of which it is remembered that they were detached: the oldest is forgotten first.
const detachedMax = 256

// remove makes a mountpath a member no more, and remembers that its place was detached, unless another is there.
func (id *identity) remove(m ais.MountpathID) {
	dir := id.member(m).Path
	id.Mountpaths = slices.DeleteFunc(id.Mountpaths, func(r memberRecord) bool { return r.ID == m })
	id.Pins = slices.DeleteFunc(slices.Clone(id.Pins), func(r pinRecord) bool { return r.Mountpath == m })
	if slices.ContainsFunc(id.Mountpaths, func(r memberRecord) bool { return r.Path == dir }) || slices.Contains(id.Detached, dir) {
		return
	}
	if id.Detached = append(id.Detached, dir); len(id.Detached) > detachedMax {
		id.Detached = id.Detached[1:]
	}
}

// release gives the locks of directories back, so that their disks can be unmounted.
func (s *Set) release(ctx context.Context, dirs ...string) {
	locks := map[string]io.Closer{}
	s.changing.Lock()
	for _, dir := range dirs {
		if l := s.locks[dir]; l != nil {
			locks[dir] = l
			delete(s.locks, dir)
		}
	}
	s.changing.Unlock()
	unlockUnused(ctx, locks)
}

// wipe removes what ais has kept in the directory of a former member: the identity after all that is worth something, so
// that what is left after a crash is known. The volumes go just before it, or a new member there would inherit an index and a tick.
func (s *Set) wipe(ctx context.Context, p *Path) error {
	b, err := s.opt.FS.ReadFile(identityName(p.Dir))
	if err == nil {
		var id *identity
		if id, err = decodeIdentity(b); err == nil && (id.Mountpath != p.ID || id.Target != s.target) {
			err = ais.Errorf(ais.Precondition, "the directory holds mountpath %s", id.Mountpath)
		}
	}
	for _, kept := range [][]string{{identityBase, lockBase, volumesBase}, {identityBase, lockBase}} {
		if err == nil {
			err = s.clear(ctx, dataDir(p.Dir), kept...)
		}
		if err == nil {
			err = s.opt.FS.SyncDir(dataDir(p.Dir))
		}
	}
	for _, name := range []string{identityName(p.Dir), lockName(p.Dir), dataDir(p.Dir)} {
		if err == nil {
			if err = s.opt.FS.Remove(name); errors.Is(err, fs.ErrNotExist) {
				err = nil
			}
		}
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "mountpath %s is detached, but %s could not be removed: %w", p.Dir, dataDir(p.Dir), err)
	}
	return nil
}

// clear removes all that is in a directory but some names.
func (s *Set) clear(ctx context.Context, dir string, but ...string) error {
	names, err := s.opt.FS.List(dir)
	if err != nil {
		return err
	}
	for _, base := range names {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if slices.Contains(but, base) {
			continue
		}
		name := path.Join(dir, base)
		err := s.opt.FS.Remove(name)
		if err != nil && s.clear(ctx, name) == nil { // it was a directory
			err = s.opt.FS.Remove(name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Lose takes mountpaths out of service at once: they do not work, or are to go by force. held are the slots of which
// each held what no other one here has whole, since the newest map; Moved must not run meanwhile. With a new life, its
// epoch is given: everything that was said of the target before may be true no more. What the others hold of slots that
// come to lie on them by this counts for nothing, unless they had it as a further copy: the target gives it up before.
func (s *Set) Lose(ctx context.Context, lost map[ais.MountpathID]*ais.SlotSet, since ais.MapVersion, newLife bool) (ais.Epoch, error) {
	s.changing.Lock()
	var dirs []string
	s.losses++
	err := s.change(nil, func(next *identity) error {
		if newLife {
			if next.Epoch == ais.EpochMax {
				return ais.Errorf(ais.Exhausted, "the boot epoch has reached its maximum")
			}
			next.Epoch++
		}
		if len(lost) > 1 {
			next.Mirrored = 0 // the mirror may be among them
		}
		for _, id := range slices.Sorted(maps.Keys(lost)) {
			r, err := next.known(id)
			if err != nil {
				return err
			}
			if r.State.Readable() {
				dirs = append(dirs, r.Path)
			}
			next.lose(id, lost[id], since)
		}
		return nil
	})
	epoch := s.id.Epoch
	if err == nil {
		for id := range lost {
			s.Arrangement().Path(id).Disable(ais.Errorf(ais.Unavailable, "the mountpath is lost"))
		}
	}
	s.changing.Unlock()
	if err == nil {
		s.release(ctx, dirs...)
	}
	return epoch, err
}

// Forget makes a lost or disabled mountpath a member no more: an operator's word that what it held is lost. What a disabled one that
// held nothing of worth leaves behind is taken off it, so that it can be used anew, if its disk is there.
func (s *Set) Forget(ctx context.Context, id ais.MountpathID) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	p, empty := s.Arrangement().Path(id), false
	err := s.change(nil, func(next *identity) error {
		r, err := next.known(id)
		if err != nil {
			return err
		}
		if r.State.Readable() {
			return ais.Errorf(ais.Precondition, "mountpath %s is %s: detach it", r.Path, r.State)
		}
		empty = r.State == Disabled && !slices.ContainsFunc(s.Arrangement().Missed, func(m Missed) bool { return m.Mountpath == id })
		next.forget(r)
		next.remove(id)
		return nil
	})
	if err == nil && empty {
		if e := s.clean(ctx, p); e != nil {
			s.opt.Logger.Warn("cannot remove ais data from a detached mountpath", "mountpath", p.Dir, "err", e)
		}
	} else if err == nil && s.opt.Private != "" {
		s.removePrivate(ctx, p)
	}
	return err
}

// removePrivate removes Options.Private from a mountpath that an operator has taken out of service, if its disk is there.
func (s *Set) removePrivate(ctx context.Context, p *Path) {
	name := path.Join(p.Data(), s.opt.Private)
	failed, err := within(ctx, s.opt.Patience, nil, func() error {
		if p.Verify() != nil {
			return nil
		}
		return errors.Join(s.opt.FS.Remove(name), s.opt.FS.SyncDir(p.Data()))
	})
	if err = errors.Join(failed, err); err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.opt.Logger.Warn("cannot remove a file that may hold the cluster secret from a mountpath", "file", name, "err", err)
	}
}

// clean takes off what a mountpath that nobody uses has left behind. s.changing is held.
func (s *Set) clean(ctx context.Context, p *Path) error {
	failed, err := within(ctx, s.opt.Patience, nil, func() error {
		op := &opening{Options: &s.opt, locks: map[string]io.Closer{}}
		f, err := op.look(ctx, p.Dir)
		switch {
		case err != nil:
		case f.err != nil:
			err = f.err
		case f.held != nil:
			err = f.held
		default:
			err = s.wipe(ctx, p)
		}
		return errors.Join(err, letGoAll(op.locks))
	})
	return errors.Join(failed, err)
}

// Decline has a lost mountpath stay out until an operator enables it: it does not come back by itself.
func (s *Set) Decline(_ context.Context, id ais.MountpathID) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	return s.change(nil, func(next *identity) error {
		r, err := next.known(id)
		if err == nil && r.State == Lost {
			r.State = Disabled
		}
		return err
	})
}

// Returned notes that what a mountpath held of slots, when it was lost, has been brought together with what came since, or
// counts for nothing any more.
func (s *Set) Returned(_ context.Context, id ais.MountpathID, slots *ais.SlotSet) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	return s.change(nil, func(next *identity) error {
		r, err := next.known(id)
		if err == nil {
			r.recovered(slots)
		}
		return err
	})
}
