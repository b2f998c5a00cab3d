package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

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
	table, _ := os.ReadFile("/proc/self/mountinfo") // without it there is no mount
	m, isLeaf := leafMountOf(parseMounts(string(table)), existing)
	if !isLeaf || m.kind == "autofs" || !holdsNoFile(m.point) {
		return nil
	}
	blank := &BlankDisk{MountPoint: m.point}
	if m.root != "/" {
		blank.Obstacle = fmt.Errorf("%s is a bind mount or a subvolume, which may hide a disk that is not mounted", m.point)
	} else if err := unix.Access(existing, unix.W_OK); err != nil {
		blank.Obstacle = fmt.Errorf("the node's user cannot write to %s: %w", existing, err)
	}
	return blank
}

// mount is a line of the mount table.
type mount struct {
	root  string // the directory of the filesystem that is mounted
	point string
	kind  string
}

// parseMounts reads the format of /proc/self/mountinfo, which proc(5) describes.
func parseMounts(table string) (mounts []mount) {
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		separator := slices.Index(fields, "-")
		if separator < 6 || len(fields) < separator+2 {
			continue
		}
		point, err := strconv.Unquote(`"` + strings.ReplaceAll(fields[4], `"`, `\"`) + `"`) // it has octal escapes
		if err == nil {
			mounts = append(mounts, mount{root: fields[3], point: point, kind: fields[separator+1]})
		}
	}
	return mounts
}

// leafMountOf returns the mount that holds dir. isLeaf is false if there is none, or another is mounted below it.
func leafMountOf(mounts []mount, dir string) (found mount, isLeaf bool) {
	within := func(name, outer string) bool { return strings.HasPrefix(name+"/", strings.TrimSuffix(outer, "/")+"/") }
	for _, m := range mounts {
		if within(dir, m.point) && len(m.point) >= len(found.point) { // a later one at the same point covers the earlier
			found = m
		}
	}
	isBelow := func(m mount) bool { return m.point != found.point && within(m.point, found.point) }
	return found, found.point != "" && !slices.ContainsFunc(mounts, isBelow)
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
