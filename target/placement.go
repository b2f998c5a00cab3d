package target

import (
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
)

// memos keeps the memos of the last few maps, because work under one map goes on after the next has arrived. Several
// maps can have the same version: trimming the history and settling keep it.
type memos struct {
	kept [4]atomic.Pointer[cmap.Memo]
	made atomic.Uint64
}

func (ms *memos) of(m *cmap.Map, self ais.NodeID) *cmap.Memo {
	for i := range ms.kept {
		if c := ms.kept[i].Load(); c != nil && c.Map() == m {
			return c
		}
	}
	c := cmap.NewMemo(m, self)
	ms.kept[ms.made.Add(1)%uint64(len(ms.kept))].Store(c)
	return c
}

// placement returns the memo of a map.
func (t *Target) placement(m *cmap.Map) *cmap.Memo { return t.memos.of(m, t.opt.Self) }

// standingOf is replica.Stand with a shared history.
func (t *Target) standingOf(m *cmap.Map, slot ais.Slot, copies int) *replica.Standing {
	return standing(t.placement(m), slot, copies)
}

func standing(c *cmap.Memo, slot ais.Slot, copies int) *replica.Standing {
	return &replica.Standing{Map: c.Map(), Slot: slot, Copies: copies, Chain: c.Groups(slot, copies)}
}
