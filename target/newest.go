package target

import (
	"github.com/ais/ais"
	"github.com/ais/ais/volume"
)

// checkNewest evaluates ais.Condition.IfNewest. found is the result of get-from-neighbor, or nil.
func checkNewest(tx *volume.Tx, found *finding, want *ais.Newest) (err error) {
	var newest *ais.Object
	switch {
	case want == nil:
		return nil
	case found == nil:
		newest, err = tx.Newest()
	case len(found.rows) == 0:
	case found.rows[0].record == nil:
		newest, err = tx.Version(found.rows[0].item.Version)
	default:
		newest = found.rows[0].object
	}
	got := ais.Newest{Absent: true}
	if newest != nil {
		got = ais.Newest{Version: newest.Version, ModifiedUnix: newest.ModifiedUnix}
	}
	if err == nil && got != *want {
		return ais.NounErrorf(ais.Precondition, ais.NounNewest, "the key has another newest version than expected")
	}
	return err
}
