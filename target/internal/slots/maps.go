package slots

import (
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

// Maps is the cluster map that a target uses, and a cache of placements. Only Table.Apply replaces the map.
type Maps struct {
	self   ais.NodeID
	newest atomic.Pointer[cmap.Map]
	memos  memos
}

// NewMaps begins with the newest map known at the start.
func NewMaps(self ais.NodeID, first *cmap.Map) *Maps {
	ms := &Maps{self: self}
	ms.newest.Store(first)
	return ms
}

// Load returns the newest map that was applied.
func (ms *Maps) Load() *cmap.Map { return ms.newest.Load() }

// Placement returns the memo of a map.
func (ms *Maps) Placement(m *cmap.Map) *cmap.Memo { return ms.memos.of(m, ms.self) }

// Standing is replica.Stand with a shared history.
func (ms *Maps) Standing(m *cmap.Map, slot ais.Slot, copies int) *replica.Standing {
	return standing(ms.Placement(m), slot, copies)
}

func standing(c *cmap.Memo, slot ais.Slot, copies int) *replica.Standing {
	return &replica.Standing{Map: c.Map(), Slot: slot, Copies: copies, Chain: c.Groups(slot, copies)}
}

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

// stampedAfter reports whether a stamp was given under a newer map than m.
func stampedAfter(stamp ais.Stamp, m *cmap.Map) bool { return momentOf(stamp) > momentOfMap(m) }

func momentOf(stamp ais.Stamp) replica.Moment {
	return replica.MomentOf(ais.Generation(stamp.Generation()), ais.MapVersion(stamp.MapVersion()))
}

func momentOfMap(m *cmap.Map) replica.Moment { return replica.MomentOf(m.Generation(), m.Version()) }
