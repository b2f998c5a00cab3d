package volume

import (
	"cmp"
	"slices"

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
	var l []HeldSlot
	kept := s.kept()
	for slot := range kept.All() {
		if s.clear(slot) != nil { // some of its buckets were given up
			return nil
		}
	}
	s.slots.mu.Lock()
	for k, st := range s.slots.digests {
		if st.Count > 0 && kept.Has(k.slot) {
			l = append(l, HeldSlot{Slot: k.slot, Copies: k.copies, Digest: st.Digest})
		}
	}
	s.slots.mu.Unlock()
	slices.SortFunc(l, func(a, b HeldSlot) int {
		return cmp.Or(cmp.Compare(a.Slot, b.Slot), cmp.Compare(a.Copies, b.Copies))
	})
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

// Occupied are the slots of which the store holds anything that was not given up, or that are marked here.
func (s *Store) Occupied() *ais.SlotSet {
	all := s.kept()
	s.systemMu.RLock()
	defer s.systemMu.RUnlock()
	for slot := range ais.Slots {
		if _, ok := s.mark(ais.Slot(slot)); ok {
			all.Add(ais.Slot(slot))
		}
	}
	return all
}

// held gives the slots of which anything is held.
func (t *slotTable) held() *ais.SlotSet {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := &ais.SlotSet{}
	for k, st := range t.digests {
		if st.Count > 0 {
			all.Add(k.slot)
		}
	}
	return all
}
