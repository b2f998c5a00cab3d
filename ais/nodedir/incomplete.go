package nodedir

import (
	"encoding/json"
	"path/filepath"

	"github.com/ais/ais"
)

// incompleteBase is no field of the record, because older releases refuse unknown fields.
const incompleteBase = "incomplete"

// MarkIncomplete records that this node forms a cluster with the listed ones, by address.
func (d *Dir) MarkIncomplete(listed map[string]ais.NodeID) error {
	text, err := json.Marshal(listed)
	if err != nil {
		return err
	}
	if err := d.FS.WriteFileSync(filepath.Join(d.Path, incompleteBase), text); err != nil {
		return ais.Errorf(ais.Unavailable, "write %s: %w", incompleteBase, err)
	}
	return nil
}

// Expected returns what MarkIncomplete has recorded. It is nil after MarkComplete, or if the file is unreadable.
func (d *Dir) Expected() (listed map[string]ais.NodeID) {
	text, err := d.FS.ReadFile(filepath.Join(d.Path, incompleteBase))
	if err != nil || json.Unmarshal(text, &listed) != nil {
		return nil
	}
	return listed
}

// MarkComplete records that all have joined.
func (d *Dir) MarkComplete() error { return d.FS.Remove(filepath.Join(d.Path, incompleteBase)) }
