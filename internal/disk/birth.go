package disk

import (
	"errors"
	"io/fs"

	"golang.org/x/sys/unix"
)

// Birth tells a file from its copies. It survives a rename, a change of owner, and a move of the disk to another machine.
// A snapshot of the filesystem or of its device keeps it too.
type Birth struct {
	Inode    uint64 `json:"inode"`
	UnixNano int64  `json:"born"` // 0 if the filesystem does not record it
}

// Same prefers the time, because filesystems reuse inode numbers, and some change them at each mount.
func (b Birth) Same(other Birth) bool {
	if b.UnixNano != 0 && other.UnixNano != 0 {
		return b.UnixNano == other.UnixNano
	}
	return b.Inode == other.Inode
}

// HasBirths reports whether BirthOf works for a filesystem.
func HasBirths(fsys FS) bool { return fsys == OS() }

// BirthOf returns the birth of a file.
func BirthOf(fsys FS, name string) (Birth, error) {
	if !HasBirths(fsys) {
		return Birth{}, errors.ErrUnsupported
	}
	var x unix.Statx_t
	if unix.Statx(unix.AT_FDCWD, name, 0, unix.STATX_INO|unix.STATX_BTIME, &x) == nil && x.Mask&unix.STATX_BTIME != 0 {
		return Birth{Inode: x.Ino, UnixNano: x.Btime.Sec*1e9 + int64(x.Btime.Nsec)}, nil
	}
	var s unix.Stat_t
	if err := unix.Stat(name, &s); err != nil {
		return Birth{}, &fs.PathError{Op: "stat", Path: name, Err: err}
	}
	return Birth{Inode: s.Ino}, nil
}
