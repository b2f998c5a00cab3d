package target

import (
	"bytes"
	"context"
	"crypto/md5"
	"log/slog"
	"math/rand/v2"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// rig is a target on three mountpaths of a disk in memory: it runs, and can be stopped and opened as
// the next process life.
type rig struct {
	*Target
	t      testing.TB
	mem    *disk.Mem
	config volume.Config
	lastID atomic.Uint64 // ids are counted, so that every run deals the slots alike
	closed sync.Map      // ais.BucketID: takes no writes
	events chan mountEvent
	log    *logbook
	reborn chan ais.Epoch
	bereft chan error
	// unavailable names a mountpath to be taken out of service before the target opens; "" none.
	unavailable string
	copies      int          // of what is in every bucket; 0 is 1
	occupied    atomic.Int64 // how often a mountpath that is to go still has something of others
	paths       *mountpath.Set
	cluster     *cmap.Map // of this target alone
	stop        func()

	resilverOnce, resilverBegun atomic.Bool // a run may begin, and is then stopped

	bucket    func(ais.BucketID) (*ais.Bucket, bool)
	awaitThaw func(context.Context, *ais.Bucket) error
}

type mountEvent struct {
	mountpath ais.MountpathID
	volume.Event
}

func newRig(t testing.TB, capacity int64) *rig {
	t.Helper()
	c := volume.DefaultConfig()
	c.VolumeSize = 8 << 20
	c.IndexMemtable = 1 << 20
	c.IndexCache = 1 << 20
	c.StageBuffers = 4
	r := &rig{t: t, config: c, mem: disk.NewMem(disk.Options{Capacity: capacity}),
		events: make(chan mountEvent, 4096), log: newLogbook(), reborn: make(chan ais.Epoch, 64), bereft: make(chan error, 64)}
	if err := r.mem.MkdirAll("/node"); err != nil {
		t.Fatal(err)
	}
	return r
}

// runningRig is a rig that runs until the test ends.
func runningRig(t testing.TB) *rig {
	t.Helper()
	r := newRig(t, 0)
	r.start()
	t.Cleanup(func() { r.end() })
	return r
}

// start opens the target as the next process life, and runs it.
func (r *rig) start() {
	r.t.Helper()
	paths, err := mountpath.Open(context.Background(), mountpath.Options{FS: r.mem, Paths: []string{"/mnt/a", "/mnt/b", "/mnt/c"},
		Record: "/node/target.json", Cluster: 1, Logger: slog.New(slog.DiscardHandler), AllowSharedFilesystem: true,
		NewID: func() (uint64, error) { return r.lastID.Add(1), nil }})
	if err != nil {
		r.t.Fatalf("open the mountpaths: %v", err)
	}
	for _, p := range paths.Paths() {
		if p.Dir == r.unavailable {
			p.Disable(ais.Errorf(ais.Internal, "pulled out by the test"))
		}
	}
	first := cmap.New(1)
	if r.cluster != nil {
		first = r.cluster
	}
	o := plainOptions()
	o.Self = rigNode
	o.Disks = paths
	o.Seed = 7
	o.Map = first
	o.Volume = r.config
	o.Logger = slog.New(r.log)
	o.BucketOpen = r.bucketOpen
	if r.bucket != nil {
		o.Bucket = r.bucket
	}
	if r.awaitThaw != nil {
		o.AwaitThaw = r.awaitThaw
	}
	o.Buckets = func() []*ais.Bucket { return []*ais.Bucket{{ID: 1}} }
	o.Copies = func(ais.BucketID) int { return max(r.copies, 1) }
	o.PlainCounts = func() uint32 { return 1 << max(r.copies, 1) }
	o.OnNewIncarnation = func(e ais.Epoch) { r.reborn <- e }
	o.OnLastDiskLost = func(err error) { r.bereft <- err }
	o.Resilvering = func() bool { return !r.resilverOnce.Load() || !r.resilverBegun.Swap(true) }
	o.Vacant = func(ais.MountpathID) bool { return r.occupied.Add(-1) < 0 }
	o.Events = func(m ais.MountpathID, e volume.Event) {
		select {
		case r.events <- mountEvent{m, e}:
		default:
		}
	}
	target, err := Open(context.Background(), *o)
	if err != nil {
		r.t.Fatalf("open the target: %v", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- target.Run(ctx) }()
	r.Target, r.paths = target, paths
	r.stop = func() {
		cancel()
		if err := <-ended; err != nil {
			r.t.Errorf("the target ended with: %v", err)
		}
	}
	r.join()
}

// rigNode is the node of a rig.
const rigNode ais.NodeID = 1

// join has the cluster know the process life that has begun, and waits until the target serves.
func (r *rig) join() {
	r.t.Helper()
	var err error
	if r.cluster == nil {
		r.cluster, err = cmap.New(1).Join(cmap.Node{ID: rigNode, Roles: ais.RoleTarget, Weight: 1, Epoch: r.paths.Epoch(), Seat: 1})
	} else {
		r.cluster, err = r.cluster.Start([]cmap.Start{{ID: rigNode, Epoch: r.paths.Epoch(), Seat: 1}})
	}
	if err != nil {
		r.t.Fatalf("a map with the new process: %v", err)
	}
	if err := r.Apply(r.cluster); err != nil {
		r.t.Fatalf("apply map %d: %v", r.cluster.Version(), err)
	}
	r.awaitReady()
	if r.cluster.Settled() < r.cluster.Version() && r.unavailable == "" {
		if r.cluster, err = r.cluster.Settle(r.cluster.Version()); err != nil {
			r.t.Fatalf("settle: %v", err)
		}
		if err := r.Apply(r.cluster); err != nil {
			r.t.Fatalf("apply map %d: %v", r.cluster.Version(), err)
		}
	}
}

// awaitMoves waits until every slot lies where it is to lie, and the target serves.
func (r *rig) awaitMoves() {
	r.t.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		r.awaitReady()
		if !r.Disks().Astray() && !slices.ContainsFunc(r.disks.Disks(), func(m *mount) bool { return m.Path.State().Readable() && m.Path.Err() != nil }) {
			_ = r.Disks().Forget(r.t.Context(), 0) // waits for the last switch, which interrupts its slots
			r.awaitReady()
			return
		}
		select {
		case <-tick.C:
		case <-r.t.Context().Done():
			r.t.Fatalf("the test ended while slots were astray: %+v", r.Disks().Resilver())
		}
	}
}

// awaitReady waits until the target serves all slots, and holds all that it is to hold.
func (r *rig) awaitReady() {
	r.t.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		changed := r.Changed()
		// A backfill interrupts the slots that were taken over while it ran, and their writes then have an unknown outcome.
		backfilled := r.WholeUnder() == r.cluster.Version() || r.unavailable != "" && !r.backfill.Copying()
		if backfilled && len(r.reborn) == 0 && !r.disks.Unborn(r.Map()) && r.Unready() == 0 {
			return
		}
		select {
		case e := <-r.reborn:
			if me, _ := r.cluster.Node(rigNode); me.Epoch >= e {
				continue // of a process before this one
			}
			next, err := r.cluster.Start([]cmap.Start{{ID: rigNode, Epoch: e, Seat: 1}})
			if err != nil {
				r.t.Fatalf("a map with life %d: %v", e, err)
			}
			r.cluster = next
			if err := r.Apply(next); err != nil {
				r.t.Fatalf("apply map %d: %v", next.Version(), err)
			}
		case <-changed:
		case <-tick.C:
		case <-r.t.Context().Done():
			r.t.Fatalf("the test ended while %d slots were not ready", r.Unready())
		}
	}
}

// bootClock is a clock that begins now.
func bootClock() func() ais.Instant {
	began := time.Now()
	return func() ais.Instant { return ais.Instant(time.Since(began)) }
}

// nobody is the peers of a target that is alone.
type nobody struct{ Peers }

func (nobody) Write(to ais.NodeID, _ *replica.Write, done func(error)) {
	go done(ais.Errorf(ais.Unavailable, "node %s is not there", to))
}

// List is a page of all that the target holds, as of the newest map.
func (r *rig) List(ctx context.Context, q *ais.ListRequest) (*ais.ListPage, error) {
	return r.Target.List(ctx, rigNode, &replica.ListHomed{Map: r.Map().Version(), Request: *q})
}

func (r *rig) ListUploads(ctx context.Context, q *ais.UploadListRequest) (*ais.UploadPage, error) {
	return r.Target.ListUploads(ctx, rigNode, &replica.ListHomed{Map: r.Map().Version(), Uploads: q})
}

// Empty reports whether a bucket holds anything, as a node finds out before one goes.
func (r *rig) Empty(ctx context.Context, b *ais.Bucket) (bool, error) {
	if b.Deleting {
		if err := r.Quiesce(ctx, b); err != nil {
			return false, err
		}
	}
	page, err := r.List(ctx, &ais.ListRequest{Bucket: b, Versions: true, Limit: 1})
	if err != nil || len(page.Entries) > 0 {
		return false, err
	}
	uploads, err := r.ListUploads(ctx, &ais.UploadListRequest{Bucket: b, Limit: 1})
	if err != nil {
		return false, err
	}
	return len(uploads.Uploads) == 0, nil
}

// end stops the target and gives the mountpaths back.
func (r *rig) end() {
	r.t.Helper()
	r.stop()
	if err := r.paths.Close(); err != nil {
		r.t.Errorf("close the mountpaths: %v", err)
	}
}

func (r *rig) bucketOpen(b ais.BucketID) error {
	if _, closed := r.closed.Load(b); closed {
		return ais.NounErrorf(ais.Unavailable, ais.NounBucket, "bucket %d is being deleted", b)
	}
	return nil
}

// awaitLog waits until a message has been logged once more than it was waited for.
func (r *rig) awaitLog(message string) {
	r.t.Helper()
	if !r.log.await(message, time.Minute) {
		r.t.Fatalf("%q was not logged", message)
	}
}

// orderOf returns the disks of a target in the order of a slot.
func orderOf(t *Target, slot ais.Slot) (order []*mount) {
	layout := t.disks.Arrangement().LayoutOf(slot)
	for _, at := range layout.Order(slot) {
		order = append(order, mountOf(t, layout.Members[at]))
	}
	return order
}

func mountOf(t *Target, id ais.MountpathID) *mount {
	for _, m := range t.disks.Disks() {
		if m.Path.ID == id {
			return m
		}
	}
	return nil
}

// of is the index of the mountpath on which a name lies, and on names one there.
func (r *rig) of(b *ais.Bucket, name string) int {
	return slices.Index(r.disks.Disks(), orderOf(r.Target, r.slotOf(b.ID, name))[0])
}

// index is that of a mountpath in the order of the set.
func (r *rig) index(dir string) int {
	r.t.Helper()
	for i, p := range r.paths.Paths() {
		if path.Clean(p.Dir) == dir {
			return i
		}
	}
	r.t.Fatalf("no mountpath %s", dir)
	return -1
}

// nameOn makes a name that begins so and lies on the mountpath of that index.
func (r *rig) nameOn(b *ais.Bucket, i int, prefix string) string {
	r.t.Helper()
	for n := range 10_000 {
		if name := prefix + string(rune('a'+n%26)) + string(rune('a'+n/26)); r.of(b, name) == i {
			return name
		}
	}
	r.t.Fatalf("mountpath %d has no slots", i)
	return ""
}

func tagOf(data []byte) ais.ETag { return ais.ETag{Sum: md5.Sum(data)} }

func putRequest(b *ais.Bucket, name string, data []byte) *ais.PutRequest {
	return &ais.PutRequest{Bucket: b, Name: name, Size: int64(len(data)), Body: bytes.NewReader(data),
		Seal: func() (ais.Attributes, error) {
			return ais.Attributes{ETag: tagOf(data), ContentType: "text/plain"}, nil
		}}
}

func (r *rig) put(b *ais.Bucket, name string, data []byte) *ais.Object {
	r.t.Helper()
	o, err := r.Put(context.Background(), putRequest(b, name, data))
	if err != nil {
		r.t.Fatalf("put %q: %v", name, err)
	}
	return o
}

// delete gives what a delete did, without its stamp: there is one if anything was done.
func (r *rig) delete(b *ais.Bucket, name string, v *ais.VersionID) ais.DeleteResult {
	r.t.Helper()
	x, err := r.Delete(context.Background(), &ais.DeleteRequest{Bucket: b, Name: name, Version: v})
	if err != nil {
		r.t.Fatalf("delete %q: %v", name, err)
	}
	if x.Modified.IsZero() == x.Existed {
		r.t.Errorf("delete %q: got %+v, want a stamp if there was something", name, x)
	}
	x.Modified = ais.Stamp{}
	return x
}

func (r *rig) read(b *ais.Bucket, name string, v *ais.VersionID) ([]byte, error) {
	rd, err := r.Open(context.Background(), b, name, v)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = rd.WriteRange(context.Background(), &out, 0, rd.Object().Size)
	if e := rd.Close(); err == nil {
		err = e
	}
	return out.Bytes(), err
}

func (r *rig) want(b *ais.Bucket, name string, data []byte) {
	r.t.Helper()
	got, err := r.read(b, name, nil)
	if err != nil {
		r.t.Fatalf("get %q: %v", name, err)
	}
	if !bytes.Equal(got, data) {
		r.t.Fatalf("get %q: got %d bytes, want %d: the content differs", name, len(got), len(data))
	}
}

func (r *rig) wantNone(b *ais.Bucket, name string, noun ais.Noun) {
	r.t.Helper()
	_, err := r.read(b, name, nil)
	wantError(r.t, "get "+name, err, ais.NotFound, noun)
	_, err = r.Stat(context.Background(), b, name, nil)
	wantError(r.t, "stat "+name, err, ais.NotFound, noun)
}

func wantError(t testing.TB, what string, err error, kind ais.Kind, noun ais.Noun) {
	t.Helper()
	if !ais.IsKind(err, kind) || ais.NounOf(err) != noun {
		t.Fatalf("%s: got error %v (kind %v, noun %q), want kind %v, noun %q", what, err, ais.KindOf(err), ais.NounOf(err), kind, noun)
	}
}

// live is the bytes that the indexes of all mountpaths point at.
func (r *rig) live() (n int64) {
	for _, s := range r.Disks().Status() {
		n += s.Stats.Live
	}
	return n
}

// wantLive holds the live bytes to what they were, but for less than an extent takes: a store notes its
// volumes in small records of its own.
func (r *rig) wantLive(before int64) {
	r.t.Helper()
	if got := r.live(); got >= before+4096 {
		r.t.Errorf("something stayed behind: got %d bytes live, want %d as before", got, before)
	}
}

// exact holds the account of every store to what a walk over its index says.
func (r *rig) exact() {
	r.t.Helper()
	for _, m := range r.disks.Disks() {
		st, err := m.Serving()
		if err != nil {
			r.t.Fatal(err)
		}
		if err := st.CheckAccount(); err != nil {
			r.t.Fatalf("account of %s: %v", m.Path.Dir, err)
		}
	}
}

// noise is n bytes that differ from seed to seed.
func noise(seed uint64, n int) []byte {
	key := [32]byte{byte(seed), byte(seed >> 8), byte(seed >> 16)}
	p := make([]byte, n)
	_, _ = rand.NewChaCha8(key).Read(p)
	return p
}

// readerFunc is a reader made of a function.
type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }
