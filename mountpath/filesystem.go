package mountpath

import (
	"errors"
	"io/fs"
	"path"

	"github.com/ais/ais/internal/disk"
)

// Filesystem is equal for the mountpaths in service that one disk failure would take together: directories and bind
// mounts of one filesystem, btrfs subvolumes, and datasets of one ZFS pool.
func (p *Path) Filesystem() string { return p.filesystem.ID }

// filesystemOf identifies the filesystem on which dir is stored, or would be if it were created.
func filesystemOf(fsys disk.FS, dir string) (disk.Filesystem, error) {
	f, err := disk.FilesystemOf(fsys, dir)
	if errors.Is(err, fs.ErrNotExist) && dir != path.Dir(dir) {
		return filesystemOf(fsys, path.Dir(dir))
	}
	return f, err
}

// collides reports whether f needs Options.AllowSharedFilesystem beside a member on the given device and filesystem.
// Releases accepted subvolumes and datasets without it, so a mountpath that is a member already is compared by device.
func (f *finding) collides(set *identity, device uint64, filesystem disk.Filesystem) bool {
	member := f.of(set.Cluster, set.Target) && set.member(f.identity.Mountpath) != nil
	return f.device == device || !member && f.filesystem == filesystem
}

// warnOfSharing logs each mountpath in service that is on the filesystem of an earlier one.
func (s *Set) warnOfSharing() {
	first := map[string]*Path{}
	for _, p := range s.Paths() {
		switch other := first[p.Filesystem()]; {
		case p.Err() != nil:
		case other == nil:
			first[p.Filesystem()] = p
		case !s.opt.AllowSharedFilesystem:
			s.opt.Logger.Warn("two mountpaths are on the same filesystem and count as one disk; detach one of them",
				"mountpath", p.Dir, "other", other.Dir)
		}
	}
}

// addPoolUsage adds to the total of each ZFS dataset what the other datasets of its pool use. The mountpaths of a pool
// then report one size, as those of any other shared filesystem do.
func addPoolUsage(paths []*Path, all []PathUsage) {
	used := map[disk.Filesystem]map[uint64]int64{} // by pool and dataset
	for i, p := range paths {
		if u := all[i]; u.Err == nil && p.filesystem.Pooled {
			if used[p.filesystem] == nil {
				used[p.filesystem] = map[uint64]int64{}
			}
			used[p.filesystem][u.DeviceID] = u.Total - u.Free
		}
	}
	for i, p := range paths {
		for dataset, bytes := range used[p.filesystem] {
			if u := &all[i]; u.Err == nil && dataset != u.DeviceID {
				u.Total += bytes
			}
		}
	}
}
