package erasure

import (
	"context"
	"encoding/hex"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/shard"
)

const smallDisk = 64 << 20

// sized returns a town whose targets have so many small disks each.
func sized(t *testing.T, disks ...int) *town {
	n := newTown(t, len(disks), 0)
	for i, count := range disks {
		for range count {
			n.attach(ais.NodeID(i + 1))
		}
	}
	return n
}

// attach gives a node one more disk, with a tenth of it reserved. The folders of the others stay open.
func (n *town) attach(id ais.NodeID) { n.attachSized(id, smallDisk) }

func (n *town) attachSized(id ais.NodeID, bytes int64) {
	n.t.Helper()
	one, m := n.nodes[id], disk.NewMem(disk.Options{Capacity: bytes})
	if err := m.MkdirAll("/.ais"); err != nil {
		n.t.Fatal(err)
	}
	f, err := shard.Open(shard.Options{FS: m, Dir: "/.ais", Cluster: testCluster, SlotsInPlace: func() bool { return true }})
	if err != nil {
		n.t.Fatal(err)
	}
	f.Space().SetReserve(func(total int64) int64 { return total / 10 })
	one.disks = append(one.disks, m)
	one.Arrange(append(slices.Clone(*one.shelves.Load()), Shelf{Mountpath: ais.MountpathID(len(one.disks)), Folder: f}))
}

func (n *town) loseFirstDisk(id ais.NodeID) { n.nodes[id].Arrange((*n.nodes[id].shelves.Load())[1:]) }

// fill leaves so many bytes free on a disk, until free is called.
func fill(t *testing.T, m *disk.Mem, left int64) (free func()) {
	t.Helper()
	u, _ := m.Usage("/")
	f, err := m.OpenFile("/other", disk.Create)
	if err == nil {
		defer func() { _ = f.Close() }()
		err = f.Preallocate(0, u.Free-left)
	}
	if err != nil {
		t.Fatal(err)
	}
	return func() { _ = m.Remove("/other") }
}

// crowd is the most shards of one set on one disk, or 0 if a set lacks a shard or has one twice.
func (n *town) crowd(sets ...ais.SetID) (most int) {
	for _, set := range sets {
		k, m, _ := set.Shape()
		var all []ais.VolumeID
		for _, one := range n.nodes {
			for _, shards := range one.Intact() {
				shards = slices.DeleteFunc(shards, func(v ais.VolumeID) bool { of, _ := v.Shard(); return of != set })
				most, all = max(most, len(shards)), append(all, shards...)
			}
		}
		if slices.Sort(all); len(all) != k+m || len(slices.Compact(all)) != k+m {
			return 0
		}
	}
	return most
}

func (n *town) wantCrowd(when string, want int, sets ...ais.SetID) {
	n.t.Helper()
	if got := n.crowd(sets...); got != want {
		n.t.Fatalf("%s: up to %d shards of a set are on one disk, want %d", when, got, want)
	}
}

func (n *town) encodeMany(count int, data [][]byte) (sets []ais.SetID) {
	for range count {
		sets = append(sets, n.encode(worker, len(data), 2, data))
	}
	return sets
}

// maintained runs a test in virtual time, with all nodes maintaining their shards. pass lets time go by.
func maintained(t *testing.T, disks []int, test func(t *testing.T, n *town, pass func(time.Duration))) {
	synctest.Test(t, func(t *testing.T) {
		n := sized(t, disks...)
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer stop()
		for id := range ais.NodeID(len(disks)) {
			running.Go(func() { _ = n.nodes[id+1].Run(ctx) })
		}
		test(t, n, func(d time.Duration) {
			for range d / time.Second {
				<-time.After(time.Second)
				synctest.Wait()
				for _, one := range n.nodes {
					if sets, _ := one.Lacking(); sets > 0 {
						_ = one.Rebuild(ctx, nil) // the test checks the result
					}
				}
			}
		})
	})
}

func TestSetWithoutRoomIsNotWritten(t *testing.T) {
	n := sized(t, 6)
	one, data := n.nodes[1], bodies(1, 4, testSize)
	free := fill(t, one.disks[2], testSize)
	set := one.NewSet(4, 2)
	one.home.plans[set] = data
	err := n.nodes[worker].Encode(t.Context(), Plan{Set: set, Home: 1, Size: testSize}, nil)
	if !ais.IsKind(err, ais.Exhausted) || !strings.Contains(err.Error(), "/.ais/shards of node") || !one.Vacant() {
		t.Fatalf("got %v and the shards %v, want Exhausted with the full disk, and none", err, one.Intact())
	}
	free()
	fill(t, one.disks[2], smallDisk/20) // clients are refused
	if err := one.Encode(t.Context(), Plan{Set: set, Home: 1, Size: testSize, Grows: true}, nil); !ais.IsKind(err, ais.Exhausted) {
		t.Fatalf("a set that frees nothing: got %v, want Exhausted", err)
	}
	n.wantCrowd("in the reserve", 1, n.encode(worker, 4, 2, data))
}

// TestHolderKeepsShardsApart sends all shards at once, as if the disks had changed since the set was placed.
func TestHolderKeepsShardsApart(t *testing.T) {
	for _, why := range []purpose{forEncoding, forMoving} {
		n := sized(t, 3)
		one, set := n.nodes[1], ais.MakeSetID(1, 4, 2)
		fill(t, one.disks[0], 0)
		var refused atomic.Int32
		sinks := make([]sink, 4)
		_ = atOnce(len(sinks), func(i int) (err error) {
			if sinks[i], err = one.create(disktime.Upkeep, order{set.Volume(i), testSize, why}); ais.IsKind(err, ais.Exhausted) {
				refused.Add(1)
			}
			return nil
		})
		if abort(sinks); refused.Load() != 2 {
			t.Errorf("purpose %d: %d of 4 shards were refused by a node with room on two disks, want 2", why, refused.Load())
		}
	}
	one, set := sized(t, 1).nodes[1], ais.MakeSetID(1, 4, 2)
	first, err := one.create(disktime.Upkeep, order{set.Volume(0), testSize, forEncoding})
	if err != nil {
		t.Fatal(err)
	}
	defer first.Abort()
	if _, err := one.create(disktime.Upkeep, order{set.Volume(1), testSize, forEncoding}); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("a second shard of a new set on the only disk: got %v, want Unavailable", err)
	}
}

func TestSharedFilesystemIsOneDisk(t *testing.T) {
	n := sized(t, 8)
	shelves := slices.Clone(*n.nodes[1].shelves.Load())
	for i := range 3 {
		shelves[i].Filesystem = "shared"
	}
	n.nodes[1].Arrange(shelves)
	n.wantCrowd("on six filesystems", 1, n.encodeMany(5, bodies(1, 4, shard.Align))...)
}

func TestShardsSpreadByThemselves(t *testing.T) {
	data := bodies(1, 4, shard.Align)
	t.Run("a replaced disk, once it has room", func(t *testing.T) {
		maintained(t, []int{2, 2, 2}, func(t *testing.T, n *town, pass func(time.Duration)) {
			sets := n.encodeMany(4, data)
			n.loseFirstDisk(2)
			pass(10 * time.Second)
			n.wantCrowd("after the loss", 2, sets...)
			if due, known := n.nodes[2].Due(); due != 0 || !known {
				t.Errorf("%d sets are due, known: %v, although no disk is spare", due, known)
			}
			n.nodes[2].tending <- struct{}{}
			n.attach(2)
			free := fill(t, n.nodes[2].disks[2], 0)
			<-n.nodes[2].tending
			pass(5 * time.Minute)
			if err := n.nodes[2].Tend(t.Context()); !ais.IsKind(err, ais.Exhausted) {
				t.Errorf("with a full disk: got %v, want Exhausted", err)
			}
			free()
			pass(restMost + 5*time.Second)
			n.wantCrowd("after the replacement", 1, sets...)
		})
	})
	t.Run("a disk of another node", func(t *testing.T) {
		maintained(t, []int{2, 2, 1, 1}, func(t *testing.T, n *town, pass func(time.Duration)) {
			sets := n.encodeMany(6, data)
			n.wantCrowd("on six disks", 1, sets...)
			n.loseFirstDisk(2)
			pass(30 * time.Second)
			n.wantCrowd("on five disks", 2, sets...)
			n.attach(4)
			pass(30 * time.Second)
			n.wantCrowd("on six disks again", 1, sets...)
		})
	})
	t.Run("a lost shard, once its node has room", func(t *testing.T) {
		maintained(t, []int{1, 1, 1, 1, 1, 1}, func(t *testing.T, n *town, pass func(time.Duration)) {
			set := n.encode(1, 4, 2, data)
			n.nodes[2].tending <- struct{}{}
			n.attach(2)
			free := fill(t, n.nodes[2].disks[1], 0)
			n.loseFirstDisk(2)
			<-n.nodes[2].tending
			pass(5 * time.Minute)
			for id, one := range n.nodes {
				if sets, _ := one.Lacking(); sets > 0 {
					t.Errorf("node %v asks for a rebuild that cannot succeed", id)
				}
			}
			free()
			pass(restMost + 5*time.Second)
			n.wantCrowd("with room", 1, set)
		})
	})
	t.Run("an added disk takes its share", func(t *testing.T) {
		maintained(t, []int{1, 1, 1, 1, 1, 1}, func(t *testing.T, n *town, pass func(time.Duration)) {
			sets := n.encodeMany(10, data)
			n.attach(1)
			pass(5 * time.Second)
			if got := n.nodes[1].Holdings(); got[0].Shards != 5 || got[1].Shards != 5 {
				t.Errorf("got %v, want 5 shards on each disk", got)
			}
			n.wantCrowd("afterwards", 1, sets...)
		})
	})
}

// A survey cannot foresee balancing, so it would allow the removal of a disk that a degraded set is about to need.
func TestIncompleteSetsAreNotBalanced(t *testing.T) {
	maintained(t, []int{1, 1, 1, 1, 1, 1}, func(t *testing.T, n *town, pass func(time.Duration)) {
		n.encodeMany(10, bodies(1, 4, shard.Align))
		n.nodes[2].stop()
		n.setState(2, cmap.Down)
		n.attach(1)
		pass(time.Minute)
		if got := n.nodes[1].Holdings(); got[1].Shards != 0 {
			t.Errorf("got %v, want no shard on the new disk", got)
		}
	})
}

// A target with many shards reviews no set that lacks only those of an absent node.
func TestUnreviewedSetsAreBalancedOnlyWithAllTargets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := sized(t, 1, 1, 1, 1, 1, 1)
		n.encodeMany(10, bodies(1, 4, shard.Align))
		n.attach(1)
		movedWith := func(state cmap.State) int {
			n.setState(2, state)
			one := n.nodes[1]
			for len(one.work) > 0 {
				<-one.work
			}
			one.level(t.Context(), time.Now().Add(time.Hour))
			return int(one.Holdings()[1].Shards)
		}
		if got := movedWith(cmap.Down); got != 0 {
			t.Errorf("%d shards have moved while a target is down, want none", got)
		}
		if got := movedWith(cmap.Alive); got != 5 {
			t.Errorf("%d shards have moved after its return, want 5", got)
		}
	})
}

// TestShardMovesOnlyOnceItsCopyIsDurable fails each change to the new disk in turn, and restarts the node.
func TestShardMovesOnlyOnceItsCopyIsDurable(t *testing.T) {
	for failing, failed := 1, true; failed; failing++ {
		n := sized(t, 6)
		one, data := n.nodes[1], bodies(1, 4, shard.Align)
		set := n.encode(1, 4, 2, data)
		n.loseFirstDisk(1)
		n.tendAll(1)
		n.attach(1)
		ops := 0
		one.disks[0], failed = nil, false
		one.disks[6].SetHook(func(disk.Op) error {
			if ops++; ops < failing {
				return nil
			}
			failed = true
			return syscall.EIO
		})
		if err := one.Tend(t.Context()); n.crowd(set) == 0 {
			t.Fatalf("after a failure at operation %d (%v) the shards are %v", failing, err, one.Intact())
		}
		one.disks[6].SetHook(nil)
		one.arrange(t, -1)
		n.tendAll(1)
		n.wantCrowd("after a restart", 1, set)
		n.read(1, set, data)
	}
}

func TestJoinNeverCrowdsADisk(t *testing.T) {
	n := newTown(t, 6, 1)
	sets := n.encodeMany(20, bodies(1, 4, shard.Align))
	n.join(7, ais.RoleTarget, 1)
	for range 6 {
		for id := range ais.NodeID(7) {
			if err := n.nodes[id+1].Tend(t.Context()); err != nil {
				t.Fatal(err)
			}
			n.wantCrowd("during the moves", 1, sets...)
		}
	}
}

// TestSecondCopyOfASwappedShardIsRemoved: two holders have each other's shard. A node that is leaving has one of these too,
// as after an absence during which it was rebuilt.
func TestSecondCopyOfASwappedShardIsRemoved(t *testing.T) {
	n, data := newTown(t, 7, 1), bodies(1, 4, shard.Align)
	const leaver = 2
	n.become(n.cluster.Load().SetStates([]cmap.StateChange{{ID: leaver, State: cmap.Decommission}}))
	set := n.encode(1, 4, 2, data)
	holders := n.cluster.Load().Holders(set)
	give := func(i int, to ais.NodeID) {
		from, v := n.nodes[holders[i]], set.Volume(i)
		err := from.bring(t.Context(), v, func(ctx context.Context, size int64) (sink, error) {
			return from.open(ctx, to, order{v, size, forRepair})
		})
		if err == nil && to != leaver {
			err = from.drop(t.Context(), v, to)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	give(0, leaver)
	give(0, holders[1])
	give(1, holders[0])
	n.tendAll(2)
	if !n.nodes[leaver].Vacant() {
		t.Errorf("the node that is leaving keeps %v", n.nodes[leaver].Intact())
	}
	n.wantCrowd("afterwards", 1, set)
	n.read(1, set, data)
}

// TestShardsOfAFullNodeAreFoundAndFreed: the map names a holder that has nothing, and that then goes down.
func TestShardsOfAFullNodeAreFoundAndFreed(t *testing.T) {
	n := sized(t, 1, 1, 1, 1, 1, 1, 1)
	fill(t, n.nodes[7].disks[0], 0)
	data := bodies(1, 4, shard.Align)
	sets, up := n.encodeMany(8, data), n.cluster.Load()
	n.wantCrowd("beside a full node", 1, sets...)
	n.become(up.SetStates([]cmap.StateChange{{ID: 5, State: cmap.Down}, {ID: 6, State: cmap.Down}, {ID: 7, State: cmap.Down}}))
	for _, set := range sets {
		n.read(1, set, data)
	}
	n.cluster.Store(up)
	for _, set := range sets {
		n.nodes[1].home.need(set, false)
		n.nodes[1].Released(set.Volume(0))
	}
	for id := range ais.NodeID(7) {
		if _, err := n.nodes[id+1].tendSets(t.Context(), byName); err != nil || !n.nodes[id+1].Vacant() {
			t.Errorf("node %d keeps the shards %v: %v", id+1, n.nodes[id+1].Intact(), err)
		}
	}
}

func TestVanishedFileIsRebuilt(t *testing.T) {
	n := sized(t, 6)
	one, set := n.nodes[1], n.encode(1, 4, 2, bodies(1, 4, shard.Align))
	shelf, _ := one.shelfOf(set.Volume(5))
	m, name := one.disks[shelf.Mountpath-1], "/.ais/shards/"+set.Volume(5).String()+".shard"
	if err := m.Remove(name); err != nil {
		t.Fatal(err)
	}
	if damaged, err := one.Inspect(t.Context(), 0, unpaced, nil); damaged != 1 || n.crowd(set) != 0 {
		t.Fatalf("%d shards are damaged, %v, and %v count as intact", damaged, err, one.Intact())
	}
	n.tendAll(1)
	if _, err := m.Stat(name); err != nil {
		t.Error(err)
	}
}

func TestOrderWithAPurpose(t *testing.T) {
	o := order{0x8877665544332211, 4096, forRepair}
	b := o.append(nil)
	if got, err := readOrder(b); hex.EncodeToString(b) != "021122334455667788001000000000000004" || got != o || err != nil {
		t.Errorf("%x is read as %+v, %v", b, got, err)
	}
	b[orderLen-1] = byte(forArrival + 1)
	if _, err := readOrder(b); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("an unknown purpose: got %v, want Invalid", err)
	}
}

func TestANearlyFullNodeLeavesItsRoomToClients(t *testing.T) {
	n := sized(t, 1, 1, 1, 1, 1)
	fill(t, n.nodes[2].disks[0], smallDisk/10+smallDisk/20) // the reserve and a twentieth
	sets := n.encodeMany(8, bodies(1, 2, shard.Align))
	if n.wantCrowd("with one node nearly full", 1, sets...); !n.nodes[2].Vacant() {
		t.Errorf("the nearly full node has got %d shards", n.nodes[2].Holdings()[0].Shards)
	}
}

func TestShardsOfARunningNodeAreReadWhileItIsAway(t *testing.T) {
	for _, state := range []cmap.State{cmap.Down, cmap.Out} {
		n := sized(t, 1, 1, 1)
		data := bodies(1, 2, shard.Align)
		set := n.encode(1, 2, 1, data)
		n.loseFirstDisk(3)
		n.become(n.cluster.Load().SetStates([]cmap.StateChange{{ID: 2, State: state}}))
		n.read(1, set, data)
	}
}
