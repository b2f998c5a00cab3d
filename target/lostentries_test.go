package target

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
)

func TestLostDiskKeepsSetsOnlyWithoutOtherWitnesses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1")
		defer c.end()
		c.storeCoded()
		c.locked(func() { c.filling.Enabled = false })
		lose := func(id ais.NodeID) {
			c.loseDisk(id, c.nodes[id].target.disks.Disks()[0].Path.ID)
			c.sleep(townLife + 2*vouchAgain)
		}
		first := c.nodes[1].target
		sets := []ais.SetID{0, ais.MakeSetID(1, 2, 1)}
		lose(1)
		if got := first.Refers(sets); !slices.Equal(got, []bool{true, false}) {
			t.Errorf("with one lost disk: got %v, want compaction to wait, and an unused set to go", got)
		}
		c.rest()
		c.verify("with one lost disk")
		lose(2)
		lose(3)
		if !first.Refers(sets)[1] {
			t.Error("a set may go although lost disks have the only entries of some slots")
		}
	})
}
