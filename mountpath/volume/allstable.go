package volume

import (
	"github.com/ais/ais"
)

// AllStable reports whether no entry of a slot is above the slot's commit watermark. It may answer false although none
// is. It reads the index once for each slot, and later answers from memory.
func (s *Store) AllStable(slot ais.Slot) bool {
	counts := s.HeldCounts()
	for copies := uint8(0); copies <= ais.CopiesMax; copies++ {
		if counts&(1<<copies) == 0 {
			continue
		}
		k := slotKey{slot, copies}
		stable, known := s.slots.allStable(k)
		if !known {
			newest, err := s.Newest(slot, copies)
			if err != nil {
				return false
			}
			s.slots.learnNewest(k, newest)
			stable, _ = s.slots.allStable(k)
		}
		if !stable {
			return false
		}
	}
	return true
}

// allStable compares the newest entry of a slot with its watermark. known is false until learnNewest: change sees only
// the entries that were added since the store opened.
func (t *slotTable) allStable(k slotKey) (stable, known bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	st := t.digests[k]
	if st == nil {
		return true, true
	}
	return !st.Stable.Less(st.newest), st.bounded
}

func (t *slotTable) learnNewest(k slotKey, newest ais.Stamp) {
	t.mu.Lock()
	defer t.mu.Unlock()
	st := t.state(k)
	if st.bounded = true; st.newest.Less(newest) {
		st.newest, st.exact = newest, false
	}
}
