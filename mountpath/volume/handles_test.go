package volume

import (
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais/internal/disk"
)

// startWith is start with changed options.
func (b *bench) startWith(change func(*Options)) {
	b.t.Helper()
	b.epoch++
	o := b.options()
	change(&o)
	s, err := Open(b.t.Context(), o)
	if err != nil {
		b.t.Fatal(err)
	}
	b.run(s)
}

func TestOpenVolumesAreBounded(t *testing.T) {
	const volumes = 12
	mem := disk.NewMem(disk.Options{})
	b := newBench(t, mem)
	for i := range volumes { // each start begins a new volume
		b.start()
		b.put(fmt.Sprint(i), noise(uint64(i), 1000))
		b.end()
	}
	old := map[string]bool{}
	for _, f := range b.s.fileList() {
		old[f.path] = true
	}
	var open atomic.Int64
	mem.SetHook(func(op disk.Op) error {
		if old[op.Name] {
			open.Add(map[disk.OpKind]int64{disk.OpOpen: 1, disk.OpClose: -1}[op.Kind])
		}
		return nil
	})
	b.epoch++
	o := b.options()
	o.Stores = func() int { return math.MaxInt32 }
	s, err := Open(t.Context(), o) // not run, so that only the test reads
	if err != nil {
		t.Fatal(err)
	}
	var readers sync.WaitGroup
	for r := range 8 {
		readers.Go(func() {
			for i := range 50 * volumes {
				if _, err := readObject(s, testBucket, fmt.Sprint((i+r)%volumes), nil); err != nil {
					t.Error(err)
				}
			}
		})
	}
	readers.Wait()
	if got := open.Load(); got != 2 {
		t.Errorf("%d volumes are open, want 2", got)
	}
	if err := s.Close(); err != nil || open.Load() != 0 {
		t.Errorf("Close: %v, %d volumes are still open", err, open.Load())
	}
}

// The first attempt at each kind of operation on each file fails, while the store recovers, serves and stops.
func TestShortageIsNotDamage(t *testing.T) {
	mem := disk.NewMem(disk.Options{})
	b := newBench(t, mem)
	b.start()
	b.put("old", noise(1, 1<<20))
	b.end()
	shortages := map[disk.OpKind]error{disk.OpOpen: syscall.EMFILE, disk.OpCreate: syscall.ENFILE, disk.OpList: syscall.EMFILE,
		disk.OpRead: syscall.ENOMEM, disk.OpWrite: syscall.ENOMEM}
	var seen sync.Map
	mem.SetHook(func(op disk.Op) error {
		if _, again := seen.LoadOrStore(disk.Op{Kind: op.Kind, Name: op.Name}, true); again {
			return nil
		}
		return shortages[op.Kind]
	})
	b.startWith(func(o *Options) {
		o.Events = func(e Event) {
			if e.Err != nil {
				t.Errorf("event %s: %v", e.Kind, e.Err)
			}
		}
	})
	b.put("new", noise(2, 1<<20))
	b.want("old", noise(1, 1<<20))
	b.want("new", noise(2, 1<<20))
	b.end()
}
