package control

import "github.com/ais/ais"

// copyCounts is the number of buckets by the copy count of their policy. Targets and the primary need the counts in use
// after every command and for every slot, so the state maintains them.
type copyCounts [ais.CopiesMax + 1]int

// PlainCopyCounts returns a set with bit c for each copy count c of the buckets that are not in CopyHistories.
func (v *View) PlainCopyCounts() (set uint32) {
	counts := v.usage.copies
	for _, h := range v.histories {
		counts[h.Wanted]--
	}
	for c, buckets := range counts {
		if buckets > 0 {
			set |= 1 << c
		}
	}
	return set
}
