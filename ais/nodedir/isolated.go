package nodedir

import (
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/ais/ais"
)

// A node that is declared restored may run beside its original, and the addresses in its map are then those of the
// original's cluster. It is *isolated*: it uses none of them. That outlasts the declaration, because a restored cluster
// that lacks one node keeps that node's address for good.

const isolatedBase = "isolated"

func (d *Dir) isolatedFile() string { return filepath.Join(d.Path, isolatedBase) }

// loadIsolation follows loadOrigin.
func (d *Dir) loadIsolation() error {
	_, err := d.Machine.FS.Stat(d.isolatedFile())
	switch {
	case err == nil:
		d.Isolated = true
	case !errors.Is(err, fs.ErrNotExist):
		return ais.Errorf(ais.Unavailable, "%w", err)
	case d.Origin() == Declared:
		return d.Isolate()
	}
	return nil
}

// Isolate makes this start and the later ones isolated, until EndIsolation.
func (d *Dir) Isolate() error {
	if err := d.FS.WriteFileSync(d.isolatedFile(), nil); err != nil {
		return ais.Errorf(ais.Unavailable, "record the restore: %w", err)
	}
	d.Isolated = true
	return nil
}

// EndIsolation lets the next start use the addresses in the map. It may be called while the node runs.
func (d *Dir) EndIsolation() error {
	if err := d.Machine.FS.Remove(d.isolatedFile()); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
