package target

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
)

// placement returns the memo of a map. Those of the last few versions are kept, because work under one map goes on
// after the next has arrived.
func (t *Target) placement(m *cmap.Map) *cmap.Memo {
	kept := &t.memos[uint64(m.Version())%uint64(len(t.memos))]
	c := kept.Load()
	if c == nil || c.Map() != m {
		c = cmap.NewMemo(m, t.opt.Self)
		kept.Store(c)
	}
	return c
}

// standingOf is replica.Stand with a shared history.
func (t *Target) standingOf(m *cmap.Map, slot ais.Slot, copies int) *replica.Standing {
	return standing(t.placement(m), slot, copies)
}

func standing(c *cmap.Memo, slot ais.Slot, copies int) *replica.Standing {
	return &replica.Standing{Map: c.Map(), Slot: slot, Copies: copies, Chain: c.Groups(slot, copies)}
}
