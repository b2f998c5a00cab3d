package space

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"path"
	"syscall"

	"github.com/ais/ais/internal/disk"
)

const (
	sparesDir  = "ballast.spare"
	sparesMax  = 32
	sparesPart = 128 // of a small filesystem
)

// Spares are empty, preallocated files for the writes that the ballast could not save. One is renamed to the file that
// is needed, so its blocks are never free, and no other program can take them. They do not count as free space.
type Spares struct{ a *Account }

// Spares returns those in the directory of the account.
func (a *Account) Spares() Spares { return Spares{a} }

// SizeBytes is the size of each.
func (s Spares) SizeBytes() int64 { return blocks(min(s.a.Total()/2048, pieceMax)) }

// Bytes is the size of all, as of the last Tend or Take.
func (s Spares) Bytes() int64 { return s.a.spares.Load() * s.SizeBytes() }

func (s Spares) wanted() int {
	return int(min(s.a.Total()/sparesPart/max(s.SizeBytes(), 1), sparesMax))
}

// kept is how many a priority leaves to higher ones.
func (s Spares) kept(p Priority) int {
	switch p {
	case System:
		return 0
	case Reclaim:
		return s.wanted() / 4
	}
	return s.wanted() / 4 * 3
}

func (s Spares) dir() string { return path.Join(s.a.dir, sparesDir) }

func (s Spares) list() ([]string, error) {
	names, err := s.a.fs.List(s.dir())
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	if err == nil {
		s.a.spares.Store(int64(len(names)))
	}
	return names, err
}

// Left reports whether a priority could take one, as of the last Tend or Take.
func (s Spares) Left(p Priority) bool { return int(s.a.spares.Load()) > s.kept(p) }

// Tend replaces those that were taken, while clients have room. It preallocates those that exist too, because files from
// a backup or a crash may have no blocks. One goroutine at a time calls it.
func (s Spares) Tend() error {
	found := s.survey()
	if s.a.sparesSettled.stillHolds(found, s.SizeBytes()) {
		return nil
	}
	s.a.sparesSettled = survey{}
	err := s.complete(found.room)
	if err == nil && s.survey() == found { // else the next call looks at what has changed
		s.a.sparesSettled = found
	}
	return err
}

func (s Spares) survey() survey {
	room := s.a.Room(Client) >= s.a.ballastWanted()+int64(s.wanted())*s.SizeBytes()
	return survey{total: s.a.Total(), free: s.a.reported.Load(), wanted: int64(s.wanted()) - s.a.spares.Load(), room: room}
}

func (s Spares) complete(room bool) error {
	names, err := s.list()
	size := s.SizeBytes()
	complete := len(names) >= s.wanted() && s.a.spareBytes.Load() == size
	if err != nil || complete || !room {
		return err
	}
	for _, name := range names {
		if err := s.a.preallocate(path.Join(s.dir(), name), size, 0); err != nil {
			return err
		}
	}
	s.a.spareBytes.Store(size)
	for range s.wanted() - len(names) {
		if err := s.add(); err != nil {
			return err
		}
	}
	return errors.Join(s.a.fs.SyncDir(s.dir()), s.a.fs.SyncDir(s.a.dir), s.a.Refresh())
}

func (s Spares) add() error {
	if err := s.a.fs.MkdirAll(s.dir()); err != nil {
		return err
	}
	name := path.Join(s.dir(), rand.Text())
	f, err := s.a.fs.OpenFile(name, disk.Create)
	if err != nil {
		return err
	}
	if err := errors.Join(f.Preallocate(0, s.SizeBytes()), f.Sync(), f.Close()); err != nil {
		return errors.Join(err, s.a.fs.Remove(name))
	}
	s.a.spares.Add(1)
	return nil
}

// Take renames one and opens it, for a write of so many bytes. The caller syncs the new name. If none is left for the
// priority, or they are too small, the error is ENOSPC.
func (s Spares) Take(p Priority, name string, bytes int64) (disk.File, error) {
	names, listErr := s.list()
	if err := errors.Join(listErr, s.a.Refresh()); err != nil {
		return nil, err
	}
	for ; len(names) > s.kept(p) && bytes <= s.SizeBytes(); names = names[1:] {
		err := s.a.fs.Rename(path.Join(s.dir(), names[0]), name)
		if errors.Is(err, fs.ErrNotExist) { // another writer was quicker
			continue
		}
		if err == nil {
			s.a.spares.Add(-1)
			err = s.a.fs.SyncDir(s.dir()) // a file with data must not be a spare after a crash
		}
		if err != nil {
			return nil, err
		}
		return s.a.fs.OpenFile(name, disk.ReadWrite)
	}
	return nil, &fs.PathError{Op: "create", Path: name, Err: syscall.ENOSPC}
}

// WriteFileSync is that of disk.FS, into a spare.
func (s Spares) WriteFileSync(name string, data []byte) error {
	temporary := name + ".tmp"
	f, err := s.Take(System, temporary, int64(len(data)))
	if err != nil {
		return err
	}
	_, err = f.WriteAt(data, 0)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := s.a.fs.Rename(temporary, name); err != nil {
		return err
	}
	return s.a.fs.SyncDir(path.Dir(name))
}
