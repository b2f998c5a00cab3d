package disk

import (
	"errors"
	"io/fs"
	"path"

	"golang.org/x/sys/unix"
)

// A file's *birth* is a number that it keeps for life, and that no copy of it has. It survives a rename, a change of owner,
// a move of the disk to another machine, and a snapshot. A file that holds its own birth therefore recognizes its copies.

// HasBirths reports whether a filesystem is known to give its files births. Elsewhere they may all be 0.
func HasBirths(fsys FS) bool { return fsys == OS() }

// birth prefers the time of creation, because filesystems reuse inode numbers, and some change them at each mount.
func birth(f File) uint64 {
	fd, ok := f.Fd()
	if !ok {
		return 0
	}
	var x unix.Statx_t
	if unix.Statx(fd, "", unix.AT_EMPTY_PATH, unix.STATX_BTIME, &x) == nil && x.Mask&unix.STATX_BTIME != 0 && x.Btime.Sec != 0 {
		return uint64(x.Btime.Sec)*1e9 + uint64(x.Btime.Nsec)
	}
	var st unix.Stat_t
	if unix.Fstat(fd, &st) != nil {
		return 0
	}
	return st.Ino
}

// BirthOf returns the birth of a file.
func BirthOf(fsys FS, name string) (uint64, error) {
	f, err := fsys.OpenFile(name, ReadOnly)
	if err != nil {
		return 0, err
	}
	return birth(f), f.Close()
}

// WriteWithBirth durably replaces a file by a new one, whose content depends on its birth.
func WriteWithBirth(fsys FS, name string, content func(birth uint64) []byte) error {
	temporary := name + ".tmp"
	if err := fsys.Remove(temporary); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	f, err := fsys.OpenFile(temporary, Create)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(content(birth(f)), 0)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := fsys.Rename(temporary, name); err != nil {
		return err
	}
	return fsys.SyncDir(path.Dir(name))
}
