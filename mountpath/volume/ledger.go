package volume

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// Ledger keeps one claim for each slot of a store: the target's statement of which writes the store holds. The store
// does not interpret claims, and never changes one. It reports damage beside them. Reading needs no I/O, and works on a
// store that has ended.
type Ledger struct{ s *Store }

// Ledger returns the ledger of a store.
func (s *Store) Ledger() Ledger { return Ledger{s} }

// LedgerEntry is what a store knows about one slot.
type LedgerEntry struct {
	Claim string // empty if none was ever written
	// Damage identifies the last damage that may have hidden keys of the slot, or is 0. Records that arrived under the
	// map IntactFrom or a later one are not affected. That map is counted as in Mark.
	Damage     ais.LSN
	IntactFrom ais.MapVersion
	Counts     uint32 // bit c: the store holds records for c copies
}

// Entry returns the entry of a slot.
func (l Ledger) Entry(slot ais.Slot) (e LedgerEntry) {
	counts := l.counts(slot)
	c := l.s.facts.Claim(slot)
	return LedgerEntry{Claim: c.Text, Damage: c.Damage, IntactFrom: c.IntactFrom, Counts: counts}
}

func (l Ledger) counts(slot ais.Slot) (counts uint32) {
	if drops := l.s.drops; drops.left.Load() > 0 {
		drops.mu.Lock()
		gone := drops.whole.Has(slot)
		drops.mu.Unlock()
		if gone {
			return 0
		}
	}
	t := l.s.slots
	t.mu.Lock()
	defer t.mu.Unlock()
	for copies := uint8(1); t.counts.Load()>>copies != 0; copies++ {
		if filled := t.filled[copies]; filled != nil && filled.Has(slot) {
			counts |= 1 << copies
		}
	}
	return counts
}

// Purged reports whether the store has agreed to purge the tombstones of a slot up to a stamp.
func (l Ledger) Purged(slot ais.Slot, upTo ais.Stamp) bool { return l.s.facts.Purgeable(slot, upTo) }

// ClaimBytes returns how much of Stats.Live the claims of a store take. It reads the index.
func (s *Store) ClaimBytes() (bytes int64, err error) {
	if err := s.enter(); err != nil {
		return 0, err
	}
	defer s.leave()
	kind := byte(format.SystemClaims)
	err = s.forRange([]byte{spaceSystem, kind}, []byte{spaceSystem, kind + 1}, func(_, v []byte) error {
		row, err := decodeSystemRow(v)
		bytes += row.Place.Size
		return err
	})
	return bytes, err
}

// Write replaces the claims of slots durably, in one record.
func (l Ledger) Write(_ context.Context, claim string, slots *ais.SlotSet) error {
	if claim == "" {
		return ais.Errorf(ais.Invalid, "a claim must not be empty")
	}
	if err := l.s.enter(); err != nil {
		return err
	}
	defer l.s.leave()
	return l.s.writeSystem(&format.System{Kind: format.SystemClaims, Claim: claim, Slots: slots})
}
