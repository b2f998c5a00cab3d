package node

import (
	"path/filepath"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
)

// checkIndexDir keeps a node from rebuilding all of its indexes only because their device is not mounted yet.
func (c *Config) checkIndexDir(fsys disk.FS) error {
	if c.IndexDir == "" {
		return nil
	}
	if _, err := fsys.List(c.IndexDir); err != nil {
		return ais.Errorf(ais.Unavailable, "index-dir: %w; mount its device or create the directory, or remove the setting to rebuild the indexes on the mountpaths", err)
	}
	if mountpath.InDataFolderOn(fsys, c.IndexDir) { // an index that moves removes its old directory, which could contain the new one
		return ais.Errorf(ais.Invalid, "index-dir: %s is inside the .ais folder of a mountpath: choose a directory outside it", c.IndexDir)
	}
	return nil
}

// openIndexDevice returns where the indexes belong, and removes those of detached mountpaths from there.
func (n *node) openIndexDevice() volume.IndexDevice {
	d := volume.IndexDevice{FS: n.indexFS, Dir: n.cfg.IndexDir, Refuge: filepath.Join(n.cfg.Dir, "index")}
	var members []ais.MountpathID
	for _, p := range n.dir.Disks.Paths() {
		members = append(members, p.ID)
	}
	if err := d.RemoveOthers(n.dir.Disks.Target(), members); err != nil {
		n.log.Warn("cannot remove the indexes of former mountpaths", "dir", d.Dir, "err", err)
	}
	return d
}
