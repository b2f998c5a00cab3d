package disk

import (
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// Filesystem identifies the storage under a directory. Usage.DeviceID does not, because each btrfs subvolume and each
// ZFS dataset has a device number of its own.
type Filesystem struct {
	// ID is equal for directories that share their disks and free space. It can change when they are mounted again.
	ID string
	// Pooled is set for a ZFS dataset, whose Usage.Total leaves out the space that other datasets use.
	Pooled bool
}

// FilesystemOf identifies the storage under dir. An FS with a method Filesystem(dir) is asked; for any other,
// Usage.DeviceID decides. It may hang with the disk.
func FilesystemOf(fsys FS, dir string) (Filesystem, error) {
	if f, ok := fsys.(interface {
		Filesystem(dir string) (Filesystem, error)
	}); ok {
		return f.Filesystem(dir)
	}
	return byDevice(fsys, dir)
}

func byDevice(fsys FS, dir string) (Filesystem, error) {
	u, err := fsys.Usage(dir)
	return Filesystem{ID: fmt.Sprint("device ", u.DeviceID)}, err
}

// Filesystem looks dir up in the mount table. The device number decides if /proc is missing or omits the mount,
// as in a chroot.
func (s osFS) Filesystem(dir string) (Filesystem, error) {
	fd, err := openRetry(dir, unix.O_PATH)
	if err != nil {
		return Filesystem{}, &fs.PathError{Op: "open", Path: dir, Err: err}
	}
	defer func() { _ = unix.Close(fd) }() // nothing was written
	var texts [2]string
	for i, name := range []string{fmt.Sprint("/proc/self/fdinfo/", fd), "/proc/self/mountinfo"} {
		text, err := os.ReadFile(name)
		if IsShortage(err) {
			return Filesystem{}, err
		}
		texts[i] = string(text)
	}
	if f, ok := byMount(texts[0], texts[1]); ok {
		return f, nil
	}
	return byDevice(s, dir)
}

// byMount identifies the btrfs filesystem or ZFS pool of an open file. proc(5) describes both formats.
func byMount(fdinfo, mountinfo string) (_ Filesystem, found bool) {
	_, mount, _ := strings.Cut(fdinfo, "mnt_id:")
	mount, _, _ = strings.Cut(strings.TrimSpace(mount), "\n")
	for line := range strings.Lines(mountinfo) {
		// id parent major:minor root mount-point options [tags...] - type source options
		fields := strings.Fields(line)
		separator := slices.Index(fields, "-")
		if separator < 6 || len(fields) < separator+3 || fields[0] != mount {
			continue
		}
		switch kind, source := fields[separator+1], fields[separator+2]; kind {
		case "btrfs": // the table has the number of the superblock, which all subvolumes share
			return Filesystem{ID: "btrfs " + fields[2]}, true
		case "zfs": // the source is pool[/dataset][@snapshot]
			return Filesystem{ID: "zfs " + source[:strings.IndexAny(source+"/", "/@")], Pooled: true}, true
		}
	}
	return Filesystem{}, false
}
