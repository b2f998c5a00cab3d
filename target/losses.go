package target

import "github.com/ais/ais"

// LossesAfter returns the slots that may have lost keys through damage found after an LSN, and the LSN of the last finding.
func (t *Target) LossesAfter(after ais.LSN) (slots *ais.SlotSet, last ais.LSN) {
	slots, last = &ais.SlotSet{}, after
	for _, st := range t.disks.Stores() {
		last = max(last, st.LossesAfter(after, slots))
	}
	return slots, last
}
