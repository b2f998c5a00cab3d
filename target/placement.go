package target

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
)

// placement returns the memo of a map.
func (t *Target) placement(m *cmap.Map) *cmap.Memo { return t.memos.Of(m, t.opt.Self) }

// standingOf is replica.Stand with a shared history.
func (t *Target) standingOf(m *cmap.Map, slot ais.Slot, copies int) *replica.Standing {
	return standing(t.placement(m), slot, copies)
}

func standing(c *cmap.Memo, slot ais.Slot, copies int) *replica.Standing {
	return &replica.Standing{Map: c.Map(), Slot: slot, Copies: copies, Chain: c.Groups(slot, copies)}
}
