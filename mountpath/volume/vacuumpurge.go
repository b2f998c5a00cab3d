package volume

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// purgedTo is up to which stamp the tombstones of all slots may go of which anything is held.
func (s *Store) purgedTo() ais.Stamp {
	return s.facts.PurgedTo(s.slots.held())
}

// SlotStamp is a stamp of one slot.
type SlotStamp struct {
	Slot ais.Slot
	UpTo ais.Stamp
}

// Purge records durably, in one record, that the tombstones of slots up to a stamp each are needed by
// nobody: every copy is whole, and nothing older can come from elsewhere. Vacuum then lets them go.
func (s *Store) Purge(ctx context.Context, l []SlotStamp) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	y := &format.System{Kind: format.SystemPurges}
	for _, x := range l {
		if n := len(y.Purges); n > 0 && y.Purges[n-1].UpTo == x.UpTo && x.Slot > 0 && y.Purges[n-1].To == x.Slot-1 {
			y.Purges[n-1].To = x.Slot
			continue
		}
		y.Purges = append(y.Purges, format.Purge{From: x.Slot, To: x.Slot, UpTo: x.UpTo})
	}
	isNew := func(x SlotStamp) bool { return !s.facts.Purgeable(x.Slot, x.UpTo) }
	if !slices.ContainsFunc(l, isNew) {
		return nil
	}
	return s.writeSystem(y)
}
