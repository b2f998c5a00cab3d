package target

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
)

// newSoleNode is a node with four disks and some erasure-coded objects. Unless gone is set, no set is ever known to be
// gone, as in a cluster from which another disk is missing.
func newSoleNode(t *testing.T, gone bool, resilvering *atomic.Bool) *spaceCycle {
	w := newTown(t, 1, townKeys(codedKeys), 2)
	s := &smallCluster{script: &script{teller: &teller{town: w, b: w.bucket[0]}}, taken: map[ais.MountpathID]bool{}}
	s.policy, _ = ais.ParsePolicy("ec=1+1")
	s.locked(func() {
		w.lagMost, w.frozen, w.mounts = 1, true, []string{"/mnt/a", "/mnt/b", "/mnt/c", "/mnt/d"}
		w.equip = func(c *citizen, o *Options, mux *transport.Mux, end *transport.Endpoint) {
			s.coders.Store(c.id, newTownCoder(c, o, mux, end))
			o.Resilvering = resilvering.Load
			o.SetsConfirmed = func(ctx context.Context, sets []ais.SetID) []bool { return s.coder(c.id).Confirmed(ctx, sets) }
			o.SetGone = func(ctx context.Context, set ais.SetID) bool { return gone && s.coder(c.id).Short(ctx, set) }
		}
	})
	w.join()
	w.settled()
	s.sleep(townLife)
	c := &spaceCycle{s, map[string][]byte{}, noise(1, cycleObject+len(w.keys))}
	c.storeCoded()
	return c
}

// reviveIntoFreedSets has both disks of a slot return after their sets were freed. The spare disks then leave for a
// moment, which makes the outdated records usable again. meanwhile runs before the return.
func (c *spaceCycle) reviveIntoFreedSets(resilvering *atomic.Bool, meanwhile func()) {
	node := c.nodes[1].target
	order := orderOf(node, c.slot(c.keys[0]))
	returning, spares := slices.Clone(order[:2]), slices.Clone(order[2:])
	for _, d := range returning {
		c.loseDisk(1, d.Path.ID)
		c.rest()
		c.rest()
	}
	c.freeAllSets()
	meanwhile()
	resilvering.Store(false)
	c.locked(func() { c.waits = true })
	for _, d := range returning {
		c.must(node.Disks().Enable(c.ctx, d.Path.ID, ""))
	}
	for _, d := range spares {
		node.Disks().Fail(d.Path.ID, errors.New("the test fails it"))
	}
	c.sleep(townLife)
	for _, d := range spares {
		c.must(node.Disks().Enable(c.ctx, d.Path.ID, ""))
	}
	resilvering.Store(true)
}

// finishRevival lets the map settle, and checks that every object is readable before and after.
func (c *spaceCycle) finishRevival() {
	c.coder(1).arrange()
	c.sleep(3 * townLife)
	c.verify("after the return")
	c.locked(func() { c.waits = false })
	c.settled()
	c.sleep(townLife)
	c.verify("under the settled map")
}

func TestReturnedDisksLeaveFreedSetsBeforeTheSparesAreReleased(t *testing.T) {
	for name, how := range map[string]struct{ gone, restart, unreachable bool }{
		"gone":                        {gone: true},
		"in doubt":                    {},
		"with a restart":              {restart: true},
		"while the new sets are away": {unreachable: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var resilvering atomic.Bool
				resilvering.Store(true)
				c := newSoleNode(t, how.gone, &resilvering)
				defer c.end()
				c.reviveIntoFreedSets(&resilvering, func() {
					if how.unreachable {
						c.reclaim() // codes the objects again
						c.coder(1).Arrange(nil)
					}
				})
				if how.restart {
					c.nodes[1].crash(disk.KeepAll)
					c.revive(1)
				}
				if how.unreachable {
					c.sleep(3 * townLife)
				}
				c.finishRevival()
			})
		})
	}
}

// No copy is left of the coded objects, so waiting would only keep their slots from being backfilled.
func TestLostSetsDoNotKeepAReturnedDiskOutOfSync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var resilvering atomic.Bool
		resilvering.Store(true)
		c := newSoleNode(t, true, &resilvering)
		defer c.end()
		c.reviveIntoFreedSets(&resilvering, func() {
			c.reclaim() // codes the objects again
			c.removeAllShards()
		})
		node, slot := c.nodes[1].target, c.slot(c.keys[0])
		c.await("the slot is in sync", time.Minute, func() bool { return node.disks.InSync(slot, 2) })
	})
}

// A returned disk cannot give its records of deleted objects. That must not keep the tombstones from being copied.
func TestDeletedObjectsOfAReturnedDiskDoNotHoldUpTheBackfill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var resilvering atomic.Bool
		resilvering.Store(true)
		c := newSoleNode(t, true, &resilvering)
		defer c.end()
		node := c.nodes[1].target
		// The disks of the first key return. They are to be the first sources of each slot.
		i := slices.IndexFunc(c.keys, func(key string) bool {
			pair := orderOf(node, c.slot(key))[:2]
			return slices.Contains(pair, node.disks.Disks()[0]) && slices.Contains(pair, node.disks.Disks()[1])
		})
		if i < 0 {
			t.Fatal("no key is on the first two disks")
		}
		c.keys[0], c.keys[i] = c.keys[i], c.keys[0]
		c.reviveIntoFreedSets(&resilvering, func() { c.remove(0) })
		for _, key := range c.keys {
			c.await(key+" is on two disks", time.Minute, func() bool { return node.disks.View(c.slot(key), 2).Full.Has(2) })
		}
		c.finishRevival()
	})
}
