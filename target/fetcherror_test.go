package target

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/mountpath/volume"
)

// An empty disk is asked last, and must not turn the answer of the first into "no replica has it". A disk that points
// into freed sets would then pass for as good as any, and take the place of the intact copy.
func TestEmptyDiskDoesNotHideThatAnExtentIsUnavailable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var resilvering atomic.Bool
		resilvering.Store(true)
		c := newSoleNode(t, false, &resilvering)
		defer c.end()
		node := c.nodes[1].target
		c.locked(func() { c.waits = true })
		c.coder(1).Arrange(nil) // without the shards, the next disk of each slot stays empty
		node.Disks().Fail(orderOf(node, c.slot(c.keys[0]))[1].Path.ID, errors.New("the test fails it"))
		c.sleep(townLife)

		asked := 0
		c.must(node.relinker.WhileMarked(c.ctx, func(store *volume.Store, _ bool) {
			for _, key := range c.keys {
				first := orderOf(node, c.slot(key))[0]
				if first.Store() != store {
					continue
				}
				_, left, err := node.heal(c.ctx, first, c.slot(key))
				asked += len(left)
				if len(left) > 0 && err == nil {
					t.Errorf("%s is taken to be beyond repair, but its shards are only away", key)
				}
			}
		}))
		if asked == 0 {
			t.Error("no object is in doubt")
		}
	})
}
