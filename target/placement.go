package target

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

// placement returns the memo of a map.
func (t *Target) placement(m *cmap.Map) *cmap.Memo { return t.cluster.Placement(m) }

// standingOf is replica.Stand with a shared history.
func (t *Target) standingOf(m *cmap.Map, slot ais.Slot, copies int) *replica.Standing {
	return t.cluster.Standing(m, slot, copies)
}
