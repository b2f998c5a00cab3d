package erasure

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
)

// Moves can take days, and nothing else is found or freed meanwhile. So they give way to a new review, but only after
// some time, or frequent news would stop them altogether.
const (
	// movesBeforeChange is the least time before a change of the map or the disks, which may have lost shards.
	movesBeforeChange = 2 * time.Second
	// movesBeforeReview is the time without one. A review can miss a loss, as when a holder does not answer.
	movesBeforeReview = time.Minute
	reviewFactor      = 10 // so reviews take a small part of the time
)

// moveSets transfers sets, the oldest first, until a review is due, which then finds the rest. review is how
// long the last one took. It reports whether any move has succeeded.
func (s *Sets) moveSets(ctx context.Context, slots int, sets []ais.SetID, review time.Duration, move func(ais.SetID) error) (bool, error) {
	s.sortByAge(sets)
	sets = slices.Compact(sets)
	began := time.Now()
	givesWay := func() bool {
		moved := time.Since(began)
		if s.changed.Load() {
			return moved >= max(movesBeforeChange, review)
		}
		return moved >= max(movesBeforeReview, reviewFactor*review)
	}
	var succeeded atomic.Bool
	begun, err := s.transfer(ctx, slots, sets, givesWay, func(set ais.SetID) error {
		err := move(set)
		if err == nil {
			succeeded.Store(true)
		}
		return err
	})
	if begun < len(sets) {
		s.Changed()
	}
	return succeeded.Load(), err
}
