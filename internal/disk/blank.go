package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// blankEntriesMax bounds the search for a file. A new filesystem has hardly any directory.
const blankEntriesMax = 1000

// BlankDisk is a mount without a file.
type BlankDisk struct {
	MountPoint string
	// Obstacle says why it may not be a new disk, or cannot be used. It is nil for a whole filesystem that this process can write.
	Obstacle error
}

// BlankDiskAt returns the mount in which dir is or would be created, if that holds no file and no other mount. Otherwise
// it returns nil, as it does for a simulated filesystem. It changes nothing, and may hang with the disk.
func BlankDiskAt(fsys FS, dir string) *BlankDisk {
	if fsys != OS() {
		return nil
	}
	existing, err := filepath.EvalSymlinks(dir)
	for errors.Is(err, fs.ErrNotExist) && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
		existing, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return nil
	}
	m, isLeaf := leafMountOf(readMounts(), existing)
	if !isLeaf || m.kind == "autofs" || !holdsNoFile(m.Point) {
		return nil
	}
	blank := &BlankDisk{MountPoint: m.Point}
	if m.root != "/" {
		blank.Obstacle = fmt.Errorf("%s is a bind mount or a subvolume, which may hide a disk that is not mounted", m.Point)
	} else if err := unix.Access(existing, unix.W_OK); err != nil {
		blank.Obstacle = fmt.Errorf("the node's user cannot write to %s: %w", existing, err)
	}
	return blank
}

// holdsNoFile reports whether a tree has only directories. Only root can look into the lost+found that mkfs makes.
func holdsNoFile(top string) bool {
	entries := 0
	err := filepath.WalkDir(top, func(name string, e fs.DirEntry, err error) error {
		entries++
		switch {
		case errors.Is(err, fs.ErrPermission) && name == filepath.Join(top, "lost+found"):
			return nil
		case err == nil && (!e.IsDir() || entries > blankEntriesMax):
			return fs.ErrExist
		}
		return err
	})
	return err == nil
}
