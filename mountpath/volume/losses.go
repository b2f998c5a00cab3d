package volume

import "github.com/ais/ais"

// LossesAfter adds to slots those that may have lost keys through damage that was found after an LSN. It returns the
// LSN of the last finding, or after if there is none. Findings outlast restarts.
//
// A write that fails while the store is open is a finding without slots, because it loses no acknowledged key.
func (s *Store) LossesAfter(after ais.LSN, slots *ais.SlotSet) ais.LSN {
	return s.facts.LossesAfter(after, slots)
}
