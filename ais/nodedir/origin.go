package nodedir

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

// The file "origin" holds its own birth (disk.BirthOf), so a copy of it describes another file. Each start and each stop makes it
// anew, so a restore that writes into the existing files is usually found too. A snapshot is not: MarkRestored is for those.
//
// Some filesystems give no births. Nothing counts as a copy there. But files that no orderly stop has left may be those of a
// live copy, so a node alone skips ids as it does for one.
//
// A start that finds a copy leaves the file as it is until the cluster has acted on it, so a crash loses nothing.

const originBase = "origin"

// originFile is the content of the file, as JSON.
type originFile struct {
	Birth    uint64 `json:"birth,omitempty"`
	Stopped  bool   `json:"stopped,omitempty"` // it was written at an orderly stop
	Restored bool   `json:"restored,omitempty"`
	Marked   bool   `json:"marked,omitempty"` // an operator has said so, which covers the mountpaths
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

// HasEntered reports whether a start in dir has come so far that the node was a part of its cluster.
func HasEntered(fsys disk.FS, dir string) bool {
	_, err := fsys.Stat(filepath.Join(dir, originBase))
	return err == nil
}

// loadOrigin sets the origin, marked and unproven.
func (d *Dir) loadOrigin() error {
	name := filepath.Join(d.Path, originBase)
	text, err := d.Machine.FS.ReadFile(name)
	var stored originFile
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil && !damaged(err):
		return ais.Errorf(ais.Unavailable, "%w", err)
	case err != nil || json.Unmarshal(text, &stored) != nil:
		d.origin.Store(uint32(Copied))
		return nil
	case stored.Restored:
		d.origin.Store(uint32(Declared))
		d.marked = stored.Marked
		return nil
	case !disk.HasBirths(d.Machine.FS):
		return nil
	}
	provenance, err := disk.ProvenanceOf(d.Machine.FS, name, stored.Birth)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "%w", err)
	}
	if provenance == disk.Copied {
		d.origin.Store(uint32(Copied))
	}
	d.unproven = provenance == disk.Unproven && !stored.Stopped
	return nil
}

// MarkRestored makes the next start of a stopped node treat its directory and its mountpaths as restored from a backup.
// It leaves the mountpaths to that start, because the directory of a copy names those of the original.
func MarkRestored(c Config) (err error) {
	d, err := Lock(c)
	if err != nil {
		return err
	}
	d.marked = true
	return errors.Join(d.declareRestored(), d.Close())
}

func (d *Dir) declareRestored() error {
	text, err := json.Marshal(originFile{Restored: true, Marked: d.marked})
	if err == nil {
		err = d.FS.WriteFileSync(filepath.Join(d.Path, originBase), text)
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "record the restore: %w", err)
	}
	d.origin.Store(uint32(Declared))
	return nil
}

// prepareCopiedStores tells the stores of the open mountpaths what the directory knows of its origin.
func (d *Dir) prepareCopiedStores() (err error) {
	mayBeCopy := d.Origin() != Original || d.unproven && d.Alone
	for _, p := range d.Disks.Paths() {
		if p.Err() != nil {
			continue
		}
		if d.marked {
			err = errors.Join(err, volume.MarkCopy(p.FS, p.Data()))
		}
		if mayBeCopy && isWithin(p.Dir, d.Path) { // it was copied with the directory
			err = errors.Join(err, volume.DisownSeparateIndex(p.FS, p.Data()))
		}
	}
	return err
}

// ClaimOrigin makes the directory an original, now and again when it is closed.
func (d *Dir) ClaimOrigin() { d.claimOrigin(false) }

func (d *Dir) claimOrigin(stopped bool) {
	if disk.HasBirths(d.Machine.FS) || d.Origin() != Original {
		if err := d.writeOrigin(stopped); err != nil {
			d.Log.Warn("cannot record the origin of the node's directory", "err", err)
		}
	}
	d.origin.Store(uint32(Original))
	d.claimed.Store(true)
}

func (d *Dir) writeOrigin(stopped bool) error {
	fsys, name := d.Machine.FS, filepath.Join(d.Path, originBase)
	if !disk.HasBirths(fsys) {
		return errors.Join(fsys.Remove(name), fsys.SyncDir(d.Path))
	}
	return disk.WriteWithBirth(fsys, name, func(birth uint64) []byte {
		text, _ := json.Marshal(originFile{Birth: birth, Stopped: stopped}) // it cannot fail
		return text
	})
}
