package chunk

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/target"
	"github.com/ais/ais/test/nodetest"
)

const (
	testChunk  = 4096
	testChunks = 24
)

// rig is three nodes with one device, which node 1 owns. The nodes share one store, as if replication were perfect.
type rig struct {
	*nodetest.Cluster
	t       *testing.T
	id      ais.BucketID
	clients map[ais.NodeID]*Client
	listing bool // see listAlways

	mu        sync.Mutex
	keys      map[storedKey]*memoryKey
	unsettled bool
	filling   bool
	silent    ais.NodeID                 // answers no survey
	beforeKey func()                     // is called before a key is locked
	intercept func(deliver func()) error // if it returns an error, a request with chunks gets no answer
	// afterList is called once, when the next page has been read. The listing fails with its error.
	afterList func() error
	cost      cost
}

// cost counts the work of the targets.
type cost struct{ locks, pages, listedKeys int }

type storedKey struct {
	bucket ais.BucketID
	name   string
}

func newRig(t *testing.T) *rig {
	r := &rig{Cluster: nodetest.New(t, 3), t: t, clients: map[ais.NodeID]*Client{}, keys: map[storedKey]*memoryKey{}}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, n := range r.Nodes {
		home := NewHome(n.State, r.hold, func(ais.MapVersion) bool { return true })
		running.Go(func() { _ = home.Run(t.Context()) })
		r.clients[n.Peer.Node] = &Client{State: n.State, Network: r, Home: home, Report: func(ais.NodeID) {},
			Listing: Listing{List: r.list, CatchUp: func() error { n.Lag(false); return nil }, Above: testChunks}}
		r.Apply(control.BlockAnnounce{Endpoint: control.BlockEndpoint{Node: n.Peer.Node, Epoch: 1, Access: "host:1"}})
	}
	r.id = r.create("disk", nil)
	r.claim(1)
	return r
}

func (r *rig) create(name string, source *control.CloneSource) ais.BucketID {
	return r.Apply(control.DeviceCreate{Name: name, Serial: "0123456789abcdef", Size: testChunks * testChunk, ChunkSize: testChunk, Copies: 2, Source: source}).Bucket.ID
}

func (r *rig) device(id ais.BucketID) *control.Device {
	r.t.Helper()
	d, err := r.Nodes[1].View().DeviceByID(id)
	r.must(err)
	return d
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) claim(node ais.NodeID) {
	r.Apply(control.DeviceClaim{ID: r.id, Token: r.device(r.id).Token, Node: node, Epoch: 1})
}

// failOver marks node 1 down and gives the device to node 2.
func (r *rig) failOver() *Disk {
	r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 1, State: cmap.Down}}})
	r.claim(2)
	return r.open()
}

func (r *rig) open() *Disk {
	d := r.device(r.id)
	k := r.clients[d.Owner.Node].Open(d)
	if r.listing {
		r.survey(k)
	}
	return k
}

// listAlways makes owners survey the targets when they open the device, and list even the shortest range.
func (r *rig) listAlways() {
	r.listing = true
	for _, c := range r.clients {
		c.Listing.Above = 0
	}
}

// survey lets an owner ask each target once.
func (r *rig) survey(k *Disk) {
	synctest.Wait()
	k.surveyOnce(r.t.Context(), r.device(r.id), k.client.State.Map(), 0)
}

// list returns the keys that have a layer. Like a target, it does not show unfinished changes.
func (r *rig) list(_ context.Context, q *ais.ListRequest) (*ais.ListPage, error) {
	var keys map[storedKey]*memoryKey
	r.locked(func() { keys = maps.Clone(r.keys) })
	var names []string
	for at, k := range keys {
		if at.bucket == q.Bucket.ID && at.name > q.After && strings.HasPrefix(at.name, q.Prefix) && k.exists() {
			names = append(names, at.name)
		}
	}
	slices.Sort(names)
	page := &ais.ListPage{Truncated: len(names) > q.Limit}
	for _, name := range names[:min(len(names), q.Limit)] {
		page.Entries = append(page.Entries, ais.ListEntry{Name: name})
	}
	if page.Truncated {
		page.Next = names[q.Limit-1]
	}
	var after func() error
	r.locked(func() {
		r.cost.pages++
		r.cost.listedKeys += len(page.Entries)
		after, r.afterList = r.afterList, nil
	})
	if after != nil {
		return page, after()
	}
	return page, nil
}

// offsetAt returns the offset of a chunk of a device whose home is a node.
func (r *rig) offsetAt(id ais.BucketID, home ais.NodeID) int64 {
	for i := range uint32(testChunks) {
		if r.clients[2].homeOf(&request{Device: uint64(id)}, &op{Chunk: i}) == home {
			return int64(i) * testChunk
		}
	}
	r.t.Fatalf("node %d is the home of no chunk", home)
	return 0
}

func (r *rig) write(k *Disk, offset int64, value byte, length int) {
	r.t.Helper()
	r.must(k.Write(r.t.Context(), offset, bytes.Repeat([]byte{value}, length)))
}

func (r *rig) want(k *Disk, offset int64, value byte, length int) {
	r.t.Helper()
	got := bytes.Repeat([]byte{0xee}, length)
	r.must(k.Read(r.t.Context(), offset, got))
	if i := slices.IndexFunc(got, func(b byte) bool { return b != value }); i >= 0 {
		r.t.Fatalf("byte %d: got %d, want %d", offset+int64(i), got[i], value)
	}
	if r.listing && value != 0 && bytes.Contains(r.holes(k)[offset:][:length], []byte{1}) {
		r.t.Fatalf("the %d bytes at %d are not reported as allocated", length, offset)
	}
}

// holes returns a 1 for each byte that the allocation status reports as unallocated.
func (r *rig) holes(k *Disk) (holes []byte) {
	r.t.Helper()
	for size := k.Info().Size; int64(len(holes)) < size; {
		offset := int64(len(holes))
		n, allocated, err := k.Extent(r.t.Context(), offset, size-offset)
		if err != nil || n <= 0 || n > size-offset {
			r.t.Fatalf("extent at %d: got %d bytes, %v", offset, n, err)
		}
		mark := byte(1)
		if allocated {
			mark = 0
		}
		holes = append(holes, bytes.Repeat([]byte{mark}, int(n))...)
	}
	return holes
}

func (r *rig) locked(do func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	do()
}

// CallInto implements rpc.RoomCaller.
func (r *rig) CallInto(ctx context.Context, to ais.NodeID, path string, b, room []byte) ([]byte, error) {
	answer, err := r.Call(ctx, to, path, bytes.Clone(b))
	return append(room[:0], answer...), err
}

// Call implements rpc.Caller.
func (r *rig) Call(ctx context.Context, to ais.NodeID, path string, b []byte) ([]byte, error) {
	if path == doubtsCall.Path {
		var silent bool
		if r.locked(func() { silent = to == r.silent }); silent {
			return nil, ais.Errorf(ais.Unavailable, "timeout")
		}
		return doubtsCall.Handle(r.clients[to].Home.serveDoubts).Serve(ctx, rpc.Peer{}, b)
	}
	route := chunksCall.Handle(r.clients[to].Home.serve)
	var q request
	if _, err := q.UnmarshalMsg(b); err != nil {
		return nil, err
	}
	var intercept func(func()) error
	r.locked(func() { intercept = r.intercept })
	if intercept != nil && len(q.Ops) > 0 {
		if err := intercept(func() { _, _ = route.Serve(r.t.Context(), rpc.Peer{}, b) }); err != nil {
			return nil, err
		}
	}
	return route.Serve(ctx, rpc.Peer{}, b)
}

// delayNext lets the next request between nodes time out. The function that it returns delivers it.
func (r *rig) delayNext() (deliver func()) {
	var late func()
	r.locked(func() {
		r.intercept = func(deliver func()) error {
			r.locked(func() { late, r.intercept = deliver, nil })
			return ais.Errorf(ais.Unavailable, "timeout")
		}
	})
	return func() { late() }
}

func (r *rig) key(bucket ais.BucketID, name string) (k *memoryKey) {
	r.locked(func() {
		if k = r.keys[storedKey{bucket, name}]; k == nil {
			k = &memoryKey{rig: r, layers: map[uint64][]byte{}}
			r.keys[storedKey{bucket, name}] = k
		}
	})
	return k
}

func (r *rig) hold(_ context.Context, b *ais.Bucket, name string, use func(Key) error) error {
	var before func()
	r.locked(func() {
		r.cost.locks++
		before, r.beforeKey = r.beforeKey, nil
	})
	if before != nil {
		before()
	}
	k := r.key(b.ID, name)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.finish()
	k.changed = false
	return use(k)
}

// memoryKey implements Key.
type memoryKey struct {
	rig     *rig
	mu      sync.Mutex
	layers  map[uint64][]byte
	changed bool
	changes int
	damaged bool
	full    bool
	// interrupted makes writes fail, as if they had reached only a node that is now away.
	interrupted bool
	// unfinished is a change whose outcome was unknown. It takes effect before the key is locked again.
	unfinished func()
}

func (k *memoryKey) finish() {
	if k.unfinished != nil {
		k.unfinished()
		k.unfinished = nil
	}
}

func (k *memoryKey) exists() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return len(k.layers) > 0
}

func (k *memoryKey) Settled() (settled bool) {
	k.rig.locked(func() { settled = !k.rig.unsettled })
	return settled
}

func (k *memoryKey) InSync() (inSync bool) {
	k.rig.locked(func() { inSync = !k.rig.filling })
	return inSync
}

func (k *memoryKey) Top() (target.Layer, bool, error) {
	if layers, _ := k.Layers(); len(layers) > 0 {
		return layers[0], true, nil
	}
	return target.Layer{}, false, nil
}

func (k *memoryKey) Layers() (layers []target.Layer, _ error) {
	for _, n := range slices.Backward(slices.Sorted(maps.Keys(k.layers))) {
		layers = append(layers, target.Layer{Number: n, Size: int64(len(k.layers[n]))})
	}
	return layers, nil
}

func (k *memoryKey) Read(_ context.Context, atMost uint64, use func([]byte)) error {
	if k.damaged {
		return ais.Errorf(ais.Corrupt, "checksum mismatch")
	}
	layers, _ := k.Layers()
	if i := slices.IndexFunc(layers, func(l target.Layer) bool { return l.Number <= atMost }); i >= 0 {
		use(k.layers[layers[i].Number])
	}
	return nil
}

func (k *memoryKey) change() {
	if k.changed {
		k.rig.t.Error("a key was changed twice under one lock")
	}
	k.changed, k.damaged = true, false
	k.changes++
}

func (k *memoryKey) Put(ctx context.Context, number uint64, content []byte) error {
	if k.interrupted {
		return ais.Errorf(ais.Corrupt, "write outcome unknown")
	}
	if k.full && space.PriorityOf(ctx) < space.Reclaim {
		return ais.Errorf(ais.Exhausted, "no space")
	}
	k.change()
	k.layers[number] = bytes.Clone(content)
	return nil
}

func (k *memoryKey) Delete(_ context.Context, number uint64) error {
	k.change()
	delete(k.layers, number)
	return nil
}
