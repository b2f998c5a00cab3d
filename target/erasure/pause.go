package erasure

import (
	"slices"

	"github.com/ais/ais"
)

// SetPaused says whether a disk of this node is away and expected back. Meanwhile the shards that the node lacks are not
// rebuilt. Set it before Arrange removes the disk's shelf, and clear it after Arrange has added it again.
func (s *Sets) SetPaused(paused bool) {
	if s.paused.Swap(paused) != paused {
		s.unheard.Store(true)
		s.Changed()
	}
}

// awaitDisks takes out the missing shards that may be on a paused disk of their holder. The plan may name another
// holder than the map, because that disk is missing.
func (t *todo) awaitDisks(paused, mapped, planned []ais.NodeID) {
	for i := range planned {
		if slices.Contains(paused, mapped[i]) || slices.Contains(paused, planned[i]) {
			t.lost &^= t.gone & (1 << i)
		}
	}
}
