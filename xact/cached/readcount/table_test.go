package readcount

import (
	"strconv"
	"testing"

	"github.com/ais/ais"
)

func TestAFrequentKeyOutlastsAScan(t *testing.T) {
	const scanned, every = 5 * keysMax, 1024
	var table Table
	for i := range scanned {
		table.Add(strconv.Itoa(i), 0)
		if i%every == 0 {
			table.Add("frequent", 1)
		}
	}
	table.Fade(0.5)
	counts, total := table.Counts(func(slot ais.Slot) bool { return slot == 1 })
	const reads, lost = scanned / every, scanned / keysMax
	if got := 2 * counts[KeyOf("frequent")]; got < reads-lost || got > reads || len(counts) != 1 {
		t.Errorf("got %v reads among %d keys, want %d to %d of one key", got, len(counts), reads-lost, reads)
	}
	if 2*total != scanned+reads || len(table.keys) > keysMax {
		t.Errorf("got a total of %v in %d keys, want %d in at most %d", 2*total, len(table.keys), scanned+reads, keysMax)
	}
}
