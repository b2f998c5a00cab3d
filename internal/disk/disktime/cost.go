package disktime

import (
	"slices"
	"time"
)

// Cost is how long an operation takes when nothing delays it: the least of its last durations. It is zero until enough of
// them are known. It is not safe for concurrent use.
type Cost struct{ last [8]time.Duration }

// Note adds the duration of one operation.
func (c *Cost) Note(took time.Duration) {
	copy(c.last[1:], c.last[:])
	c.last[0] = took
}

// Least returns the cost.
func (c *Cost) Least() time.Duration { return slices.Min(c.last[:]) }
