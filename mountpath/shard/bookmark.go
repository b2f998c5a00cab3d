package shard

import (
	"path"
	"strconv"

	"github.com/ais/ais"
)

// bookmarkBase is the file in Options.Dir that holds the bookmark, in hexadecimal.
const bookmarkBase = "shards.bookmark"

// Bookmark returns the id of the last SetBookmark, or 0. It reads the disk.
func (f *Folder) Bookmark() ais.SetID {
	b, err := f.opt.FS.ReadFile(path.Join(f.opt.Dir, bookmarkBase))
	if err != nil {
		return 0
	}
	id, err := strconv.ParseUint(string(b), 16, 64)
	if err != nil {
		return 0
	}
	set, _ := ais.VolumeID(id).Shard()
	return set
}

// SetBookmark records where a walk through the sets is to go on after a restart. Calls must not overlap.
func (f *Folder) SetBookmark(set ais.SetID) error {
	name := path.Join(f.opt.Dir, bookmarkBase)
	return diskError(name, f.opt.FS.WriteFileSync(name, []byte(set.String())))
}
