package nodedir

import (
	"path/filepath"

	"github.com/ais/ais"
)

// incompleteBase is an empty file. It is no field of the record, because older releases refuse unknown fields.
const incompleteBase = "incomplete"

// MarkIncomplete records that this node forms a cluster with those of its bootstrap list.
func (d *Dir) MarkIncomplete() error {
	if err := d.FS.WriteFileSync(filepath.Join(d.Path, incompleteBase), nil); err != nil {
		return ais.Errorf(ais.Unavailable, "write %s: %w", incompleteBase, err)
	}
	return nil
}

// Incomplete reports whether the node still expects some of them to join.
func (d *Dir) Incomplete() bool {
	_, err := d.FS.ReadFile(filepath.Join(d.Path, incompleteBase))
	return err == nil
}

// MarkComplete records that all have joined.
func (d *Dir) MarkComplete() error { return d.FS.Remove(filepath.Join(d.Path, incompleteBase)) }
