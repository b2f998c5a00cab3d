package mountpath

import (
	"cmp"
	"context"
	"io"
	"path"
	"slices"

	"github.com/ais/ais"
)

// trialBase is the directory by which CheckReplacement tries a write.
const trialBase = ".ais-trial"

// CheckReplacement says why what is at the place of a mountpath could not be attached once that is forgotten. It leaves
// no file there, so a blank disk stays blank.
func (s *Set) CheckReplacement(ctx context.Context, old *Path) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	unlocking := s.opt
	unlocking.Lock = nil // a lock is a file
	op := &opening{Options: &unlocking, locks: map[string]io.Closer{}}
	f, err := op.look(ctx, old.Dir)
	switch {
	case err != nil:
		return err
	case f.err != nil:
		return f.err
	case f.identity != nil && f.identity.Mountpath == old.ID:
		return ais.Errorf(ais.Precondition, "%s still holds the old disk: mount the new one there, or enable the old one", old.Dir)
	}
	if err := s.checkAlone(f); err != nil {
		return err
	}
	others := slices.DeleteFunc(slices.Clone(s.Paths()), func(p *Path) bool { return p.ID == old.ID })
	if err := s.checkNew(ctx, f, others); err != nil {
		return err
	}
	refusal, err := within(ctx, s.opt.Patience, nil, func() error { return s.tryReplacement(f) })
	return cmp.Or(err, refusal)
}

// tryReplacement refuses an empty mount point, and a disk that takes no write. It may hang with the disk.
func (s *Set) tryReplacement(f *finding) error {
	if root, err := s.opt.FS.Usage("/"); err == nil && root.DeviceID == f.device && !s.opt.AllowSharedFilesystem {
		return ais.Errorf(ais.Precondition, "%s is on the root filesystem: mount the new disk there; "+
			"to use the directory as it is, detach the old disk and attach it", f.dir)
	}
	trial := path.Join(f.dir, trialBase)
	err := s.opt.FS.MkdirAll(trial)
	if err == nil {
		err = s.opt.FS.Remove(trial)
	}
	if err != nil {
		return ais.Errorf(ais.Precondition, "the node's user cannot write to %s: %w", f.dir, err)
	}
	return nil
}
