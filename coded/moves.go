package coded

import (
	"context"
	"time"

	"github.com/ais/ais"
)

// Moves can take days, and nothing else is found or freed meanwhile. So they give way to a new review, but only after
// some time, or frequent news would stop them altogether.
const (
	// movesBeforeChange is the least time before a change of the map or the disks, which may have lost shards.
	movesBeforeChange = 2 * time.Second
	// movesBeforeHurt is the same for single sets, and hurtFactor how many reviews could be done in that time.
	movesBeforeHurt = time.Minute
	hurtFactor      = 10
)

// moveSets transfers sets, the oldest first, until there is news. The next review then finds the rest. review is how
// long the last one took.
func (s *Sets) moveSets(ctx context.Context, slots int, sets []ais.SetID, review time.Duration, move func(ais.SetID) error) error {
	s.sortByAge(sets)
	began := time.Now()
	givesWay := func() bool {
		moved := time.Since(began)
		if s.changed.Load() {
			return moved >= max(movesBeforeChange, review)
		}
		return moved >= max(movesBeforeHurt, hurtFactor*review) && s.anyHurt()
	}
	begun, err := s.transfer(ctx, slots, sets, givesWay, move)
	if begun < len(sets) {
		s.Changed()
	}
	return err
}

func (s *Sets) anyHurt() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.hurt) > 0
}
