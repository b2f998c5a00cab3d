package target

import (
	"sync/atomic"
)

// lookupCount counts the searches of get-from-neighbor.
type lookupCount struct{ all, inconclusive atomic.Int64 }

func (c *lookupCount) note(err error) {
	c.all.Add(1)
	if err != nil {
		c.inconclusive.Add(1)
	}
}

// NeighborLookups reports how often, since the target was opened, get-from-neighbor has looked up a key, and how many
// of those lookups lacked the answer of a witness. Neither grows while the target is in sync.
func (t *Target) NeighborLookups() (all, inconclusive int64) {
	return t.lookups.all.Load(), t.lookups.inconclusive.Load()
}
