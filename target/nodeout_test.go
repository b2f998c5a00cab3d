package target

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
)

const codedKeys = 24

func (c *spaceCycle) putAtHomeOf(key string, b *ais.Bucket, name string, data []byte) {
	c.must(c.atHome(key, func(ctx context.Context, t *Target) error {
		_, err := t.Put(ctx, putRequest(b, name, data))
		return err
	}))
}

// storeCoded erasure-codes some objects, with and without extents.
func (c *spaceCycle) storeCoded() {
	for i, key := range c.keys[:codedKeys] {
		c.stored[key] = c.bytes[i:][:(1+i%2)*100_000]
		c.putAtHomeOf(key, c.b, key, c.stored[key])
	}
	c.reclaim()
}

func (c *spaceCycle) writeBareLists(on bool) {
	for _, node := range c.running() {
		for _, st := range node.target.Stores() {
			st.WriteBareLists(on)
		}
	}
}

func (c *spaceCycle) putOut(id ais.NodeID) {
	c.stopNode(id)
	c.setState(cmap.Out, id)
	c.sleep(3 * townLife)
}

func TestBackfillWithoutRoomBringsLocations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1", 2)
		defer c.end()
		for _, key := range c.keys[:codedKeys] { // each slot begins with an object that will not fit
			for i, hot := 0, c.bucket[1]; ; i++ {
				if name := fmt.Sprint(i); c.nodes[1].target.slotOf(hot.ID, name) == c.slot(key) {
					c.putAtHomeOf(key, hot, name, c.bytes[:200_000])
					break
				}
			}
		}
		c.storeCoded()
		for _, node := range c.running() {
			for _, st := range node.target.Stores() {
				c.must(st.Space().Refresh())
				_, err := st.Space().Reserve(space.System, st.Space().Room(space.Restore), "the test")
				c.must(err)
			}
		}
		c.putOut(3)
		m, records := c.Newest(), 0
		if m.Settled() == m.Version() {
			t.Fatal("the backfill had room")
		}
		for _, v := range slices.Concat(c.coder(1).Intact()...) {
			set, _ := v.Shard()
			size, err := c.coder(1).BodySize(set)
			c.must(err)
			for i := range 2 {
				c.must(volume.WalkReferences(townShards{c.coder(1)}, set.Volume(i), size, func(_ ais.BucketID, x volume.Packed) bool {
					records++
					for _, id := range m.Group(x.Slot, 2) {
						stores, _ := c.nodes[id].target.Replicas(m.Version(), x.Slot, 2)
						if got, err := stores[0].Presence(x.Reference); got != volume.Present {
							t.Errorf("node %d, slot %d: got presence %d, %v, want the record", id, x.Slot, got, err)
						}
					}
					return true
				}))
			}
		}
		if records < codedKeys/2 {
			t.Errorf("got %d coded records, want most of %d", records, codedKeys)
		}
	})
}

func TestReturnedNodeLeavesFreedSetsBeforeTheMapSettles(t *testing.T) {
	for name, how := range map[string]struct{ gone, rebuild, bare bool }{
		"gone":                               {gone: true},
		"in doubt":                           {},
		"in doubt, without its index":        {rebuild: true},
		"without its index":                  {gone: true, rebuild: true},
		"without its index, with bare lists": {gone: true, rebuild: true, bare: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newSpaceCycle(t, "ec=2+1")
				defer c.end()
				c.writeBareLists(how.bare)
				c.storeCoded()
				equip := c.equip
				var losses atomic.Int64
				c.locked(func() {
					c.waits = true
					c.equip = func(node *citizen, o *Options, mux *transport.Mux, end *transport.Endpoint) {
						equip(node, o, mux, end)
						o.Logger = slog.New(lossCounter{o.Logger.Handler(), &losses})
						o.SetGone = func(ctx context.Context, set ais.SetID) bool { // slower than the backfill
							return flow.Sleep(ctx, 3*time.Second) == nil && how.gone && c.coder(3).Short(ctx, set)
						}
					}
				})
				disks := c.nodes[3].target.disks.Disks()
				c.putOut(3)
				if !how.rebuild {
					c.remove(3)
				}
				c.freeAllSets()
				for i := 0; how.rebuild && i < len(disks); i++ {
					c.must(disk.PebbleFS(c.nodes[3].mem).RemoveAll(disks[i].Path.Data() + "/index"))
				}
				c.revive(3)
				c.locked(func() { c.waits = false })
				c.settled()
				withdrawn := false
				for _, st := range c.nodes[3].target.Stores() {
					withdrawn = withdrawn || st.LossesAfter(0, &ais.SlotSet{}) != 0
					if refs := st.ShardRefs(); len(refs) > 0 {
						t.Errorf("the map has settled while node 3 points into %v", refs)
					}
				}
				if how.bare && !withdrawn {
					t.Error("node 3 has discarded location lists, and kept its claims")
				}
				if n := losses.Load(); n > 0 {
					t.Errorf("node 3 has logged %d lost sets, and nothing is lost", n)
				}
				c.verify("after the return")
				for key := range c.stored {
					if stores, _ := c.nodes[3].target.Replicas(c.Newest().Version(), c.slot(key), 2); slices.Contains(c.Newest().Group(c.slot(key), 2), 3) {
						r, err := stores[0].Open(c.b.ID, key, nil)
						c.must(err)
						c.must(r.Close())
					}
				}
			})
		})
	}
}

// No set is ever known to be gone here, as in a cluster from which another node or a disk is missing.
func TestRestoredNodeLeavesFreedSets(t *testing.T) {
	for name, how := range map[string]struct{ rebuild, bare bool }{"with its index": {}, "without its index": {true, false}, "with bare lists": {true, true}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { restoreAfterFreeing(t, how.rebuild, how.bare) })
		})
	}
}

func restoreAfterFreeing(t *testing.T, rebuild, bare bool) {
	c := newSpaceCycle(t, "ec=2+1")
	defer c.end()
	c.writeBareLists(bare)
	c.storeCoded()
	equip := c.equip
	c.locked(func() {
		c.equip = func(node *citizen, o *Options, mux *transport.Mux, end *transport.Endpoint) {
			equip(node, o, mux, end)
			o.SetFreed = func(ctx context.Context, set ais.SetID) bool {
				return c.coder(3).Short(ctx, set) && c.coder(3).Abandoned(ctx, set)
			}
		}
	})
	node := c.nodes[3]
	snapshot, disks := node.mem.Clone(), node.target.disks.Disks()
	var sets []ais.SetID
	for _, v := range slices.Concat(c.coder(3).Intact()...) {
		set, _ := v.Shard()
		sets = append(sets, set)
		if c.coder(3).Abandoned(c.ctx, set) {
			t.Errorf("set %s counts as abandoned while other nodes need it", set)
		}
	}
	if !slices.Contains(node.target.Refers(sets), true) {
		t.Fatal("node 3 refers to no set")
	}
	c.remove(3)
	c.freeAllSets()
	node.crash(disk.LoseAll)
	node.mem, node.restored = snapshot.Crash(node.rng, disk.LoseAll), true
	for i := 0; rebuild && i < len(disks); i++ {
		c.must(disk.PebbleFS(node.mem).RemoveAll(disks[i].Path.Data() + "/index"))
	}
	c.revive(3)
	c.settled()
	c.sleep(townLife)
	for _, st := range node.target.Stores() {
		if refs := st.ShardRefs(); len(refs) > 0 {
			t.Errorf("node 3 points into %v", refs)
		}
	}
	c.policy = ais.Policy{Copies: 2}
	c.reclaim()
	if slices.Contains(node.target.Refers(sets), true) {
		t.Log("a shard rests, because a vacuum has tried it before the set was known to be freed")
		c.sleep(time.Minute)
		c.reclaim()
	}
	if slices.Contains(node.target.Refers(sets), true) {
		t.Error("node 3 keeps the remains of a freed set after a vacuum")
	}
	c.verify("after the restore")
}

// lossCounter counts the errors about lost sets.
type lossCounter struct {
	slog.Handler
	n *atomic.Int64
}

func (lossCounter) Enabled(_ context.Context, l slog.Level) bool { return l >= slog.LevelError }
func (h lossCounter) WithAttrs([]slog.Attr) slog.Handler         { return h }

func (h lossCounter) Handle(_ context.Context, r slog.Record) error {
	if strings.Contains(r.Message, "lost coded set") {
		h.n.Add(1)
	}
	return nil
}

// freeAllSets has the running nodes copy their records out of all sets, and removes their shards.
func (c *spaceCycle) freeAllSets() {
	for _, node := range c.running() {
		for found, err := true, error(nil); found; c.must(err) {
			_, found, err = node.target.Unpack(c.ctx, c.b.ID, ais.Policy{})
		}
	}
	c.removeAllShards()
}

func (c *spaceCycle) removeAllShards() {
	for _, node := range c.running() {
		for p, f := range c.coder(node.id).folders {
			if p.Err() != nil {
				c.must(disk.PebbleFS(node.mem).RemoveAll(p.Data() + "/shards"))
				continue
			}
			for _, v := range slices.Clone(f.List()) {
				c.must(f.Remove(v))
			}
		}
	}
}
