package restorecheck

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// rig is three targets and one slot with two copies. The test makes all writes and maps. Time is virtual.
type rig struct {
	t          *testing.T
	a, b, next *machine // the replica set, and the stand-in

	mu      sync.Mutex // guards the rig and its machines
	m       *cmap.Map
	counter uint64
	leased  bool
	voters  []ais.SeatID
	dropped bool // the bucket is deleted
}

// content is what a snapshot of a disk has.
type content struct {
	items     []volume.Item // oldest first
	watermark ais.Stamp
}

// machine is a node with one disk.
type machine struct {
	further  []Mountpath // beside the one on data
	returned []Store     // those that have a part of the slot

	r     *rig
	id    ais.NodeID
	files disk.FS // the node's directory
	data  disk.FS // has the tick
	epoch ais.Epoch
	content
	stale       *cmap.Map // if set, the node has this map until it catches up
	stuck       bool      // it cannot catch up
	unmarked    bool      // it knows that it has lost records
	backfilled  bool      // it also claims the replica sets that it was not in
	incomplete  bool
	unreachable bool
	before      func(route string) error // if set, it precedes each answer
	listed      int                      // records read from its log

	checker *Checker
	stop    func()
	noticed bool
	only    []ais.MountpathID
	serving bool
	doubts  []Doubt
	onDoubt func() error // if set, it decides whether doubts are recorded
}

func runRig(t *testing.T, steps func(r *rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{t: t, m: cmap.New(1), leased: true}
		for id := ais.NodeID(1); id <= 3; id++ {
			r.change(func(m *cmap.Map) (*cmap.Map, error) {
				return m.Join(cmap.Node{ID: id, Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Seat: ais.SeatID(id)})
			})
		}
		r.settle()
		for i, n := range []**machine{&r.a, &r.b, &r.next} {
			*n = &machine{r: r, id: r.m.Ranks(0)[i], files: disk.NewMem(disk.Options{}), data: disk.NewMem(disk.Options{})}
		}
		for _, n := range r.machines() {
			n.start()
		}
		defer func() {
			for _, n := range r.machines() {
				n.crash()
			}
		}()
		r.put("old")
		r.pass(2 * retryLate)
		steps(r)
	})
}

func (r *rig) machines() []*machine {
	return slices.DeleteFunc([]*machine{r.a, r.b, r.next}, func(n *machine) bool { return n == nil })
}

func (r *rig) locked(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

func (r *rig) pass(d time.Duration) {
	flow.Pause(r.t.Context(), d, nil)
	synctest.Wait()
}

func (r *rig) change(f func(*cmap.Map) (*cmap.Map, error)) {
	m, err := f(r.m)
	if err != nil {
		r.t.Fatal(err)
	}
	for _, n := range r.machines() {
		if n.checker != nil {
			n.checker.BeforeMap(m)
		}
	}
	r.locked(func() { r.m = m })
}

func (r *rig) settle() {
	r.change(func(m *cmap.Map) (*cmap.Map, error) { return m.Settle(m.Version()) })
}

func (r *rig) setState(n *machine, state cmap.State) {
	r.change(func(m *cmap.Map) (*cmap.Map, error) { return m.SetStates([]cmap.StateChange{{ID: n.id, State: state}}) })
}

// stamp makes a record under the current map.
func (r *rig) stamp(kind volume.ItemKind, name string) volume.Item {
	r.counter++
	return volume.Item{Kind: kind, Copies: 2, Bucket: 1, Name: name, Modified: ais.MakeStamp(uint16(r.m.Generation()), uint64(r.m.Version()), 1, r.counter)}
}

func (r *rig) store(it volume.Item, on ...*machine) {
	r.locked(func() {
		for _, n := range on {
			n.items = append(slices.DeleteFunc(slices.Clone(n.items), func(x volume.Item) bool { return x.Name == it.Name }), it)
			slices.SortFunc(n.items, func(a, b volume.Item) int { return a.Modified.Compare(b.Modified) })
		}
	})
}

func (r *rig) commit(it volume.Item, on ...*machine) {
	r.store(it, on...)
	r.locked(func() {
		for _, n := range on {
			n.watermark = it.Modified
		}
	})
}

func (r *rig) put(name string)    { r.commit(r.stamp(volume.ItemEntry, name), r.a, r.b) }
func (r *rig) delete(name string) { r.commit(r.stamp(volume.ItemTombstone, name), r.a, r.b) }

// purge removes the tombstones of some replicas, a minute after their commit.
func (r *rig) purge(on ...*machine) {
	r.pass(time.Minute)
	r.locked(func() {
		for _, n := range on {
			n.items = slices.DeleteFunc(slices.Clone(n.items), func(x volume.Item) bool { return x.Kind == volume.ItemTombstone })
		}
	})
}

func (r *rig) wantNoticed(want ...*machine) {
	r.t.Helper()
	synctest.Wait()
	for i, n := range r.machines() {
		if n.noticed != slices.Contains(want, n) {
			r.t.Errorf("replica %d has noticed a restore: %v, want %v", i, n.noticed, !n.noticed)
		}
	}
}

// Call implements rpc.Caller for a machine.
func (n *machine) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	all := n.r.machines()
	i := slices.IndexFunc(all, func(x *machine) bool { return x.id == to })
	if i < 0 {
		return nil, ais.Errorf(ais.Unavailable, "no such machine")
	}
	peer := all[i]
	n.r.mu.Lock()
	checker, cut := peer.checker, peer.unreachable
	n.r.mu.Unlock()
	if checker == nil || cut {
		return nil, ais.Errorf(ais.Unavailable, "connection refused")
	}
	if peer.before != nil {
		if err := peer.before(route); err != nil {
			return nil, err
		}
	}
	for _, r := range checker.Routes() {
		if r.Path == route {
			return r.Serve(ctx, rpc.Peer{Node: n.id}, request)
		}
	}
	return nil, ais.Errorf(ais.NotFound, "no route")
}

func (n *machine) Map() (m *cmap.Map) {
	n.r.locked(func() {
		if m = n.r.m; n.stale != nil {
			m = n.stale
		}
	})
	return m
}

func (n *machine) disks() *Disks {
	return &Disks{Self: n.id, Slots: []ais.Slot{0}, Placement: n, Storage: n, Claims: n}
}

func (n *machine) Counts() []int                          { return []int{2} }
func (n *machine) Kept(ais.BucketID, ais.MapVersion) bool { return !n.r.dropped }
func (n *machine) Epoch() ais.Epoch                       { return n.epoch }
func (n *machine) Flush()                                 {}
func (n *machine) Intact(ais.Slot, int) bool              { return !n.unmarked }
func (n *machine) Rewound() []ais.MountpathID             { return nil }

func (n *machine) Stores(ais.Slot, int) (all []Store, _ error) {
	n.r.locked(func() { all = append([]Store{n}, n.returned...) })
	return all, nil
}

// split leaves the records so far on a disk that was lost and has returned. Later ones go to an empty disk.
func (n *machine) split() (returned *machine) {
	n.crash()
	returned = &machine{r: n.r, content: n.now()}
	n.r.locked(func() {
		n.content = content{}
		n.returned = []Store{returned}
		n.further = []Mountpath{{ID: 2, FS: disk.NewMem(disk.Options{}), Dir: "/", Store: returned}}
	})
	n.start()
	return returned
}

func (n *machine) Mountpaths() []Mountpath {
	return append([]Mountpath{{ID: 1, FS: n.data, Dir: "/", Store: n}}, n.further...)
}

func (n *machine) Word(slot ais.Slot, copies int) (w replica.Word) {
	for _, set := range n.Map().Groups(slot, copies) {
		w.Groups = append(w.Groups, !n.unmarked && (n.backfilled || slices.Contains(set.Nodes, n.id)))
	}
	w.Whole = !slices.Contains(w.Groups, false) && n.returned == nil
	return w
}

func (n *machine) Outdate(_ context.Context, _ ais.MapVersion, only ...ais.MountpathID) error {
	n.noticed = true
	n.only = only
	return nil
}

func (n *machine) Doubt(_ context.Context, doubts []Doubt) error {
	if n.onDoubt != nil {
		if err := n.onDoubt(); err != nil {
			return err
		}
	}
	n.doubts = append(n.doubts, doubts...)
	return nil
}

// open starts the process, which has yet to open its stores.
func (n *machine) open() {
	c := NewChecker(Config{FS: n.files, Dir: "/", Network: n, Log: slog.New(slog.DiscardHandler),
		Index: func() ais.ControlIndex { return ais.ControlIndex(n.Map().Version()) },
		Reach: func(ctx context.Context, index ais.ControlIndex) error {
			if ais.ControlIndex(n.Map().Version()) >= index {
				return nil
			}
			if n.stuck {
				<-ctx.Done()
				return ctx.Err()
			}
			n.r.locked(func() { n.stale = nil })
			return nil
		},
		Lease: func() (err error) {
			n.r.locked(func() {
				if !n.r.leased {
					err = ais.Errorf(ais.Unavailable, "no lease")
				}
			})
			return err
		}})
	n.r.locked(func() { n.checker, n.serving = c, false })
}

// start returns when Check has returned and Run is idle.
func (n *machine) start() {
	if n.checker == nil {
		n.open()
	}
	ctx, cancel := context.WithCancel(n.r.t.Context())
	n.epoch++
	if err := n.checker.Check(ctx, n.disks(), false, func(ctx context.Context, only []ais.MountpathID) error {
		return n.Outdate(ctx, 0, only...)
	}); err != nil {
		n.r.t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() {
		if err := n.checker.Run(ctx, func() { n.serving = true }); err != nil {
			n.noticed = true
		}
	})
	n.stop = func() {
		cancel()
		running.Wait()
		n.r.locked(func() { n.checker, n.stop = nil, nil })
	}
	synctest.Wait()
}

// crash ends the process without its last update of the ledger.
func (n *machine) crash() {
	if n.stop == nil {
		return
	}
	synctest.Wait()
	saved, _ := n.files.ReadFile("/" + ledgerBase) // without one, the file becomes empty
	n.stop()
	if err := n.files.WriteFileSync("/"+ledgerBase, saved); err != nil {
		n.r.t.Fatal(err)
	}
}

// restore crashes the node and replaces its disk.
func (n *machine) restore(snapshot content) {
	n.crash()
	n.r.locked(func() { n.content = snapshot })
}

func (n *machine) now() (c content) {
	n.r.locked(func() { c = n.content })
	return c
}

func (n *machine) Stats() volume.Stats { return volume.Stats{Live: int64(n.SlotDigest(0, 2).Sum[0])} }

func (n *machine) HeldSlots() []volume.HeldSlot {
	if d := n.SlotDigest(0, 2); d.Count > 0 {
		return []volume.HeldSlot{{Copies: 2, Digest: d}}
	}
	return nil
}

func (n *machine) SlotDigest(ais.Slot, uint8) volume.Digest {
	c := n.now()
	d := volume.Digest{Count: uint64(len(c.items)), Stable: c.watermark}
	for _, it := range c.items {
		d.Sum[0], d.Sum[1] = d.Sum[0]+it.Modified.Counter(), d.Sum[1]+it.Modified.Counter()*it.Modified.Counter()
	}
	return d
}

func (n *machine) Newest(ais.Slot, uint8) (newest ais.Stamp, _ error) {
	if items := n.now().items; len(items) > 0 {
		newest = items[len(items)-1].Modified
	}
	return newest, nil
}

func (n *machine) Log(_ ais.Slot, _ uint8, after ais.Stamp, limit int) ([]volume.Item, bool, error) {
	items := slices.DeleteFunc(slices.Clone(n.now().items), func(it volume.Item) bool { return !after.Less(it.Modified) })
	n.r.locked(func() { n.listed += min(limit, len(items)) })
	return items[:min(limit, len(items))], len(items) > limit, nil
}

func (n *machine) ItemsLike(like volume.Item) ([]volume.Item, error) {
	return slices.DeleteFunc(slices.Clone(n.now().items), func(it volume.Item) bool { return it.Name != like.Name || it.Version != like.Version }), nil
}

func (n *machine) Incomplete(func(ais.BucketID) bool) bool { return n.incomplete }

func (n *machine) Ends() volume.Ends { return volume.Ends{} }

func (n *machine) FallsShort(volume.Ends) bool { return false }
