package volume

import (
	"math/bits"

	"github.com/ais/ais"
)

// HeldSlot is what a store holds of a slot, for one count of copies.
type HeldSlot struct {
	Slot   ais.Slot
	Copies uint8
	Digest Digest
}

// HeldSlots gives the slots of which the store holds anything, in order of slot and copies: none once the
// store has stopped. It does not look into the index: a node goes by no new map before it has asked for them.
func (s *Store) HeldSlots() []HeldSlot {
	if s.enter() != nil {
		return nil
	}
	defer s.leave()
	kept := s.kept()
	l := make([]HeldSlot, 0, kept.Count())
	for slot := range kept.All() {
		if s.clear(slot) != nil { // some of its buckets were given up
			return nil
		}
	}
	counts := s.HeldCounts()
	for slot := range kept.All() {
		for left := counts; left != 0; left &= left - 1 {
			k := slotKey{slot, uint8(bits.TrailingZeros32(left))}
			if d := s.slots.get(k); d.Count > 0 { // one at a time, because every write needs the table's lock
				l = append(l, HeldSlot{Slot: slot, Copies: k.copies, Digest: d})
			}
		}
	}
	return l
}

// kept are the slots with rows in the index that were not given up.
func (s *Store) kept() *ais.SlotSet {
	all := s.slots.held()
	s.drops.mu.Lock()
	defer s.drops.mu.Unlock()
	for w := range all {
		all[w] &^= s.drops.whole[w] // its rows are on their way out
	}
	return all
}

// held gives the slots of which anything is held.
func (t *slotTable) held() *ais.SlotSet {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := &ais.SlotSet{}
	for _, set := range &t.filled {
		if set == nil {
			continue
		}
		for w := range all {
			all[w] |= set[w]
		}
	}
	return all
}

// noteCount keeps filled in step with a digest's count. The caller holds mu, or is recovery.
func (t *slotTable) noteCount(k slotKey, count uint64) {
	if t.filled[k.copies] == nil {
		t.filled[k.copies] = &ais.SlotSet{}
	}
	if count > 0 {
		t.filled[k.copies].Add(k.slot)
	} else {
		t.filled[k.copies].Remove(k.slot)
	}
}
