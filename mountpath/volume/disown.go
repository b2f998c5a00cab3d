package volume

import (
	"errors"
	"io/fs"

	"github.com/ais/ais/internal/disk"
)

// DisownSeparateIndex removes the link from a closed store to an index on a separate device, if it has one. A copy of a
// store needs that: it would otherwise move the index of the original, and delete it there.
func DisownSeparateIndex(fsys disk.FS, dir string) error {
	own := indexPlace{fs: fsys, dir: dir}
	err := fsys.Remove(own.link())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return errors.Join(err, fsys.SyncDir(own.index()))
}
