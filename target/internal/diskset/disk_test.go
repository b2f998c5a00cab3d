package diskset

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
)

type testResources struct {
	Resources
	fs    disk.FS
	paths *mountpath.Set
	log   *slog.Logger
}

func (r testResources) StoreOptions(d *Disk) volume.Options {
	return volume.Options{FS: r.fs, Dir: d.Path.Data(), Cluster: 1, Target: r.paths.Target(), Mountpath: d.Path.ID, Logger: r.log,
		Clock: volume.NewClock(r.paths.Target(), r.paths.Epoch(), 1, 1), Events: func(volume.Event) {}, Now: func() int64 { return 1 },
		Slot: func(ais.BucketID, string) ais.Slot { return 0 }, Copies: func(ais.BucketID) uint8 { return 1 }}
}

type noSignal struct{}

func (noSignal) Changed() <-chan struct{} { return nil }
func (noSignal) Notify()                  {}

type noNode struct{ Node }

func (noNode) Reopens(*mountpath.Path, *Reopening) {}

// indexError returns what ends a store whose index has broken.
func indexError(t *testing.T) error {
	t.Helper()
	mem := disk.NewMem(disk.Options{})
	mem.SetHook(func(op disk.Op) error {
		if strings.Contains(op.Name, "index") && op.Kind == disk.OpCreate {
			return errors.New("the index fails")
		}
		return nil
	})
	_, err := volume.Open(t.Context(), volume.Options{FS: mem, Dir: "/store", Config: volume.DefaultConfig(), Logger: slog.New(slog.DiscardHandler)})
	if !volume.IsIndexError(err) {
		t.Fatalf("got %v, want an error of the index", err)
	}
	return err
}

// A store that opened where its disk is missing would hold nothing, and say so.
func TestNoStoreOpensWhereItsDiskIsAway(t *testing.T) {
	mem, log := disk.NewMem(disk.Options{}), slog.New(slog.DiscardHandler)
	must(t, mem.MkdirAll("/mnt/a"))
	paths, err := mountpath.Open(t.Context(), mountpath.Options{FS: mem, Paths: []string{"/mnt/a"}, Record: "/target.json", Cluster: 1, Logger: log})
	must(t, err)
	resources := testResources{fs: mem, paths: paths, log: log}
	s := newSet(&Options{Paths: paths, Logger: log, Config: volume.DefaultConfig(), Resources: resources, Signal: noSignal{}, Node: noNode{}})
	st, err := s.stores.open(t.Context(), newDisk(paths.Paths()[0]), nil)
	must(t, err)
	must(t, st.Close())
	must(t, mem.Rename("/mnt/a", "/mnt/aside"))
	causes := map[bool]error{true: indexError(t)}
	for _, rebuild := range []bool{true, false} {
		d := newDisk(paths.Paths()[0])
		if _, err := s.stores.open(t.Context(), d, causes[rebuild]); err == nil || d.Store() != nil {
			t.Errorf("a store was opened where no disk is, rebuild %t", rebuild)
		}
		if names, err := mem.List("/mnt/a"); rebuild && err == nil {
			t.Errorf("%q was made where no disk is", names)
		}
	}
}

// A disk that is disabled at a start is recorded as lost, and its data is copied to the others.
func TestInterruptedStartDisablesNoDisk(t *testing.T) {
	mem := disk.NewMem(disk.Options{})
	log := slog.New(slog.DiscardHandler)
	must(t, mem.MkdirAll("/mnt/a"))
	paths, err := mountpath.Open(t.Context(), mountpath.Options{FS: mem, Paths: []string{"/mnt/a"}, Record: "/target.json", Cluster: 1, Logger: log})
	must(t, err)
	path := paths.Paths()[0]
	opt := Options{Paths: paths, Logger: log, Config: volume.DefaultConfig(), Resources: testResources{fs: mem, paths: paths, log: log}, Signal: noSignal{}, Node: noNode{}}
	st, err := newSet(&opt).stores.open(t.Context(), newDisk(path), nil)
	must(t, err)
	running, end := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- st.Run(running) }()
	must(t, put(t, st, []byte("a record to replay")))
	end()
	must(t, <-ended)
	must(t, disk.PebbleFS(mem).RemoveAll(path.Data()+"/index"))

	stopped, stop := context.WithCancel(t.Context())
	stop()
	if _, err := Open(stopped, opt); !errors.Is(err, context.Canceled) || path.Err() != nil {
		t.Errorf("got %v and the fault %v, want a canceled start and no fault", err, path.Err())
	}
}
