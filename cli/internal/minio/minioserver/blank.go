//go:build linux

package minioserver

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

const (
	sharedVariable = "AIS_ALLOW_SHARED_FILESYSTEM"
	sharedAdvice   = "Each of several drives needs a filesystem of its own; for a trial, set " + sharedVariable + "=true"
)

// blankRules decide whether a directory may become one of several drives.
type blankRules struct {
	root   string // a directory on the filesystem that has the mount points
	shared bool   // any filesystem will do
}

// check fails unless a directory is a mounted, blank disk. The error is Unavailable if mounting the disk would end it.
func (r blankRules) check(path string) error {
	entries, err := os.ReadDir(path)
	if errors.Is(err, fs.ErrNotExist) {
		return ais.Errorf(ais.Unavailable, "the drive %s does not exist: mount its disk, or create the directory on it", path)
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "cannot read the drive %s: %w", path, err)
	}
	if !r.shared {
		own, ownErr := disk.FilesystemOf(disk.OS(), path)
		root, rootErr := disk.FilesystemOf(disk.OS(), r.root)
		if err := errors.Join(ownErr, rootErr); err != nil {
			return ais.Errorf(ais.Unavailable, "cannot read the drive %s: %w", path, err)
		}
		if own == root {
			return ais.Errorf(ais.Unavailable, "the drive %s is on the root filesystem: is its disk mounted? %s", path, sharedAdvice)
		}
		if other := neighbourOf(path); other != "" {
			return ais.Errorf(ais.Unavailable, "the drive %s shares its filesystem with %s: is its disk mounted? %s", path, other, sharedAdvice)
		}
	}
	for _, e := range entries {
		// An interrupted first start or a detach may have left the folders of ais.
		if e.Name() == StateFolder || e.Name() == ".ais" || isOfBlankDisk(e.Name()) {
			continue
		}
		if name := filepath.Join(path, e.Name()); !e.IsDir() || holdsFiles(name) {
			return ais.Errorf(ais.Precondition, "the drive %s is not blank: it holds %s. Empty it, or take it off the line", path, name)
		}
	}
	return nil
}

func isOfBlankDisk(name string) bool {
	return name == "lost+found" || slices.Contains(placeholders[:], name)
}

// neighbourOf returns something beside a directory in the mount that holds it, or "". That tells the mount point of an absent
// disk from a folder on a blank one: /srv/disk1 has the neighbour /srv/disk2 until it is mounted, and /mnt/disk1/data has none.
func neighbourOf(path string) string {
	dir, err := filepath.EvalSymlinks(path)
	if err != nil {
		dir = path
	}
	for ; dir != filepath.Dir(dir) && !isMountPoint(dir); dir = filepath.Dir(dir) {
		entries, _ := os.ReadDir(filepath.Dir(dir)) // the node's user need not be able to list it
		for _, e := range entries {
			if e.Name() != filepath.Base(dir) && !isOfBlankDisk(e.Name()) {
				return filepath.Join(filepath.Dir(dir), e.Name())
			}
		}
	}
	return ""
}

// checkFirstStart fails unless all drives are present and blank. localPaths has those of all nodes of this machine.
func (r blankRules) checkFirstStart(drives []drive, localPaths []string) error {
	for _, d := range drives {
		if d.err != nil {
			return ais.Errorf(ais.Unavailable, "cannot read the drive %s: %w", d.path, d.err)
		}
		if err := r.check(d.path); err != nil {
			return err
		}
	}
	if r.shared {
		return nil
	}
	first := map[disk.Filesystem]string{}
	for _, path := range localPaths {
		filesystem, err := disk.FilesystemOf(disk.OS(), path)
		if err != nil {
			continue // it is another node's, which reports that
		}
		if other, taken := first[filesystem]; taken {
			return ais.Errorf(ais.Unavailable, "the drives %s and %s are on the same filesystem: are their disks mounted? %s", other, path, sharedAdvice)
		}
		first[filesystem] = path
	}
	return nil
}
