package disk

import (
	"errors"
	"io/fs"
	"path"

	"golang.org/x/sys/unix"
)

// A file's *birth* is a number that it keeps for life, and that no copy of it has. It survives a rename, a change of owner,
// a move of the disk to another machine, and a snapshot. A file that holds its own birth therefore recognizes its copies.
//
// The size of the number tells its kind: a time of creation in Unix nanoseconds, an inode number, or 0 for none.

// leastTime is in 2001, and above the inode numbers of the filesystems that keep them.
const leastTime = 1e18

// HasBirths reports whether files are on real filesystems, which may give them births. Elsewhere all births are 0.
func HasBirths(fsys FS) bool { return fsys == OS() }

// birth prefers the time of creation, because filesystems reuse inode numbers. It takes only what a filesystem is known
// to keep: FUSE programs and network mounts make up numbers, and mergerfs has others after each mount.
func birth(f File) uint64 {
	fd, ok := f.Fd()
	var system unix.Statfs_t
	if !ok || unix.Fstatfs(fd, &system) != nil || uint32(system.Type) == unix.FUSE_SUPER_MAGIC {
		return 0
	}
	var x unix.Statx_t
	if unix.Statx(fd, "", unix.AT_EMPTY_PATH, unix.STATX_BTIME, &x) == nil && x.Mask&unix.STATX_BTIME != 0 && x.Btime.Sec != 0 {
		return uint64(x.Btime.Sec)*1e9 + uint64(x.Btime.Nsec)
	}
	var st unix.Stat_t
	if !keepsInodeNumbers(uint32(system.Type)) || unix.Fstat(fd, &st) != nil {
		return 0
	}
	return st.Ino
}

func keepsInodeNumbers(magic uint32) bool {
	const zfsMagic = 0x2fc12fc1
	switch magic {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC, unix.TMPFS_MAGIC, zfsMagic:
		return true
	}
	return false
}

// Provenance is what the birth of a file says about it.
type Provenance uint8

const (
	Unproven Provenance = iota // one of the two births is missing, or they are of different kinds
	Native                     // it is the file that was written
	Copied
)

// ProvenanceOf compares the birth of a file with the one that it has recorded. Simulated files have the birth 0, and keep it.
func ProvenanceOf(fsys FS, name string, recorded uint64) (Provenance, error) {
	f, err := fsys.OpenFile(name, ReadOnly)
	if err != nil {
		return Unproven, err
	}
	_, isReal := f.Fd()
	switch {
	case isReal:
		return compareBirths(recorded, birth(f)), f.Close()
	case recorded == 0:
		return Native, f.Close()
	}
	return Copied, f.Close()
}

func compareBirths(recorded, now uint64) Provenance {
	switch {
	case recorded == 0 || now == 0 || (recorded < leastTime) != (now < leastTime):
		return Unproven
	case recorded == now:
		return Native
	}
	return Copied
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
