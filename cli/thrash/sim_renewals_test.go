//go:build simulation

package thrash

import (
	"fmt"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// repairRunsOut is long enough for a node to be marked out, and for the repair to take all the room that it may.
const repairRunsOut = 15 * time.Second

// renewNode replaces a node of a cluster that is too full to do without it.
func (f *fault) renewNode() bool { return f.renew(f.wipeNode) }

// renewDisk does the same to a disk.
func (f *fault) renewDisk() bool { return f.renew(f.wipeDisk) }

// renew requires that clients can write before the replacement comes, and that the repair ends afterwards.
func (f *fault) renew(destroy func() bool) bool {
	f.recoverAll()
	if !destroy() {
		return false
	}
	defer f.pauseClients()()
	f.wait(repairRunsOut)
	f.await("writes succeed beside a repair that does not fit", serviceMax, f.tryWrites)
	f.undo()
	f.undo = nil
	f.recoverAll()
	f.say("the largest share of the bulk data is %d %% of a node", f.checker.largestBulkShare())
	return true
}

// largestBulkShare returns the most bulk data that the newest map assigns to one node, in percent of its disks.
func (c *diskChecker) largestBulkShare() int {
	m := c.newestMap()
	c.mu.Lock()
	defer c.mu.Unlock()
	objects := map[ais.NodeID]int{}
	most := 0
	for i := range c.world.bulkObjects {
		for _, id := range m.Group(c.catalog.slots[fmt.Sprint(i)], 2) {
			objects[id]++
			most = max(most, objects[id])
		}
	}
	return 100 * most * bulkBytes / (c.world.shape.disks * diskBytes)
}

// sharesRestored requires that no node has kept the smaller share that it took while a disk was away.
func (w *world) sharesRestored() error {
	if w.shape.filled == 0 {
		return nil
	}
	withoutADisk := uint32((w.shape.disks - 1) * diskBytes >> 20)
	for _, n := range w.checker.newestMap().Members() {
		if n.Capacity <= withoutADisk {
			return fmt.Errorf("node %s has all its disks, and a capacity of %d MiB", n.ID, n.Capacity)
		}
	}
	return nil
}

func (c *diskChecker) newestMap() (newest *cmap.Map) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes.byID {
		if newest == nil || newest.Version() < n.applied.Version() {
			newest = n.applied
		}
	}
	return newest
}
