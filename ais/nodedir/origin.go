package nodedir

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// The file "origin" holds its own disk.Birth, so a copy of it describes another file. Each start and each stop makes it
// anew, so a restore that writes into the existing files is usually found too. A snapshot is not: MarkRestored is for those.
//
// A start that finds a copy leaves the file as it is until the cluster has acted on it, so a crash loses nothing.

const originBase = "origin"

// originFile is the content of the file, as JSON.
type originFile struct {
	disk.Birth
	Restored bool `json:"restored,omitempty"`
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
	if !birth.Same(stored.Birth) {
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

// writeOrigin cannot use WriteFileSync, because the content depends on the new file.
func (d *Dir) writeOrigin() error {
	fsys, name := d.Machine.FS, filepath.Join(d.Path, originBase)
	if !disk.HasBirths(fsys) {
		return errors.Join(fsys.Remove(name), fsys.SyncDir(d.Path))
	}
	temporary := name + ".tmp"
	_ = fsys.Remove(temporary) // a crash may have left it; if it stays, the creation fails
	file, err := fsys.OpenFile(temporary, disk.Create)
	if err != nil {
		return err
	}
	if err := errors.Join(writeBirth(fsys, temporary, file), file.Close()); err != nil {
		return err
	}
	if err := fsys.Rename(temporary, name); err != nil {
		return err
	}
	return fsys.SyncDir(d.Path)
}

func writeBirth(fsys disk.FS, name string, file disk.File) error {
	birth, err := disk.BirthOf(fsys, name)
	if err != nil {
		return err
	}
	text, err := json.Marshal(originFile{Birth: birth})
	if err != nil {
		return err
	}
	if _, err := file.WriteAt(text, 0); err != nil {
		return err
	}
	return file.Sync()
}
