package volume

import (
	"errors"
	"io/fs"
	"path"
)

// Release 0.5.0 reads and writes only a file, and leaves the row of confirmation.go as it finds it. This is all that it
// needs. A release that drops these functions must give the row a new key, because 0.5.0 may have outdated the old one.

// RevivedName is an empty file in Options.Dir. It says that the store may point into coded sets which were freed.
// A rebuild and Store.DoubtSets write it, and Store.ConfirmSets removes it.
const RevivedName = "revived"

func (s *Store) revivedFile() string { return path.Join(s.opt.Dir, RevivedName) }

// withRevivedFile adds what 0.5.0 may have recorded to what the index says.
func (s *Store) withRevivedFile(c confirmation) confirmation {
	_, err := s.opt.FS.Stat(s.revivedFile())
	switch {
	case !errors.Is(err, fs.ErrNotExist):
		return setsDoubted
	case c == noConfirmation:
		return setsConfirmed
	default:
		return c
	}
}

// writeRevivedFile must succeed before an index without the row takes effect.
func (s *Store) writeRevivedFile() error { return s.writeFile(s.revivedFile(), nil) }

// updateRevivedFile follows the row. Only a recovery and the committer call it, so no two changes of the file overlap.
// It goes on after a failure, so that a full disk can return.
func (s *Store) updateRevivedFile(c confirmation) {
	_, err := s.opt.FS.Stat(s.revivedFile())
	switch {
	case c == setsConfirmed && !errors.Is(err, fs.ErrNotExist):
		_ = s.opt.FS.Remove(s.revivedFile()) // a file that stays costs one needless repair
	case c != setsConfirmed && err != nil:
		err = s.opt.FS.WriteFileSync(s.revivedFile(), nil)
		if err != nil {
			s.opt.Logger.Warn("cannot record for the previous release that references to coded sets need a check", "mountpath", s.opt.Mountpath, "err", err)
		}
	}
}
