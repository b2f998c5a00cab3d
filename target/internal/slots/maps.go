package slots

import (
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Memos keeps the memos of the last few maps, because work under one map goes on after the next has arrived. Several
// maps can have the same version: trimming the history and settling keep it.
type Memos struct {
	kept [4]atomic.Pointer[cmap.Memo]
	made atomic.Uint64
}

// Of returns the memo of a map.
func (ms *Memos) Of(m *cmap.Map, self ais.NodeID) *cmap.Memo {
	for i := range ms.kept {
		if c := ms.kept[i].Load(); c != nil && c.Map() == m {
			return c
		}
	}
	c := cmap.NewMemo(m, self)
	ms.kept[ms.made.Add(1)%uint64(len(ms.kept))].Store(c)
	return c
}
