package erasure

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/spread"
)

// The first repair cannot fit, and fills the other nodes before the new one joins.
//
// The last percent of a disk has to hold many shards, as it does on a real one. The disks of a node end a few shards
// apart, and a set stays on a shared disk if the others are full.
func TestNodeIsReplacedInANearlyFullCluster(t *testing.T) {
	const diskBytes, fileBytes = 12 << 20, 3 * 4096
	const count = 3
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, count, 0)
		equip := func(id ais.NodeID) {
			n.attachSized(id, diskBytes)
			n.attachSized(id, diskBytes)
			n.attachSized(id, diskBytes)
			for _, shelf := range *n.nodes[id].shelves.Load() {
				shelf.Folder.Space().SetRepairing(true)
			}
		}
		for id := range ais.NodeID(count) {
			equip(id + 1)
		}
		data := bodies(1, 4, 4096)
		sets := n.encodeMany(count*3*diskBytes*85/100/(6*fileBytes), data)
		n.nodes[2].stop()
		delete(n.nodes, 2)
		n.setState(2, cmap.Down)
		n.setState(2, cmap.Out)
		n.tendAll(3)
		n.join(9, ais.RoleTarget, 0)
		equip(9)
		unfinished := func(set ais.SetID) bool {
			m := n.cluster.Load()
			found := n.nodes[1].takeStock(t.Context(), m, []ais.SetID{set}, forRepair, nil)
			return found.unavailable(0, 6) > 0 || spread.Improvable(m, set, found.of(0, 0))
		}
		for round := 0; slices.ContainsFunc(sets, unfinished); round++ {
			if round == 30 {
				t.Fatal("the repair stalls")
			}
			n.tendAll(1)
		}
	})
}
