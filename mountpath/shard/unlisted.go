package shard

import (
	"errors"
	"io/fs"
	"path"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// OpenUnlisted returns a folder for reading while Open lists the directory, which may take a minute on a full hard
// disk. It has only the shards that Discover has found, and must not be written to. It does not use the disk.
func OpenUnlisted(o Options) *Folder {
	f := newFolder(o)
	f.catalog.unused = true
	return f
}

// Discover looks for the file of a shard in a folder of OpenUnlisted, and reports whether the folder has it now.
func (f *Folder) Discover(v ais.VolumeID) bool {
	if f.Has(v) {
		return true
	}
	_, err := f.opt.FS.Stat(f.name(v))
	return err == nil && f.replace(v, &row{id: v})
}

// OnDisk reports whether a mountpath may have the file of a shard, even a retired one. dir is as in Options.
func OnDisk(files disk.FS, dir string, v ais.VolumeID) bool {
	_, err := files.Stat(path.Join(dir, folderBase, v.String()+fileSuffix))
	return !errors.Is(err, fs.ErrNotExist)
}
