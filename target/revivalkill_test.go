package target

import (
	"testing"
	"testing/synctest"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/target/tolerance"
)

// The identity says that the disk is enabled before its store opens, and the process ends in between.
func TestDiskWhoseReturnIsInterruptedStillLeavesFreedSets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1")
		defer c.end()
		c.storeCoded()
		replicas := c.Newest().Group(c.slot(c.keys[0]), 2)
		node, other := c.nodes[replicas[0]], replicas[1]

		c.locked(func() { c.filling = Filling{} })
		returning := orderOf(node.target, c.slot(c.keys[0]))[0].Path.ID
		c.loseDisk(node.id, returning)
		c.rest()
		c.freeAllSets()
		_, err := node.paths.Enable(c.ctx, returning, "")
		c.must(err)
		node.crash(disk.LoseAll)
		node.start()
		c.sleep(3 * townLife)
		if c.lostWithout(other) == (tolerance.Harm{}) {
			t.Error("the node with the only readable copy may be destroyed")
		}

		c.locked(func() { c.filling = Filling{Enabled: true, Multiplier: 1} })
		c.settled()
		c.sleep(3 * townLife)
		if node.target.disks.Revivals() == 0 {
			t.Error("no process confirms the coded sets of the returned disk")
		}
		c.verify("after the repair")
	})
}
