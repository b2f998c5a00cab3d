package diskset

import (
	"testing"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/holding"
)

func TestEmptySlotsDoNotLowerTheEstimateOfARepair(t *testing.T) {
	two := holding.Only(2)
	var tally slotTally
	add := func(slots int, held, inSync holding.Counts) {
		v := &holding.Verdict{
			Facts:  holding.Facts{Position: &cmap.Position{}, Disks: []holding.Disk{{Held: held}}},
			Roles:  []holding.Role{{Replica: holding.All, InSync: inSync}},
			Member: two,
		}
		for range slots {
			tally.add(v, 0, two)
		}
	}
	add(4, two, two)
	add(100, holding.None, two)
	add(2, holding.None, holding.None)
	if got := tally.lackingBytes(4000); got != 2000 {
		t.Errorf("got %d lacking bytes, want 2000", got)
	}
}
