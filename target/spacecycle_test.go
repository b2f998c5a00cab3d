package target

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target/packing"
	"github.com/ais/ais/test/testsize"
)

// spaceCycle is three nodes with two mountpaths each, on filesystems that a few dozen objects fill.
type spaceCycle struct {
	*smallCluster
	stored map[string][]byte
	bytes  []byte // each object is another part of them
}

const cycleObject = 1 << 20

// TestSpaceCycle fills a small cluster, makes room in each way, and fills it again. No disk may be lost for space, the
// tolerance must return after a disk is replaced, and 95 % of the first fill must fit again.
func TestSpaceCycle(t *testing.T) {
	small := map[string]string{"copies=2": "ec=2+1"}
	full := map[string]string{"copies=2": "ec=2+1", "ec=2+1": "copies=3"}
	for policy, other := range testsize.Pick(small, full) {
		t.Run(policy, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newSpaceCycle(t, policy)
				defer c.end()
				first := c.fillUp()
				promised := c.tolerance()
				if promised.Nodes != 1 || promised.Disks != 1 {
					t.Fatalf("full: got the tolerance %+v, want one node or disk", promised)
				}
				for _, node := range c.running() {
					c.fillDisks(node.mem)
					node.crash(disk.LoseAll)
					c.revive(node.id)
				}
				c.settled()
				c.verify("after a restart without a free byte")
				c.remove(4)
				for _, node := range c.running() {
					c.must(node.mem.Remove(fillerName))
				}
				c.reclaim()
				c.convertTo(other)
				c.convertTo(policy)
				c.replaceDisk(1)
				if got := c.tolerance(); got != promised {
					t.Errorf("with a new disk: got the tolerance %+v, want %+v", got, promised)
				}
				c.remove(0)
				c.reclaim()
				again := c.fillUp()
				if t.Logf("%d objects fit, and then %d", first, again); again*100 < first*95 {
					t.Errorf("%d objects fit after deleting all, want 95 %% of the first %d", again, first)
				}
			})
		})
	}
}

func newSpaceCycle(t *testing.T, policy string, moreBuckets ...int) *spaceCycle {
	w := newTown(t, 1, townKeys(96), append(moreBuckets, 2)...)
	s := &smallCluster{script: &script{teller: &teller{town: w, b: w.bucket[0]}}, taken: map[ais.MountpathID]bool{}}
	s.policy, _ = ais.ParsePolicy(policy)
	s.locked(func() {
		w.lagMost, w.frozen, w.mounts, w.capacity = 1, true, []string{"/mnt/a", "/mnt/b"}, 48<<20
		w.equip = func(c *citizen, o *Options, mux *transport.Mux, end *transport.Endpoint) {
			s.coders.Store(c.id, newTownCoder(c, o, mux, end))
			o.SetsConfirmed = func(ctx context.Context, sets []ais.SetID) []bool { return s.coder(c.id).Confirmed(ctx, sets) }
		}
	})
	for range 3 {
		w.join()
	}
	w.settled()
	s.sleep(townLife)
	return &spaceCycle{s, map[string][]byte{}, noise(1, cycleObject+len(w.keys))}
}

func (c *spaceCycle) atHome(key string, do func(context.Context, *Target) error) error {
	home, _ := c.Newest().Home(c.slot(key))
	_, err := c.at(c.ctx, home, do)
	return err
}

// fillUp writes until erasure coding and vacuum make room for no further object. It returns how many fitted before any
// was encoded: how far encoding gets on full disks depends on the random placement of sets.
func (c *spaceCycle) fillUp() (asCopies int) {
	progress := func() int { return len(c.stored) + len(slices.Concat(c.coder(1).Intact()...)) }
	for before := -1; progress() > before; c.reclaim() {
		before = progress()
		for i, key := range c.keys {
			if c.stored[key] != nil {
				continue
			}
			data := c.bytes[i : i+cycleObject]
			switch err := c.atHome(key, func(ctx context.Context, t *Target) error {
				_, err := t.Put(ctx, putRequest(c.b, key, data))
				return err
			}); {
			case err == nil:
				c.stored[key] = data
			case !ais.IsKind(err, ais.Exhausted):
				c.must(fmt.Errorf("put %s: %w", key, err))
			}
		}
		asCopies = cmp.Or(asCopies, len(c.stored))
	}
	if len(c.stored) == len(c.keys) || len(c.stored) < len(c.keys)/4 {
		c.t.Fatalf("%d of %d objects fit", len(c.stored), len(c.keys))
	}
	c.verify("full")
	return asCopies
}

// remove deletes all objects but every n-th; all if n is 0.
func (c *spaceCycle) remove(n int) {
	for i, key := range slices.Sorted(maps.Keys(c.stored)) {
		if n == 0 || i%n != 0 {
			c.must(c.atHome(key, func(ctx context.Context, t *Target) error {
				_, err := t.Delete(ctx, &ais.DeleteRequest{Bucket: c.b, Name: key})
				return err
			}))
			delete(c.stored, key)
		}
	}
	c.verify("after deletes")
}

// reclaim does the work of an ec job and of a requested vacuum, except for compacting sets.
func (c *spaceCycle) reclaim() {
	c.sleep(stableEvery)
	for _, node := range c.running() {
		if c.policy.Data > 0 {
			c.coder(node.id).pack(c.ctx, c.b.ID, c.policy)
		}
	}
	for _, node := range c.running() {
		for at := range node.target.Stores() {
			sweep, err := node.target.Sweep(at)
			c.must(err)
			due, err := sweep.Garbage(c.ctx, func() {})
			for _, g := range due {
				if e := node.target.Vacuum(c.ctx, at, g.Volume, func(int64) {}); !ais.IsKind(e, ais.Exhausted) {
					err = errors.Join(err, e)
				}
			}
			c.must(errors.Join(err, sweep.Finish(c.ctx)))
		}
	}
	c.rest()
}

// convertTo takes objects out of their sets as a cluster does that cannot compact them: each store by itself.
func (c *spaceCycle) convertTo(policy string) {
	c.policy, _ = ais.ParsePolicy(policy)
	for more := true; more; c.reclaim() {
		more = false
		for _, node := range c.running() {
			for found, err := true, error(nil); found && err == nil; {
				if _, found, err = node.target.Unpack(c.ctx, c.b.ID, c.policy); ais.IsKind(err, ais.Exhausted) {
					more = true
				} else {
					c.must(err)
				}
			}
		}
	}
	if !c.convert(c.b, c.policy.Copies, 0, time.Minute) {
		c.must(fmt.Errorf("the conversion to %s does not end", policy))
	}
	c.settled()
	c.reclaim()
	if coded := !c.coder(1).Vacant(); coded != (c.policy.Data > 0) {
		c.t.Fatalf("with %s: node 1 has shards: %t", policy, coded)
	}
	c.verify("with " + policy)
}

func (c *spaceCycle) replaceDisk(id ais.NodeID) {
	node := c.nodes[id]
	old := node.target.disks.Disks()[0].Path
	c.loseDisk(id, old.ID)
	c.rest()
	c.must(node.target.Disks().Forget(c.ctx, old.ID))
	c.must(disk.PebbleFS(node.mem).RemoveAll(old.Data()))
	_, err := node.target.Disks().Attach(c.ctx, old.Dir, mountpath.Main)
	c.must(err)
	c.settled()
	c.rest()
	node.crash(disk.LoseAll) // the open files of the old disk still take space of the shared filesystem
	c.revive(id)
	c.settled()
	c.rest()
	c.verify("with a new disk")
}

// verify reads every key, and fails if a disk has left service by itself.
func (c *spaceCycle) verify(when string) {
	c.t.Helper()
	for _, key := range c.keys {
		var got bytes.Buffer
		err := c.atHome(key, func(ctx context.Context, t *Target) error {
			r, err := t.Open(ctx, c.b, key, nil)
			if err != nil {
				return err
			}
			return errors.Join(r.WriteRange(ctx, &got, 0, r.Object().Size), r.Close())
		})
		if want := c.stored[key]; !bytes.Equal(got.Bytes(), want) || (want == nil) != ais.IsKind(err, ais.NotFound) {
			c.t.Fatalf("%s: %s has %d bytes and the error %v, want %d bytes", when, key, got.Len(), err, len(want))
		}
	}
	c.wantDisksInService()
}

// A job that dies after planning a set must not keep the planned volumes from vacuum.
func TestAnAbandonedPlanEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1")
		defer c.end()
		set := c.coder(1).NewSet(2, 1)
		var home *Target
		c.must(c.atHome(c.keys[0], func(ctx context.Context, t *Target) error {
			home = t
			_, err := t.Put(ctx, putRequest(c.b, c.keys[0], c.bytes[:cycleObject]))
			return err
		}))
		_, err := home.Packer().Plan(t.Context(), packing.Request{Run: "run", Bucket: c.b.ID, Set: set, Size: 4 << 20, All: true})
		c.must(err)
		for range 2 {
			c.must(flow.Sleep(t.Context(), packing.IdleMost-purgeEvery))
			c.must(home.Packer().ReadPlanned(set, 0, make([]byte, 1), 8192))
		}
		c.must(flow.Sleep(t.Context(), packing.IdleMost-purgeEvery))
		c.must(home.Packer().ReadPlanned(set, 0, nil, 8192)) // as a survey does
		c.must(flow.Sleep(t.Context(), 3*purgeEvery))
		if home.Refers([]ais.SetID{set})[0] {
			t.Error("the plan outlives its job")
		}
	})
}
