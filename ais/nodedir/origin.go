package nodedir

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// The file "origin" holds its own birth (disk.BirthOf), so a copy of it describes another file. Each start and each stop makes it
// anew, so a restore that writes into the existing files is usually found too. A snapshot is not: MarkRestored is for those.
//
// A start that finds a copy leaves the file as it is until the cluster has acted on it, so a crash loses nothing.

const originBase = "origin"

// originFile is the content of the file, as JSON.
type originFile struct {
	Birth    uint64 `json:"birth,omitempty"`
	Restored bool   `json:"restored,omitempty"`
}

// Origin is where the files of a directory come from.
type Origin uint32

const (
	Original Origin = iota // as far as the node can tell
	Copied                 // the files were copied: from a backup, or to another disk
	Declared               // an operator, force-new or the recovery of a node alone has said that the state is restored
)

// Origin returns what Load has found, and Original after ClaimOrigin. Any goroutine may call it.
func (d *Dir) Origin() Origin { return Origin(d.origin.Load()) }

func (d *Dir) readOrigin() (Origin, error) {
	name := filepath.Join(d.Path, originBase)
	text, err := d.Machine.FS.ReadFile(name)
	var stored originFile
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return Original, nil
	case err != nil && !damaged(err):
		return Original, ais.Errorf(ais.Unavailable, "%w", err)
	case err != nil || json.Unmarshal(text, &stored) != nil:
		return Copied, nil
	case stored.Restored:
		return Declared, nil
	case !disk.HasBirths(d.Machine.FS):
		return Original, nil
	}
	birth, err := disk.BirthOf(d.Machine.FS, name)
	if err != nil {
		return Original, ais.Errorf(ais.Unavailable, "%w", err)
	}
	if birth != stored.Birth {
		return Copied, nil
	}
	return Original, nil
}

// MarkRestored makes the next start of a stopped node treat its directory as restored from a backup.
func MarkRestored(c Config) (err error) {
	d, err := Lock(c)
	if err != nil {
		return err
	}
	return errors.Join(d.declareRestored(), d.Close())
}

func (d *Dir) declareRestored() error {
	text, err := json.Marshal(originFile{Restored: true})
	if err == nil {
		err = d.FS.WriteFileSync(filepath.Join(d.Path, originBase), text)
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "record the restore: %w", err)
	}
	d.origin.Store(uint32(Declared))
	return nil
}

// ClaimOrigin makes the directory an original, now and again when it is closed.
func (d *Dir) ClaimOrigin() {
	if disk.HasBirths(d.Machine.FS) || d.Origin() != Original {
		if err := d.writeOrigin(); err != nil {
			d.Log.Warn("cannot record the origin of the node's directory", "err", err)
		}
	}
	d.origin.Store(uint32(Original))
	d.claimed.Store(true)
}

func (d *Dir) writeOrigin() error {
	fsys, name := d.Machine.FS, filepath.Join(d.Path, originBase)
	if !disk.HasBirths(fsys) {
		return errors.Join(fsys.Remove(name), fsys.SyncDir(d.Path))
	}
	return disk.WriteWithBirth(fsys, name, func(birth uint64) []byte {
		text, _ := json.Marshal(originFile{Birth: birth}) // it cannot fail
		return text
	})
}
