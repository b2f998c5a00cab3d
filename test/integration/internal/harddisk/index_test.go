package harddisk

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/test/hdd"
)

// store is the storage engine in this process. A node's smallest cache would need millions of objects.
type store struct {
	*volume.Store
	stop func() error
}

const storeBucket ais.BucketID = 1

func openStore(t testing.TB, fsys disk.FS, dir string, epoch ais.Epoch, config volume.Config) store {
	opened, err := volume.Open(t.Context(), volume.Options{FS: fsys, Dir: dir, Cluster: 1, Target: 1, Mountpath: 1, MapVersion: 1,
		Clock:  volume.NewClock(1, epoch, 1, 1),
		Slot:   func(id ais.BucketID, name string) ais.Slot { return cmap.SlotOf(1, id, name) },
		Copies: func(ais.BucketID) uint8 { return 1 },
		Now:    func() int64 { return time.Now().UnixMilli() },
		Config: config, Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- opened.Run(ctx) }()
	return store{opened, func() error {
		cancel()
		return <-ended
	}}
}

// randomKey has no order, which is the worst case for an index.
func randomKey(i int) string { return fmt.Sprintf("%x", sha256.Sum224([]byte(strconv.Itoa(i)))) }

func (s store) change(i int, do func(*volume.Tx) error) error {
	tx, err := s.Begin(context.Background(), storeBucket, randomKey(i))
	if err != nil {
		return err
	}
	defer tx.End()
	return do(tx)
}

func (s store) put(i int) error {
	return s.change(i, func(tx *volume.Tx) error {
		_, err := tx.Put(volume.Entry{ModifiedUnix: 1, Payload: []byte(randomKey(i))})
		return err
	})
}

func (s store) delete(i int) error {
	return s.change(i, func(tx *volume.Tx) error {
		_, err := tx.Delete(ais.NullVersion, false, 1)
		return err
	})
}

func (s store) get(i int) error {
	r, err := s.Open(storeBucket, randomKey(i), nil)
	if err != nil {
		return err
	}
	if string(r.Inline()) != randomKey(i) {
		return fmt.Errorf("object %d has wrong bytes", i)
	}
	return r.Close()
}

func (s store) getMissing(i int) error {
	_, err := s.Stat(storeBucket, randomKey(i), nil)
	if !ais.IsKind(err, ais.NotFound) {
		return fmt.Errorf("got %w, want no object", err)
	}
	return nil
}

// copyFrom receives all records of another store, as in a repair.
func (s store) copyFrom(t testing.TB, source store) {
	filler := volume.NewFiller(s.Store)
	walk := volume.Walk{Wants: func(ais.Slot) uint32 { return 1 << 1 }}
	for ahead := 1; ahead > 0; {
		stretch, err := volume.NewWalker(source.Store).Step(t.Context(), walk, make([]byte, mib))
		must(t, err)
		_, err = filler.Add(t.Context(), nil, stretch.Items)
		must(t, err)
		walk.From = stretch.Next
		ahead = stretch.Ahead
	}
	_, err := filler.Commit(t.Context())
	must(t, err)
}

// keyRange hands out the numbers of keys that no request has used.
type keyRange struct{ next int }

func (k *keyRange) take(count int, send request) request {
	first := k.next
	k.next += count
	return func(i int) error { return send(first + i) }
}

const (
	storedKeys    = 200_000
	indexRequests = 64 // in each round
)

// largeIndex is a store whose index is ten times its cache, and whose records vacuum has rewritten.
type largeIndex struct {
	store
	server          *server // it has the disk, and no process
	stored, missing keyRange
}

func openLargeIndex(b *testing.B) *largeIndex {
	x := &largeIndex{server: newServer(b), missing: keyRange{storedKeys}}
	d := x.server.addNode(b, 1).disks[0]
	dir := mountpath(d) + "/.ais"
	must(b, os.Mkdir(dir, 0o700))
	config := volume.DefaultConfig()
	config.VacuumAsked = true
	config.IndexMemtable = 8 * mib
	first := openStore(b, disk.OS(), dir, 1, config)
	startLoad(512, storedKeys, first.put).wait(b)
	must(b, first.SealOpen(b.Context(), false))
	for _, v := range first.Volumes() {
		if v.State == volume.StateSealed.String() {
			must(b, first.Vacuum(b.Context(), v.ID, func(int64) {}))
		}
	}
	must(b, first.Flush())
	stats := first.Stats()
	must(b, first.stop())
	if stats.Vacuumed == 0 {
		b.Fatal("vacuum has rewritten no volume")
	}

	d.Remount(b)
	config.IndexMemtable = mib
	config.IndexCache = stats.Index / 10
	x.store = openStore(b, disk.OS(), dir, 2, config)
	return x
}

func benchmarkLargeIndex(b *testing.B) {
	x := openLargeIndex(b)
	defer func() { must(b, x.stop()) }()
	requests := func(name string, clients int, keys *keyRange, send request) {
		x.measure(b, name, func() { startLoad(clients, indexRequests, keys.take(indexRequests, send)).wait(b) })
	}
	requests("GET after a start", 1, &x.stored, x.get)

	const warming = 20_000 // enough to fill the cache
	startLoad(8, warming, x.stored.take(warming, x.get)).wait(b)
	startLoad(64, warming, x.missing.take(warming, x.put)).wait(b)
	must(b, x.Flush())
	requests("GET", 1, &x.stored, x.get)
	requests("GET of a missing key", 1, &x.missing, x.getMissing)
	requests("PUT x32", 32, &x.missing, x.put)
	requests("DELETE x32", 32, &x.stored, x.delete)
	x.measure(b, "copy by a repair", func() {
		memory := disk.NewMem(disk.Options{})
		must(b, memory.MkdirAll("/source"))
		source := openStore(b, memory, "/source", 3, volume.DefaultConfig())
		startLoad(1, indexRequests, x.missing.take(indexRequests, source.put)).wait(b)
		x.copyFrom(b, source)
		must(b, source.stop())
	})
}

func (x *largeIndex) measure(b *testing.B, name string, work func()) {
	r := row{name: name + ", large index", unit: "object"}
	for range *rounds {
		x.awaitIdleDisk(b)
		x.server.dropCaches(b)
		stop := hdd.KeepCold(b, x.server.disks()...)
		spent := x.server.measure(b, indexRequests, work)
		stop()
		r.add(b, spent, requestRate(spent), figure{"%.0f KiB read", float64(spent.ReadBytes) / kib / indexRequests})
	}
}

// awaitIdleDisk lets the compactions of the index end.
func (x *largeIndex) awaitIdleDisk(b *testing.B) {
	await(b, "an idle disk", func() bool {
		before := x.server.counts(b)
		<-time.After(time.Second / 2)
		return x.server.counts(b) == before
	})
}
