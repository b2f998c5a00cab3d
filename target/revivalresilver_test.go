package target

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
)

// The restored disk has the same stamps as the drained one, so the resilver finds nothing to copy.
func TestDrainWaitsUntilARestoredDiskHasLeftFreedSets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var resilvering atomic.Bool
		resilvering.Store(true)
		c := newSoleNode(t, false, &resilvering)
		defer c.end()
		node := c.nodes[1]
		order := slices.Clone(orderOf(node.target, c.slot(c.keys[0])))
		drained := order[0].Path
		restored := order[1].Path
		for _, spare := range order[2:] {
			c.loseDisk(1, spare.Path.ID)
			c.rest()
			c.rest()
		}
		snapshot := node.mem.Clone()
		c.freeAllSets()
		c.reclaim() // codes the objects again
		c.change((*cmap.Map).Touch)
		c.change((*cmap.Map).Touch)
		c.settled()

		node.crash(disk.KeepAll)
		for _, dir := range []string{restored.Data() + "/volumes", restored.Data() + "/index"} {
			c.must(node.mem.Rename(dir, dir+".newer"))
			copyTree(t, snapshot, node.mem, dir)
		}
		node.rewound = append(node.rewound, restored.ID)
		c.startWithoutShards() // so every repair fails
		c.sleep(townLife)
		c.taken[drained.ID] = true
		c.must(node.target.Disks().Retire(c.ctx, drained.ID, false, false))
		c.sleep(3 * townLife)

		c.finishRevival()
		if mountOf(node.target, drained.ID).Store() != nil {
			t.Error("the drain has not ended after the repair")
		}
	})
}

// startWithoutShards starts the sole node, which reads no shard until its coder is arranged.
func (c *spaceCycle) startWithoutShards() {
	c.locked(func() {
		equip := c.equip
		c.equip = func(node *citizen, o *Options, mux *transport.Mux, end *transport.Endpoint) {
			equip(node, o, mux, end)
			c.coder(node.id).Arrange(nil)
		}
	})
	c.revive(1)
}
