package erasure

import (
	"bytes"
	"math/bits"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/target/pacing"
)

// classLog is a disk that notes the classes of its reads and writes.
type classLog struct {
	disk.FS
	seen *atomic.Uint32 // a bit for each class
}

func (l classLog) OpenFile(name string, flags disk.Flag) (disk.File, error) {
	f, err := l.FS.OpenFile(name, flags)
	if err != nil || !strings.Contains(name, "/shards/") {
		return f, err
	}
	return classedFile{File: f, log: l}, nil
}

type classedFile struct {
	disk.File
	log   classLog
	class disktime.Class
}

func (f classedFile) As(class disktime.Class) disk.File {
	f.class = class
	return f
}

func (f classedFile) ReadAt(p []byte, off int64) (int, error) {
	f.log.seen.Or(1 << f.class)
	return f.File.ReadAt(p, off)
}

func (f classedFile) WriteVec(bufs [][]byte, off int64) (int, error) {
	f.log.seen.Or(1 << f.class)
	return f.File.WriteVec(bufs, off)
}

func (n *town) lose(shards ...ais.VolumeID) {
	n.t.Helper()
	for _, one := range n.nodes {
		for _, v := range shards {
			if shelf, ok := one.shelfOf(v); ok && shelf.Folder.Remove(v) != nil {
				n.t.Fatalf("cannot remove shard %s", v)
			}
		}
	}
}

// countReads counts the reads of some disks from now on.
func countReads(disks ...*disk.Mem) *atomic.Int64 {
	var reads atomic.Int64
	for _, m := range disks {
		m.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpRead && strings.HasSuffix(op.Name, ".shard") {
				reads.Add(1)
			}
			return nil
		})
	}
	return &reads
}

func TestBackgroundWorkHasItsClassOnEveryNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 5, 1)
		var seen atomic.Uint32
		for id := ais.NodeID(1); id <= 5; id++ {
			f, err := shard.Open(shard.Options{FS: classLog{n.nodes[id].disks[0], &seen}, Dir: "/.ais", Cluster: testCluster})
			if err != nil {
				t.Fatal(err)
			}
			n.nodes[id].Arrange([]Shelf{{Mountpath: 1, Folder: f}})
		}
		want := func(work string, class disktime.Class) {
			t.Helper()
			if got := seen.Swap(0); got != 1<<class {
				t.Errorf("%s: got the classes %05b, want %05b", work, got, 1<<class)
			}
		}
		data := bodies(1, 2, testSize)
		set := n.encode(1, 2, 2, data)
		want("encoding", disktime.Upkeep)
		n.lose(set.Volume(1))
		n.tendAll(1)
		want("one lost shard", disktime.Repair)
		n.lose(set.Volume(1), set.Volume(2))
		n.tendAll(1)
		want("two lost shards", disktime.Rescue)
		holder := slices.Max(n.cluster.Load().Holders(set))
		if _, err := n.nodes[holder].Inspect(t.Context(), 0, unpaced, nil); err != nil {
			t.Fatal(err)
		}
		want("inspection", disktime.Upkeep)
		n.become(n.cluster.Load().SetStates([]cmap.StateChange{{ID: holder, State: cmap.Decommission}}))
		n.tendAll(4)
		want("a drained node", disktime.Move)
		n.check(set, data)
		want("reading", disktime.Client)
	})
}

func TestSmallShardsAreRebuiltAndMovedInGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 1, 3)
		one := n.nodes[1]
		data := bodies(1, 2, shard.Align)
		var sets []ais.SetID
		for range 20 {
			sets = append(sets, n.encode(1, 2, 1, data))
		}
		fill := func(work string, leaving int) {
			var commits, reads atomic.Int64
			m := disk.NewMem(disk.Options{})
			m.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpSyncDir && op.Name == "/.ais/shards" {
					commits.Add(1)
					<-time.After(time.Millisecond)
				}
				if op.Kind == disk.OpRead && strings.HasPrefix(op.Name, "/.ais/shards/") {
					reads.Add(1)
				}
				return nil
			})
			one.disks = append(one.disks, m)
			one.arrange(t, leaving)
			n.tendAll(1)
			if got := commits.Load(); got < 1 || got > 2 {
				t.Errorf("%s: got %d commits for %d shards, want one or two", work, got, len(sets))
			}
			if reads.Load() != 0 {
				t.Errorf("%s: got %d reads of the receiving disk, want none", work, reads.Load())
			}
			for _, set := range sets {
				n.check(set, data)
			}
		}
		one.disks[0] = nil
		fill("rebuild", -1)
		fill("resilver", 1)
	})
}

func TestMovesBetweenDisksAreGroupedInALargeCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const shards = 12
		n := newTown(t, 48, 1)
		data := bodies(1, 2, shard.Align)
		one := n.nodes[2]
		for one.Holdings()[0].Shards < shards {
			n.encode(1, 2, 1, data)
		}
		var commits atomic.Int64
		m := disk.NewMem(disk.Options{})
		m.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpSyncDir && op.Name == "/.ais/shards" {
				commits.Add(1)
				<-time.After(time.Millisecond)
			}
			return nil
		})
		one.disks = append(one.disks, m)
		one.arrange(t, 0)
		if err := one.Tend(t.Context()); err != nil || !one.Empty(1) {
			t.Fatalf("got %v, and the disk is empty: %t", err, one.Empty(1))
		}
		if got := commits.Load(); got > 3 {
			t.Errorf("got %d commits for %d shards, want at most 3", got, shards)
		}
	})
}

func TestRebuildReadsNothingFromTheReceiver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 3, 2)
		data := bodies(1, 4, testSize)
		set := n.encode(1, 4, 2, data)
		for _, i := range []int{5, 4, 3, 2, 1, 0} { // the data is computed from rebuilt parity
			n.lose(set.Volume(i))
			reads := countReads(n.nodes[n.cluster.Load().Holders(set)[i]].disks...)
			n.tendAll(1)
			if reads.Load() != 0 {
				t.Errorf("shard %d: got %d reads on its node", i, reads.Load())
			}
		}
		n.check(set, data)
	})
}

func TestSetsAreTakenInTheOrderOfWriting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 1, 3)
		var want []ais.SetID
		for range 8 {
			want = append(want, n.encode(1, 2, 1, bodies(1, 2, shard.Align)))
			<-time.After(time.Second)
		}
		got := slices.Sorted(slices.Values(want))
		n.nodes[1].sortByAge(got)
		if !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}

// loadLog is a disk with a page cache. It notes the order in which shards are first loaded.
type loadLog struct {
	disk.FS
	order *[]string
}

func (l loadLog) OpenFile(name string, flags disk.Flag) (disk.File, error) {
	f, err := l.FS.OpenFile(name, flags)
	if err != nil || flags != disk.ReadOnly {
		return f, err
	}
	return loadedFile{File: f, name: path.Base(name), order: l.order}, nil
}

type loadedFile struct {
	disk.File
	name  string
	order *[]string
}

func (loadedFile) Fd() (int, bool) { return -1, true }

func (f loadedFile) ReadAt(p []byte, off int64) (int, error) {
	if len(p) == 1 && !slices.Contains(*f.order, f.name) { // a load waits for its last byte
		*f.order = append(*f.order, f.name)
		<-time.After(time.Millisecond)
	}
	return f.File.ReadAt(p, off)
}

func TestRebuildReadsASourceInTheOrderOfWriting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 1, 3)
		one := n.nodes[1]
		shelves := slices.Clone(*one.shelves.Load())
		var got, want []string
		source, err := shard.Open(shard.Options{FS: loadLog{one.disks[0], &got}, Dir: "/.ais", Cluster: testCluster})
		if err != nil {
			t.Fatal(err)
		}
		shelves[0].Folder = source
		one.Arrange(shelves)
		one.rebuilds = newQuota(1) // one window at a time
		data := bodies(1, 2, 3*shard.BlockSize)
		for range 16 {
			set := n.encode(1, 2, 1, data)
			here, _ := source.Of(set)
			lost, _ := shelves[1].Folder.Of(set)
			want = append(want, set.Volume(bits.TrailingZeros32(here)).String()+".shard")
			n.lose(set.Volume(bits.TrailingZeros32(lost)))
			<-time.After(time.Second)
		}
		n.tendAll(1)
		if len(got) != len(want) {
			t.Fatalf("got %d loads, want %d", len(got), len(want))
		}
		// The first pass begins before all sets have been announced.
		var runs int
		for i := range got {
			if i == 0 || slices.Index(want, got[i]) < slices.Index(want, got[i-1]) {
				runs++
			}
		}
		if runs > 2 {
			t.Errorf("got the shards in %d ascending runs, want one or two", runs)
		}
	})
}

func TestSlowDiskIsReadOnlyWithoutParity(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 3, 1)
		data := bodies(1, 2, testSize)
		set := n.encode(1, 2, 1, data)
		holders := n.cluster.Load().Holders(set)
		n.nodes[holders[0]].opt.Slow = func(ais.MountpathID) bool { return true }
		reads := countReads(n.nodes[holders[0]].disks...)
		for _, parity := range []bool{true, false} {
			for _, by := range holders {
				p := make([]byte, testSize)
				if err := n.nodes[by].ReadShardRaw(t.Context(), set.Volume(0), p, shard.HeaderSize); err != nil || !bytes.Equal(p, data[0]) {
					t.Errorf("parity %t: node %v got other bytes, or %v", parity, by, err)
				}
			}
			if parity && reads.Load() > 0 {
				t.Errorf("got %d reads of the slow disk, want none", reads.Load())
			}
			n.lose(set.Volume(2))
		}
	})
}

func TestWaitingTransferFollowsTheLimit(t *testing.T) {
	for raised, want := range map[int64]time.Duration{1000: 10 * time.Second, 9000: 2 * time.Second, 0: time.Second} {
		synctest.Test(t, func(t *testing.T) {
			var limit atomic.Int64
			limit.Store(1000)
			s := &Sets{budget: ownBudget(limit.Load)}
			time.AfterFunc(time.Second-time.Millisecond, func() { limit.Store(raised) })
			began := time.Now()
			err := atOnce(2, func(int) error { return s.draw(disktime.With(t.Context(), disktime.Move), pacing.Step{}, 5000) })
			if got := time.Since(began).Round(time.Millisecond); err != nil || got != want {
				t.Errorf("with a new limit of %d: got %v after %v, want %v", raised, err, got, want)
			}
		})
	}
}

func TestClassBytes(t *testing.T) {
	q := shardRead{span: span{volume: ais.MakeSetID(1, 2, 1).Volume(0)}, class: disktime.Move}
	b := q.append(nil)
	if b[0] != 0x0d {
		t.Errorf("got the version byte %#x, want 0x0d", b[0])
	}
	if got, err := readShardRead(b); err != nil || got != q {
		t.Errorf("got %+v, %v, want %+v", got, err, q)
	}
}
