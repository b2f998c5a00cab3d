package mountpath

import (
	"path/filepath"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// InDataFolderOn reports whether an existing directory is the folder that ais owns on some mountpath, or lies below one.
func InDataFolderOn(fsys disk.FS, dir string) bool {
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = disk.FollowLinks(fsys, dir)
	}
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if filepath.Base(dir) != dataBase {
			continue
		}
		if _, err := fsys.Stat(identityName(filepath.Dir(dir))); err == nil {
			return true
		}
	}
	return false
}

// resolve follows the symbolic links in the part of a path that exists, and returns that part too.
func resolve(fsys disk.FS, dir string) (resolved, existing string) {
	if found, err := disk.FollowLinks(fsys, dir); err == nil || dir == filepath.Dir(dir) {
		return found, found
	}
	resolved, existing = resolve(fsys, filepath.Dir(dir))
	return filepath.Join(resolved, filepath.Base(dir)), existing
}

func contains(outer, inner string) bool {
	return strings.HasPrefix(inner+"/", strings.TrimSuffix(outer, "/")+"/")
}

// IsBelow reports whether the mountpath's directory is dir, or is inside it.
func (p *Path) IsBelow(dir string) bool { return contains(dir, p.Dir) }

// checkDataFolders refuses two mountpaths of which one is in the other's data folder, which a detach deletes.
func checkDataFolders(a, b string) error {
	for _, pair := range [][2]string{{a, b}, {b, a}} {
		if outer, inner := pair[0], pair[1]; contains(dataDir(outer), inner) {
			return ais.Errorf(ais.Invalid, "%s is inside %s, which is deleted when mountpath %s is detached: choose another directory", inner, dataDir(outer), outer)
		}
	}
	return nil
}

// checkNesting refuses to attach a directory that could be deleted with another mountpath, or another with it. A
// filesystem of its own may be mounted below a mountpath. It may hang with a disk.
func checkNesting(fsys disk.FS, f *finding, members []*Path) error {
	dir, existing := resolve(fsys, f.dir)
	for _, p := range members {
		other := p.Dir
		if p.Err() == nil {
			other, _ = resolve(fsys, other)
		}
		if err := checkDataFolders(dir, other); err != nil {
			return err
		}
		if p.filesystem == f.filesystem && (contains(dir, other) || contains(other, dir)) {
			return ais.Errorf(ais.Invalid, "%s and mountpath %s are nested, so deleting the outer directory would destroy both: choose a directory beside it", f.dir, p.Dir)
		}
	}
	if InDataFolderOn(fsys, existing) {
		return ais.Errorf(ais.Invalid, "%s is inside the %s folder of a mountpath, which is deleted when that is detached: choose another directory", f.dir, dataBase)
	}
	return nil
}
