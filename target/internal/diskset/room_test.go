package diskset

import (
	"testing"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/claims"
)

func TestEmptySlotsDoNotLowerTheEstimateOfARepair(t *testing.T) {
	two := claims.Only(2)
	var tally slotTally
	add := func(slots int, held, inSync claims.Counts) {
		v := &claims.Verdict{
			Facts:  claims.Facts{Position: &cmap.Position{}, Disks: []claims.Disk{{Held: held}}},
			Roles:  []claims.Role{{Replica: claims.All, InSync: inSync}},
			Member: two,
		}
		for range slots {
			tally.add(v, 0, two)
		}
	}
	add(4, two, two)
	add(100, claims.None, two)
	add(2, claims.None, claims.None)
	if got := tally.lackingBytes(4000); got != 2000 {
		t.Errorf("got %d lacking bytes, want 2000", got)
	}
}
