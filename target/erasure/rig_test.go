package erasure

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/transporttest"
	"github.com/ais/ais/mountpath/shard"
)

// TestMain fails if a test leaves a goroutine behind.
func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const testCluster ais.ClusterID = 9

// town is targets in memory, 1 to n, and a worker.
type town struct {
	t       testing.TB
	memory  *transporttest.Memory
	cluster atomic.Pointer[cmap.Map]
	nodes   map[ais.NodeID]*member
}

// member is a node of a town.
type member struct {
	*Sets
	home  *home
	disks []*disk.Mem
	stop  func()
}

func host(id ais.NodeID) string { return "node" + id.String() + ":1" }

const worker ais.NodeID = 1000

// newTown makes a town of targets with so many mountpaths each.
func newTown(t testing.TB, targets, mountpaths int) *town {
	n := &town{t: t, memory: transporttest.NewMemory(), nodes: map[ais.NodeID]*member{}}
	n.cluster.Store(cmap.New(1))
	for id := range ais.NodeID(targets) {
		n.join(id+1, ais.RoleTarget, mountpaths)
	}
	n.join(worker, ais.RoleWorker, 0)
	return n
}

// become makes the map another, settled if that can be.
func (n *town) become(m *cmap.Map, err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
	if settled, err := m.Settle(m.Version()); err == nil {
		m = settled
	}
	n.cluster.Store(m)
}

func (n *town) join(id ais.NodeID, roles ais.Roles, mountpaths int) {
	n.t.Helper()
	node := cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: roles, Epoch: 1}
	if roles.Has(ais.RoleTarget) {
		node.Weight = 1000
	}
	n.become(n.cluster.Load().Join(node))
	one := &member{home: &home{plans: map[ais.SetID][][]byte{}, needs: map[ais.SetID]bool{}}}
	for range mountpaths {
		one.disks = append(one.disks, disk.NewMem(disk.Options{}))
	}
	n.nodes[id] = one
	n.start(id)
}

// start runs a node with what its disks hold.
func (n *town) start(id ais.NodeID) {
	n.t.Helper()
	one, mux := n.nodes[id], transport.NewMux()
	self := transport.Peer{Node: id, Cluster: testCluster, Roles: ais.RoleTarget}
	if id == worker {
		self.Roles = ais.RoleWorker
	}
	e, err := n.memory.Endpoint(host(id), self, transport.Options{Config: transport.Default(), Mux: mux})
	if err != nil {
		n.t.Fatal(err)
	}
	o := Options{Self: id, Network: e, Find: func(id ais.NodeID) (string, bool) { return host(id), true },
		Map: n.cluster.Load, Lease: func() error { return nil }}
	if id != worker {
		o.Home = one.home
	}
	one.Sets = New(o)
	one.Serve(mux, func(transport.Peer) error { return nil })
	one.arrange(n.t, -1)
	ln, err := n.memory.Listen(host(id))
	if err != nil {
		n.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		if err := e.Run(ctx, ln); err != nil {
			n.t.Error(err)
		}
	})
	one.stop = func() { cancel(); running.Wait() }
	n.t.Cleanup(one.stop)
}

// arrange opens the folders of a node; one of them may be leaving.
func (one *member) arrange(t testing.TB, leaving int) {
	t.Helper()
	var shelves []Shelf
	for i, m := range one.disks {
		if m == nil {
			continue
		}
		if err := m.MkdirAll("/.ais"); err != nil {
			t.Fatal(err)
		}
		f, err := shard.Open(shard.Options{FS: m, Dir: "/.ais", Cluster: testCluster})
		if err != nil {
			t.Fatal(err)
		}
		shelves = append(shelves, Shelf{Mountpath: ais.MountpathID(i + 1), Folder: f, Leaving: i == leaving})
	}
	one.Arrange(shelves)
}

// home is a Home whose answers the test sets.
type home struct {
	mu    sync.Mutex
	plans map[ais.SetID][][]byte
	needs map[ais.SetID]bool
	asked func() // if set, it is called once, after the next answer is decided
}

func (h *home) ReadPlanned(set ais.SetID, i int, p []byte, off int64) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.plans[set] == nil {
		return ais.Errorf(ais.NotFound, "no plan of %s", set)
	}
	copy(p, h.plans[set][i][off-shard.HeaderSize:])
	return nil
}

func (h *home) Refers(sets []ais.SetID) []bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	all := make([]bool, len(sets))
	for i, set := range sets {
		all[i] = h.needs[set]
	}
	if asked := h.asked; asked != nil {
		h.asked = nil
		asked()
	}
	return all
}

func (h *home) need(set ais.SetID, needed bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.needs[set] = needed
}

// bodies are those of data shards.
func bodies(seed uint64, k int, size int) [][]byte {
	rng := rand.New(rand.NewPCG(seed, 0))
	all := make([][]byte, k)
	for i := range all {
		all[i] = make([]byte, 0, size)
		for len(all[i]) < size {
			all[i] = binary.LittleEndian.AppendUint64(all[i], rng.Uint64())
		}
	}
	return all
}

// encode makes a set on node 1's word, by a runner.
func (n *town) encode(runner ais.NodeID, k, m int, data [][]byte) ais.SetID {
	n.t.Helper()
	one := n.nodes[1]
	set := n.nodes[runner].NewSet(k, m)
	one.home.mu.Lock()
	one.home.plans[set], one.home.needs[set] = data, true
	one.home.mu.Unlock()
	if err := n.nodes[runner].Encode(n.t.Context(), Plan{Set: set, Home: 1, Size: int64(len(data[0]))}, nil); err != nil {
		n.t.Fatal(err)
	}
	return set
}

// has says at how many nodes a shard lies, and whether its holder is one of them.
func (n *town) has(v ais.VolumeID) (copies int, atHolder bool) {
	set, i := v.Shard()
	holder := n.cluster.Load().Holders(set)[i]
	for id, one := range n.nodes {
		for _, shelf := range *one.shelves.Load() {
			if shelf.Folder.Has(v) {
				copies++
				atHolder = atHolder || id == holder && !shelf.Leaving
			}
		}
	}
	return copies, atHolder
}

// check holds all shards of a set to lie once, at their holders, and to be what the data gives.
func (n *town) check(set ais.SetID, data [][]byte) {
	n.t.Helper()
	k, m, _ := set.Shape()
	for i := range k + m {
		if copies, atHolder := n.has(set.Volume(i)); copies != 1 || !atHolder {
			n.t.Fatalf("shard %d lies %d times, at its holder: %v", i, copies, atHolder)
		}
	}
	n.read(1, set, data)
}

// read has a node read data shards of a set, whole, and in a small range.
func (n *town) read(by ais.NodeID, set ais.SetID, data [][]byte) {
	n.t.Helper()
	if err := n.tryRead(by, set, data); err != nil {
		n.t.Fatal(err)
	}
}

func (n *town) tryRead(by ais.NodeID, set ais.SetID, data [][]byte) error {
	for i, want := range data {
		for _, r := range [][2]int{{0, len(want)}, {len(want) / 3, 100}} {
			p := make([]byte, r[1])
			if err := n.nodes[by].ReadShard(n.t.Context(), set.Volume(i), p, int64(shard.HeaderSize+r[0])); err != nil {
				return err
			}
			if !slices.Equal(p, want[r[0]:r[0]+r[1]]) {
				return fmt.Errorf("shard %d: %d bytes at %d are not those that were written", i, r[1], r[0])
			}
		}
	}
	return nil
}

// tendAll has all nodes tend and rebuild, in order, so often.
func (n *town) tendAll(times int) {
	n.t.Helper()
	for range times {
		for _, id := range slices.Sorted(maps.Keys(n.nodes)) {
			if err := n.nodes[id].Tend(n.t.Context()); err != nil {
				n.t.Logf("node %v: %v", id, err)
			}
			if err := n.nodes[id].Rebuild(n.t.Context(), nil); err != nil {
				n.t.Logf("node %v: %v", id, err)
			}
		}
	}
}

// mended is how many shards were computed anew.
func (n *town) mended() (all int64) {
	for _, one := range n.nodes {
		all += one.Counts().Mended
	}
	return all
}

func unpaced() int64 { return 0 }
