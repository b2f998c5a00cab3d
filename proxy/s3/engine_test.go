package s3

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target"
	"github.com/ais/ais/target/replica"
)

// engine is the real store on a disk in memory: buckets in the control state, objects on two
// mountpaths.
type engine struct {
	objects objects
	buckets *control.Buckets
}

// objects is a target that is alone in its cluster, so that what it is the home of is all there is.
type objects struct{ *target.Target }

func (o objects) List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	return o.Target.List(ctx, alone, &replica.ListHomed{Map: o.Map().Version(), Request: *r})
}

func (o objects) ListUploads(ctx context.Context, r *ais.UploadListRequest) (*ais.UploadPage, error) {
	return o.Target.ListUploads(ctx, alone, &replica.ListHomed{Map: o.Map().Version(), Uploads: r})
}

// Empty implements control.Emptiness.
func (o objects) Empty(ctx context.Context, b *ais.Bucket) (bool, error) {
	if err := o.Quiesce(ctx, b); err != nil {
		return false, err
	}
	page, err := o.List(ctx, &ais.ListRequest{Bucket: b, Versions: true, Limit: 1})
	if err != nil || len(page.Entries) > 0 {
		return false, err
	}
	uploads, err := o.ListUploads(ctx, &ais.UploadListRequest{Bucket: b, Limit: 1})
	return err == nil && len(uploads.Uploads) == 0, err
}

// alone is the only node.
const alone ais.NodeID = 1

// soleMap is the map of a cluster with one target.
func soleMap(t testing.TB) *cmap.Map {
	t.Helper()
	m, err := cmap.New(1).Join(cmap.Node{ID: alone, Seat: 1, Roles: ais.RoleTarget | ais.RoleProxy, Weight: 1, Epoch: 1,
		Addresses: cmap.Addresses{Public: "h:1", Cluster: "h:2", Gossip: "h:3"}})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// newEngine starts an engine that ends with the test.
func newEngine(t testing.TB) *engine {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	quiet := slog.New(slog.DiscardHandler)
	fsys := disk.NewMem(disk.Options{})
	must(fsys.MkdirAll("/node"))
	state := control.NewMemory(control.NewView())
	_, err := control.Begin(t.Context(), state, control.FirstStart{AccessKey: testKey, Secret: testSecret, NowUnix: 1, Random: rand.Reader})
	must(err)
	snapshot, err := control.EncodeSnapshot(state.View())
	must(err)
	finalized, err := control.DecodeSnapshot(bytes.Replace(snapshot, []byte(`"level":1`), fmt.Appendf(nil, `"level":%d`, control.Level), 1))
	must(err)
	state = control.NewMemory(finalized)
	cluster := state.View().Cluster()
	paths, err := mountpath.Open(t.Context(), mountpath.Options{FS: fsys, Paths: []string{"/mnt/a", "/mnt/b"}, Record: "/node/target.json",
		Cluster: cluster.ID, Logger: quiet, AllowSharedFilesystem: true})
	must(err)
	began := time.Now()
	config := volume.DefaultConfig()
	config.VolumeSize = 64 << 20
	store, err := target.Open(t.Context(), withoutCluster(target.Options{Self: alone, Disks: paths, Seed: uint64(cluster.HashSeed), Map: soleMap(t),
		Compressed: func(ais.BucketID) bool { return len(t.Name())%2 == 0 }, // no client can tell, so half of the tests have it
		Volume:     config, Logger: quiet, Buckets: func() []*ais.Bucket { return state.View().Buckets() },
		Copies: func(ais.BucketID) int { return 1 }, Lease: func() error { return nil }, LeaseMost: func() time.Duration { return time.Second },
		Clock: func() ais.Instant { return ais.Instant(time.Since(began)) }, Accuse: func(ais.NodeID) {},
		Filling: func() target.Filling { return target.Filling{Enabled: true} },
		Bucket:  func(id ais.BucketID) (*ais.Bucket, bool) { return state.View().BucketByID(id) },
		BucketOpen: func(id ais.BucketID) error {
			if b, ok := state.View().BucketByID(id); !ok || b.Deleting {
				return ais.NounErrorf(ais.Unavailable, ais.NounBucket, "bucket %d takes no writes", id)
			}
			return nil
		},
		PlainCounts: func() uint32 {
			if len(state.View().Buckets()) == 0 {
				return 0
			}
			return 1 << 1
		}}))
	must(err)
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		if err := store.Run(ctx); err != nil {
			t.Errorf("target ended: %v", err)
		}
	})
	t.Cleanup(func() {
		stop()
		running.Wait()
		must(paths.Close())
	})
	for changed := store.Changed(); store.WholeUnder() < store.Map().Version(); changed = store.Changed() {
		select {
		case <-changed:
		case <-time.After(2 * time.Minute): // however busy the machine is
			t.Fatal("the target is not whole")
		}
	}
	for end := time.Now().Add(2 * time.Minute); !store.AllReady(); runtime.Gosched() {
		if time.Now().After(end) {
			t.Fatal("the target does not serve its slots")
		}
	}
	return &engine{objects: objects{store}, buckets: control.NewBuckets(state, objects{store}, time.Now)}
}
