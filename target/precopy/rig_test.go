package precopy

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"path"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/pacing"
)

const (
	testSlots  = 8
	smallBytes = 100 << 10
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// testDisk is a store that records what happens to its volumes. The object named n is in slot n modulo testSlots.
type testDisk struct {
	Destination
	t     *testing.T
	mem   *disk.Mem
	epoch ais.Epoch
	stop  func()

	mu  sync.Mutex
	ops []disk.Op
}

func newDisk(t *testing.T, capacity int64) *testDisk {
	d := &testDisk{t: t, mem: disk.NewMem(disk.Options{Capacity: capacity}), stop: func() {}}
	d.mem.SetHook(func(op disk.Op) error {
		d.mu.Lock()
		defer d.mu.Unlock()
		if path.Ext(op.Name) == ".vol" {
			d.ops = append(d.ops, op)
		}
		return nil
	})
	d.restart()
	t.Cleanup(func() { d.stop() })
	return d
}

func (d *testDisk) restart() {
	d.stop()
	d.epoch++
	store, err := volume.Open(d.t.Context(), volume.Options{FS: d.mem, Dir: "/", Cluster: 1, Target: 1, Mountpath: 1,
		Config: volume.DefaultConfig(), Logger: slog.New(slog.DiscardHandler), Clock: volume.NewClock(1, d.epoch, 1, 1),
		Slot:   func(_ ais.BucketID, name string) ais.Slot { n, _ := strconv.Atoi(name); return ais.Slot(n % testSlots) },
		Copies: func(ais.BucketID) uint8 { return 1 }, Now: func() int64 { return 1 }})
	must(d.t, err)
	ctx, cancel := context.WithCancel(d.t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = store.Run(ctx) }) // it fails once it is abandoned
	d.stop = func() { cancel(); running.Wait() }
	d.Destination = Destination{Store: store, Progress: NewProgress("progress")}
	d.Progress.Load(store)
	synctest.Wait()
}

func payload(size int) []byte { return bytes.Repeat([]byte{'x'}, size) }

func (d *testDisk) put(first, count, size int) {
	for n := range count {
		name := fmt.Sprint(first + n)
		entry := volume.Entry{Payload: payload(size)}
		if size > ais.InlineMax {
			entry = volume.Entry{Staged: d.Store.Stage(1, name)}
			_, err := entry.Staged.ReadFrom(d.t.Context(), bytes.NewReader(payload(size)))
			must(d.t, err)
		}
		tx, err := d.Store.Begin(d.t.Context(), 1, name)
		must(d.t, err)
		_, err = tx.Put(entry)
		tx.End()
		must(d.t, err)
	}
}

// take returns the operations of one kind since its last call.
func (d *testDisk) take(kind disk.OpKind) (ops []disk.Op) {
	synctest.Wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, op := range d.ops {
		if op.Kind == kind {
			ops = append(ops, op)
		}
	}
	d.ops = nil
	return ops
}

// equalSlots counts the slots that have records, and the same ones on both disks.
func (d *testDisk) equalSlots(other *testDisk) (n int) {
	for slot := range ais.Slot(testSlots) {
		if digest := d.Store.SlotDigest(slot, 1); digest.Count > 0 && digest.Sum == other.Store.SlotDigest(slot, 1).Sum {
			n++
		}
	}
	return n
}

// testSource serves one disk. Its pages pass through their encoding.
type testSource struct {
	advanced int // as the last copy has reported
	*testDisk
	before    func() error // is called before each page, unless it is nil
	budget    *pacing.Budget
	pages     int
	sentBytes int
}

func (s *testSource) LocateLogs(_ context.Context, _ ais.NodeID, q Locate) (Located, error) {
	var d SourceDisk
	d.Seeks, d.ItemBytes = volume.NewWalker(s.Store).Estimate()
	for _, log := range q.Logs {
		d.Holdings = append(d.Holdings, Holding{Log: log, Items: int64(s.Store.SlotDigest(log.Slot, 1).Count), InSync: true})
	}
	return Located{Disks: []SourceDisk{d}}, nil
}

func (s *testSource) ReadPage(ctx context.Context, _ ais.NodeID, q Read) (page Page, err error) {
	if s.before != nil {
		if err := s.before(); err != nil {
			return page, err
		}
	}
	served, err := Serve(ctx, s.budget, s.Store, q, func(Log) bool { return true })
	if err != nil {
		return page, err
	}
	s.pages++
	s.sentBytes += served.SizeBytes()
	encoded, err := served.MarshalMsg(nil)
	if err == nil {
		_, err = page.UnmarshalMsg(encoded)
	}
	return page, err
}

// copyTo copies the first slots, and returns how many are unfinished.
func (s *testSource) copyTo(slots ais.Slot, disks ...*testDisk) int {
	var tasks []Task
	for slot := range slots {
		tasks = append(tasks, Task{Log: Log{slot, 1}, From: []ais.NodeID{1}, To: []Destination{disks[int(slot)%len(disks)].Destination}})
	}
	opt := Options{Source: s, Pages: 2, Budget: s.budget, Takes: func(*volume.Store, Log) bool { return true }, Stored: func(volume.Filled) {},
		Advanced: func(slots int) { s.advanced = slots }}
	return Run(s.t.Context(), opt, tasks).Count()
}

func withDisks(t *testing.T, test func(t *testing.T, from *testSource, to *testDisk)) {
	synctest.Test(t, func(t *testing.T) {
		budget := pacing.New(func() pacing.Limits { return pacing.Limits{} })
		test(t, &testSource{testDisk: newDisk(t, 0), budget: budget}, newDisk(t, 0))
	})
}
