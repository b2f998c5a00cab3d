package volume

import (
	"errors"
	"io/fs"
	"math"
	"path"

	"github.com/ais/ais/internal/disk"
)

// markedBirth is that of no file. MarkCopy writes it into the file "origin".
const markedBirth uint64 = math.MaxUint64

// MarkCopy makes the next opening treat a closed store as a copy, if the store provides for copies.
func MarkCopy(fsys disk.FS, dir string) error {
	name := path.Join(dir, originName)
	if _, err := fsys.Stat(name); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return fsys.WriteFileSync(name, encodeChecked(markedBirth))
}
