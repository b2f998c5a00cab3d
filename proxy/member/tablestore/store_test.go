package tablestore

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"log/slog"
	"path"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/test/nodetest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

var table = []byte("the names of the members")

// rig is three targets with a bucket of two copies. All disks have the same index.
type rig struct {
	*nodetest.Cluster
	t       *testing.T
	bucket  *ais.Bucket
	stores  map[ais.NodeID]*Store
	disks   map[ais.NodeID]*disk.Mem
	key     *seal.Key
	objects []*ais.Object
	behind  bool // no disk is in sync
	lookups atomic.Int32
}

// newRig starts the cluster. The nodes in old do not know the calls.
func newRig(t *testing.T, old ...ais.NodeID) *rig {
	r := &rig{Cluster: nodetest.New(t, 3), t: t, stores: map[ais.NodeID]*Store{}, disks: map[ais.NodeID]*disk.Mem{}, key: must(seal.Generate(rand.Reader))}
	r.bucket = r.CreateBucket("data", nil)
	for _, n := range r.Nodes {
		id := n.Peer.Node
		r.disks[id] = disk.NewMem(disk.Options{Capacity: 64 << 30})
		disks := must(mountpath.Open(t.Context(), mountpath.Options{FS: r.disks[id], Paths: []string{"/a"}, Record: "/target.json", Cluster: 1,
			AllowSharedFilesystem: true, Logger: slog.New(slog.DiscardHandler)}))
		must(0, disks.Paths()[0].Space.Refresh()) // as its store does
		t.Cleanup(func() { must(0, disks.Close()) })
		r.stores[id] = New(Config{State: n.State, Network: n.Network.ByID(), Disks: disks, Keys: r, Index: r.index})
		r.stores[id].patienceMin = time.Minute
		if !slices.Contains(old, id) {
			n.State.Handle(n.Mux, r.stores[id].Routes()...)
		}
	}
	r.Start()
	return r
}

func (r *rig) Newest(context.Context) (uint32, *seal.Key, error) { return 1, r.key, nil }
func (r *rig) Root(uint32) (*seal.Key, error)                    { return r.key, nil }

func (r *rig) index(ais.MapVersion, ais.Slot, int) Index {
	if r.behind {
		return nil
	}
	return r
}

func (r *rig) Head(_ ais.BucketID, key string, _ ais.VersionID) (h siteorder.History, _ error) {
	r.lookups.Add(1)
	for _, o := range r.objects {
		if o.Name == key {
			h.Set(siteorder.RecordOf(o))
		}
	}
	return h, nil
}

func (r *rig) Stat(_ ais.BucketID, key string, v *ais.VersionID) (*ais.Object, error) {
	return r.objects[slices.IndexFunc(r.objects, func(o *ais.Object) bool { return o.Name == key && o.Version == *v })], nil
}

func (r *rig) SlotDigest(slot ais.Slot, _ uint8) (d volume.Digest) {
	for _, o := range r.objects {
		if r.Nodes[0].State.Slot(r.bucket.ID, o.Name) == slot {
			d.Sum[0] += xxhash.Sum64String(fmt.Sprint(o.Name, o.Version, o.Created))
		}
	}
	return d
}

// shard stores an object whose replicas are the nodes 1 and 2.
func (r *rig) shard() *ais.Object {
	state := r.Nodes[0].State
	for i := 0; ; i++ {
		key := fmt.Sprint(len(r.objects), "/", i)
		if !slices.Contains(state.Map().Group(state.Slot(r.bucket.ID, key), 2), 3) {
			o := &ais.Object{Bucket: r.bucket.ID, Name: key, Created: ais.Stamp{1}, Size: 1 << 20}
			r.objects = append(r.objects, o)
			return o
		}
	}
}

// files returns the tables on a node's disks.
func (r *rig) files(node ais.NodeID) (names []string) {
	for _, p := range r.stores[node].Disks.Paths() {
		dir := path.Join(p.Data(), folderBase)
		bases, _ := r.disks[node].List(dir)
		for _, base := range bases {
			names = append(names, path.Join(dir, base))
		}
	}
	return names
}

func (r *rig) wantFiles(when string, want ...int) {
	r.t.Helper()
	got := []int{len(r.files(1)), len(r.files(2)), len(r.files(3))}
	if !slices.Equal(got, want) {
		r.t.Fatalf("%s: the nodes have %v files, want %v", when, got, want)
	}
}

func (r *rig) wantTable(node ais.NodeID, o *ais.Object, want []byte) {
	r.t.Helper()
	if got := r.stores[node].Load(r.t.Context(), o); !bytes.Equal(got, want) {
		r.t.Fatalf("node %d loads %q, want %q", node, got, want)
	}
}

// round runs one round of upkeep on every node, as of some time from now.
func (r *rig) round(later time.Duration) {
	for _, n := range r.Nodes {
		u := upkeep{Store: r.stores[n.Peer.Node]}
		u.step(r.t.Context(), time.Now().Add(later))
	}
}

// restart makes the nodes forget their catalogs.
func (r *rig) restart() {
	for _, s := range r.stores {
		s.mu.Lock()
		clear(s.folders)
		s.mu.Unlock()
	}
}

func (r *rig) setState(node ais.NodeID, state cmap.State) {
	r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: node, State: state}}})
}

func TestEveryNodeFindsTheTable(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	o := r.shard()
	r.wantTable(1, o, nil)
	r.stores[3].Save(t.Context(), o, table)
	r.restart()
	for node := range r.stores {
		r.wantTable(node, o, table)
	}
	r.wantFiles("after the reads", 1, 1, 0)

	for _, change := range []func(*ais.Object){func(o *ais.Object) { o.Created[0]++ }, func(o *ais.Object) { o.Version[0]++ },
		func(o *ais.Object) { o.Attributes.ETag.Sum[0]++ }, func(o *ais.Object) { o.Size++ }, func(o *ais.Object) { o.ModifiedUnix++ }} {
		other := *o
		change(&other)
		r.wantTable(1, &other, nil)
	}
}

func TestDamagedTableIsReplacedFromAReplica(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	o, other := r.shard(), r.shard()
	r.stores[1].Save(t.Context(), o, table)
	file := r.files(1)[0]
	good := must(r.disks[1].ReadFile(file))
	for _, bad := range [][]byte{nil, good[:len(good)-1], bytes.Replace(good, []byte("names"), []byte("games"), 1),
		record{id: identityOf(r.bucket, other), table: []byte("another")}.encode()} {
		must(0, r.disks[1].WriteFileSync(file, bad))
		r.wantTable(1, o, table)
		if !bytes.Equal(must(r.disks[1].ReadFile(file)), good) {
			t.Fatalf("the file %q was not replaced", bad)
		}
	}
	must(0, r.disks[1].WriteFileSync(file, nil)) // as a power loss leaves it
	r.restart()
	r.round(0)
	r.wantFiles("after a restart", 0, 1, 0)
}

func TestTableGoesWithItsVersion(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	overwritten, deleted, noncurrent := r.shard(), r.shard(), r.shard()
	noncurrent.Version = ais.VersionID{1}
	for _, o := range r.objects {
		r.stores[1].Save(t.Context(), o, table)
	}
	r.round(time.Hour)
	r.wantFiles("while all exist", 3, 3, 0)

	overwritten.Created[0]++
	r.objects = []*ais.Object{overwritten, noncurrent, {Name: noncurrent.Name, Version: ais.VersionID{2}, Created: ais.Stamp{2}, DeleteMarker: true}}
	r.behind = true
	r.round(time.Hour)
	r.wantFiles("during a backfill", 3, 3, 0)
	r.behind = false
	r.round(0)
	r.wantFiles("after an overwrite and a delete", 1, 1, 0)
	r.wantTable(1, deleted, nil)
	r.wantTable(1, noncurrent, table)

	r.restart()
	r.objects = nil
	r.round(0)
	r.wantFiles("after a delete while the nodes were stopped", 0, 0, 0)
}

func TestUnchangedSlotsCostNoLookup(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for range 10 {
		r.stores[1].Save(t.Context(), r.shard(), table)
	}
	r.round(0)
	r.lookups.Store(0)
	r.objects = r.objects[1:]
	r.round(0)
	r.wantFiles("after a delete", 9, 9, 0)
	if got := r.lookups.Load(); got != 2 {
		t.Errorf("%d lookups after one delete, want one on each replica", got)
	}
}

func TestSlowChecksRest(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.stores[1].Save(t.Context(), r.shard(), table)
	u := upkeep{Store: r.stores[1]}
	began := time.Now().Add(-time.Second) // so the step takes a second or more
	u.step(t.Context(), began)
	r.objects = nil
	u.step(t.Context(), began.Add(2*roundEvery))
	r.wantFiles("during the rest", 1, 1, 0)
	u.step(t.Context(), began.Add(restMax))
	r.wantFiles("after the rest", 0, 1, 0)
}

func TestTableOfARemovedBucketGoes(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	id := identity{numbers{Bucket: r.bucket.ID + 100}, "s.tar"}
	name := r.stores[1].nameOf(id)
	must(0, r.stores[1].assigned(name.slot).write(0, name, record{id: id}.encode(), &entry{}))
	r.behind = true
	r.round(0)
	r.wantFiles("without the bucket", 0, 0, 0)
}

func TestTableOfACachedShard(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Apply(control.RemotePut{Remote: control.Remote{Name: "remote", URL: "http://remote.invalid", Sealed: []byte("secret")}})
	r.bucket = r.CreateBucket("cached", map[string]string{ais.PropertyBackend: "remote/data"})
	arriving, abandoned := r.shard(), r.shard()
	r.objects = nil
	r.stores[1].Save(t.Context(), arriving, table)
	r.stores[1].Save(t.Context(), abandoned, table)
	r.round(0)
	r.wantFiles("during the fills", 2, 2, 0)
	r.wantNoNames(1)

	stored := *arriving
	stored.Created = ais.Stamp{7}
	r.objects = []*ais.Object{&stored}
	r.round(fillGrace)
	r.wantFiles("after the fills", 1, 1, 0)
	r.wantTable(2, &stored, table)

	stored.Created[0]++
	stored.Attributes.ETag.Sum[0]++
	r.round(0)
	r.wantFiles("after a change in the backend within the same second", 0, 0, 0)
}

func (r *rig) wantNoNames(node ais.NodeID) {
	r.t.Helper()
	for _, file := range r.files(node) {
		if bytes.Contains(must(r.disks[node].ReadFile(file)), table) {
			r.t.Errorf("%s is not encrypted", file)
		}
	}
}

func TestTableOfAnEncryptedShardIsSealed(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	o := r.shard()
	o.Attributes.Encryption = []byte("envelope")
	r.stores[1].Save(t.Context(), o, table)
	r.wantFiles("after the scan", 1, 1, 0)
	r.wantNoNames(2)
	r.wantTable(3, o, table)
}

func TestTableFollowsTheMap(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	o := r.shard()
	r.stores[1].Save(t.Context(), o, table)
	r.setState(2, cmap.Down)
	r.round(0)
	r.wantFiles("while a node is down", 1, 1, 0)
	r.setState(2, cmap.Alive)
	r.setState(2, cmap.Decommission)
	r.round(0)
	r.wantFiles("after a node has left", 1, 0, 1)
}

func TestTableFollowsTheMountpaths(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	o := r.shard()
	r.stores[1].Save(t.Context(), o, table)
	disks := r.stores[1].Disks
	old := disks.Paths()[0]
	added := must(disks.AttachTo(t.Context(), "/b", mountpath.Main))
	must(0, added.Space.Refresh())
	must(0, disks.Retire(t.Context(), old.ID, true))
	r.round(0)
	files := r.files(1)
	if len(files) != 1 || path.Dir(path.Dir(files[0])) != added.Data() {
		t.Errorf("the node has %v", files)
	}
}

func TestReplicasThatCannotStoreIt(t *testing.T) {
	t.Parallel()
	r := newRig(t, 3)
	account := r.stores[1].Disks.Paths()[0].Space
	all := must(account.Reserve(space.Client, account.Room(space.Client), "a test"))
	defer all.Release()
	o := r.shard()
	r.stores[1].Save(t.Context(), o, table)
	r.wantFiles("with a full disk", 0, 1, 0)
	r.wantTable(1, o, table)
	if len(account.Shortages()) > 0 {
		t.Errorf("a table is reported as a shortage: %v", account.Shortages())
	}

	r.setState(2, cmap.Decommission)
	for range refusalsMax {
		r.wantFiles("while it is refused", 0, 1, 0)
		r.round(0)
	}
	r.wantFiles("at last", 0, 0, 0)
	r.wantTable(1, o, nil)
}

func TestRecordBytes(t *testing.T) {
	t.Parallel()
	r := record{id: identity{numbers{1, ais.VersionID{2}, ais.Stamp{3}, ais.ETag{Sum: [16]byte{4}, Parts: 5}, 6, 7}, "k"}, root: 8, table: []byte{9}}
	const want = "0000000000000001-000a-dee1126698a01b7457980c6617f47eab 6169732d6d656d0a" + "0100000000000000" +
		"02000000000000000000000000000000" + "03000000000000000000000000000000" + "0400000000000000000000000000000005000000" +
		"0600000000000000" + "0700000000000000" + "01006b" + "08000000" + "09" + "c0ba5d905363635d"
	if got := nameOf(r.id, 10).String() + " " + hex.EncodeToString(r.encode()); got != want {
		t.Errorf("got %s", got)
	}
}
