package recode

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/erasure"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/test/nodetest"
	"github.com/ais/ais/xact/pack"
)

const objectSize = 100 << 10

// rig is three targets with a real store each, which hold replicas of all objects. Sets are kept in memory, without
// parity. Node 1 owns all of them.
type rig struct {
	*nodetest.Cluster
	outNeeds bool

	t       *testing.T
	bucket  *ais.Bucket
	targets []*testTarget
	owner   *Recoder
	objects map[string][]byte // nil: deleted
	tooFew  bool              // the cluster is too small for any set
	lacking int               // shards of every set
	encoded func()            // if set, runs before the stores are pointed into a new set

	mu       sync.Mutex
	sets     map[ais.SetID][][]byte
	made     uint64
	capacity int64
	reads    int                                                   // of shards
	read     int64                                                 // their bytes
	stall    chan struct{}                                         // if set, the next read of a shard waits for it
	grown    bool                                                  // a set was stored as one that takes more than it frees
	fault    func(ais.NodeID, string) (delivered bool, lost error) // decides about each call, if set
}

type testTarget struct {
	r      *rig
	fs     disk.FS
	epoch  ais.Epoch
	store  *volume.Store
	stop   func()
	routes []rpc.Route

	unsure  bool // one of its disks is away
	planned ais.SetID
	packed  []ais.VolumeID
}

// newRig stores so many sets of 2+1, each with 12 objects.
func newRig(t *testing.T, sets int) *rig {
	r := &rig{Cluster: nodetest.New(t, 3), t: t, objects: map[string][]byte{}, sets: map[ais.SetID][][]byte{}, capacity: 1 << 40}
	r.bucket = r.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "cold", Policy: "ec=2+1,copies=3"}}).Bucket
	for id := range ais.NodeID(3) {
		x := r.newTarget(2)
		recoder := New(Config{Self: id + 1, View: r.Nodes[0].View, Peers: r, Sets: r, Plans: &Plans{},
			Shards: func(context.Context) volume.Shards { return r }, Target: func() (Target, error) { return x, nil }})
		if x.routes, r.targets = recoder.Routes(), append(r.targets, x); id == 0 {
			r.owner = recoder
		}
	}
	home := r.newTarget(1)
	for range sets {
		r.pack(home)
	}
	return r
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) newTarget(epoch ais.Epoch) *testTarget {
	x := &testTarget{r: r, fs: disk.NewMem(disk.Options{}), epoch: epoch}
	r.must(x.fs.MkdirAll("/mp/.ais"))
	x.open(false)
	r.t.Cleanup(func() { x.stop() })
	return x
}

func (x *testTarget) open(rebuild bool) {
	c := volume.DefaultConfig()
	c.VolumeSize, c.IndexMemtable, c.IndexCache, c.VacuumAsked = 8<<20, 1<<20, 1<<20, true
	st, err := volume.Open(context.Background(), volume.Options{FS: x.fs, Dir: "/mp/.ais", Cluster: 1, Target: 2, Mountpath: 1, Config: c,
		Clock: volume.NewClock(2, x.epoch, 1, 1), Shards: x.r, Rebuild: rebuild, Logger: slog.New(slog.DiscardHandler),
		Slot:   func(id ais.BucketID, name string) ais.Slot { return cmap.SlotOf(7, id, name) },
		Copies: func(ais.BucketID) uint8 { return 3 }, Now: func() int64 { return time.Now().UnixMilli() }})
	x.r.must(err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() { ended <- st.Run(ctx) }()
	x.epoch, x.store, x.stop = x.epoch+1, st, func() { cancel(); x.r.must(<-ended) }
}

// pack makes a set of new objects, which the targets get as in a backfill.
func (r *rig) pack(home *testTarget) {
	ctx := r.t.Context()
	for range 12 {
		name, data := fmt.Sprint(len(r.objects)), make([]byte, objectSize)
		_, _ = rand.NewChaCha8([32]byte{byte(len(r.objects))}).Read(data)
		tx, err := home.store.Begin(ctx, r.bucket.ID, name)
		r.must(err)
		_, err = tx.Put(volume.Entry{Payload: data})
		tx.End()
		r.must(err)
		r.objects[name] = data
	}
	r.must(home.store.SealOpen(ctx, false))
	plan := new(volume.Plan)
	looked, err := plan.Gather(ctx, home.store, volume.PlanOptions{Set: r.NewSet(2, 1), Bucket: r.bucket.ID, Body: 1 << 30, All: true,
		Want: func(ais.Slot) bool { return true }, Skip: func(v ais.VolumeID) bool { return slices.Contains(home.packed, v) }})
	r.must(err)
	plan.Finish(0)
	defer plan.Close()
	home.packed = append(home.packed, looked...)
	r.must(r.store(plan.Set(), plan.Size(), plan.ReadAt))
	r.must(plan.References(ctx, func(all []volume.Packed) error {
		var references [][]byte
		for _, x := range all {
			references = append(references, x.Reference)
		}
		for _, x := range r.targets {
			r.must(x.store.Take(ctx, references, volume.TakeOptions{}))
		}
		return nil
	}))
}

// delete removes the objects whose number matches.
func (r *rig) delete(match func(i int) bool) {
	for i := range len(r.objects) {
		if !match(i) {
			continue
		}
		r.objects[fmt.Sprint(i)] = nil
		for _, x := range r.targets {
			tx, err := x.store.Begin(r.t.Context(), r.bucket.ID, fmt.Sprint(i))
			r.must(err)
			_, err = tx.Delete(ais.VersionID{}, true, 1)
			tx.End()
			r.must(err)
		}
	}
}

func everyThird(i int) bool { return i%3 == 0 }

func (r *rig) setPolicy(policy string) {
	b := *r.bucket
	b.Policy = policy
	r.bucket = r.Apply(control.BucketUpdate{Bucket: b}).Bucket
}

func (r *rig) compact(q pack.CompactRequest) error {
	q.Done = func(int64, int64) {}
	q.Limit = func(_ context.Context, encode func(func(int64)) error) error { return encode(func(int64) {}) }
	q.Check = func(context.Context, ais.SetID) error {
		if r.tooFew {
			return ais.Errorf(ais.Precondition, "too few disks")
		}
		return nil
	}
	_, err := r.owner.Compact(r.t.Context(), q)
	return err
}

// check reads every object from every store.
func (r *rig) check(when string) {
	r.t.Helper()
	for i, x := range r.targets {
		r.must(x.store.CheckAccount())
		for name, want := range r.objects {
			var got bytes.Buffer
			rd, err := x.store.Open(r.bucket.ID, name, nil)
			if err == nil {
				err = rd.WriteRange(r.t.Context(), &got, 0, objectSize)
				r.must(rd.Close())
			}
			if !bytes.Equal(got.Bytes(), want) || (want == nil) != ais.IsKind(err, ais.NotFound) {
				r.t.Fatalf("%s: object %s on node %d: got %d bytes and error %v, want %d bytes", when, name, i+1, got.Len(), err, len(want))
			}
		}
	}
}

// wantCompact checks that the sets take little more than the live objects with their parity.
func (r *rig) wantCompact(when string) {
	r.t.Helper()
	live := int64(0)
	for _, data := range r.objects {
		live += int64(len(data))
	}
	if got, most := r.used(), live*3/2*12/10; got > most {
		r.t.Errorf("%s: %d sets take %d bytes, want at most %d", when, len(r.sets), got, most)
	}
}

func (r *rig) used() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.usedLocked()
}

func (r *rig) usedLocked() (bytes int64) {
	for set, bodies := range r.sets {
		bytes += shapeOf(set).footprint(int64(len(bodies[0])))
	}
	return bytes
}

func (r *rig) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	var lost error
	if r.fault != nil {
		var delivered bool
		r.mu.Lock()
		delivered, lost = r.fault(to, route)
		r.mu.Unlock()
		if !delivered {
			return nil, lost
		}
	}
	routes := r.targets[to-1].routes
	reply, err := routes[slices.IndexFunc(routes, func(x rpc.Route) bool { return x.Path == route })].Serve(ctx, rpc.Peer{Node: 1}, request)
	if lost != nil {
		return nil, lost
	}
	return reply, err
}

func (r *rig) store(set ais.SetID, size int64, read func(int, []byte, int64) error) error {
	bodies := make([][]byte, shapeOf(set).data)
	for i := range bodies {
		bodies[i] = make([]byte, size)
		if err := read(i, bodies[i], shard.HeaderSize); err != nil {
			return err
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	use := r.usedLocked() + shapeOf(set).footprint(size)
	if use > r.capacity {
		return ais.Errorf(ais.Exhausted, "no space")
	}
	r.sets[set] = bodies
	return nil
}

func (r *rig) NewSet(data, parity int) ais.SetID {
	r.made++
	return ais.MakeSetID(r.made, data, parity)
}

func (r *rig) Led() []ais.SetID {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Sorted(maps.Keys(r.sets))
}

func (r *rig) LedFrom(from ais.SetID, limit int) []ais.SetID {
	sets := slices.DeleteFunc(r.Led(), func(set ais.SetID) bool { return set < from })
	return sets[:min(limit, len(sets))]
}

func (r *rig) Leads(set ais.SetID) bool { return r.has(set) }

func (r *rig) has(set ais.SetID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sets[set] != nil
}

func (r *rig) BodySize(set ais.SetID) (int64, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return int64(len(r.sets[set][0])), nil
}

func (r *rig) Encode(_ context.Context, p erasure.Plan, _ func(int64)) error {
	if r.encoded != nil {
		defer r.encoded()
	}
	r.grown = r.grown || p.Grows
	return r.store(p.Set, p.Size, r.owner.c.Plans.Find(p.Set).ReadAt)
}

func (r *rig) Confirm(_ context.Context, set ais.SetID, least int) error {
	if have := shapeOf(set).data + shapeOf(set).parity - r.lacking; !r.has(set) || have < least {
		return ais.Errorf(ais.Unavailable, "set %s lacks shards", set)
	}
	return nil
}

func (r *rig) Hold(ctx context.Context, set ais.SetID) error {
	return r.Confirm(ctx, set, shapeOf(set).data)
}

func (r *rig) Released(v ais.VolumeID) {
	set, _ := v.Shard()
	r.Free(r.t.Context(), []ais.SetID{set})
}

func (r *rig) OutMayNeed(context.Context, ais.SetID) bool { return r.outNeeds }

func (r *rig) Free(_ context.Context, sets []ais.SetID) (kept []ais.SetID) {
	for _, set := range sets {
		if slices.ContainsFunc(r.targets, func(x *testTarget) bool { return x.Refers([]ais.SetID{set})[0] }) {
			kept = append(kept, set)
			continue
		}
		r.mu.Lock()
		delete(r.sets, set)
		r.mu.Unlock()
	}
	return kept
}

func (r *rig) ReadShard(v ais.VolumeID, p []byte, off int64) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if stall := r.stall; stall != nil {
		r.stall = nil
		r.mu.Unlock()
		<-stall
		r.mu.Lock()
	}
	set, i := v.Shard()
	if r.sets[set] == nil {
		return ais.Errorf(ais.Unavailable, "set %s is freed", set)
	}
	r.reads++
	r.read += int64(len(p))
	copy(p, r.sets[set][i][off-shard.HeaderSize:])
	return nil
}

func (x *testTarget) Stores() map[ais.MountpathID]*volume.Store {
	return map[ais.MountpathID]*volume.Store{1: x.store}
}

func (x *testTarget) Refers(sets []ais.SetID) []bool {
	if x.unsure {
		return slices.Repeat([]bool{true}, len(sets))
	}
	return x.store.Refers(sets)
}

func (x *testTarget) ReadPlanned(set ais.SetID, _ int, _ []byte, _ int64) error {
	if set == x.planned {
		return nil
	}
	return ais.Errorf(ais.NotFound, "not planned")
}

func (x *testTarget) Packed(ctx context.Context, _ ais.NodeID, q *replica.Packed) (*replica.Repointed, error) {
	var references [][]byte
	for _, r := range q.References {
		references = append(references, r)
	}
	return nil, x.store.Take(ctx, references, volume.TakeOptions{Held: true})
}

func (x *testTarget) Vacuum(ctx context.Context, _ ais.MountpathID, id ais.VolumeID, walked func(int64)) error {
	return x.store.Vacuum(ctx, id, walked)
}
