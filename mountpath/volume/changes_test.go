package volume

import (
	"fmt"
	"reflect"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/kv"
)

func anySlot(ais.Slot) bool { return true }

func (c *script) changes(bucket ais.BucketID) []feed.Entry {
	c.t.Helper()
	run, err := c.s.Changes(bucket, feed.Position{}, 100, anySlot)
	c.must(err)
	return run.Entries
}

func TestChangesSurviveMigrationAndRebuild(t *testing.T) {
	c := newScript(t)
	for _, name := range []string{"b", "a", "c", "b"} {
		c.put(name, []byte(name))
	}
	c.delete("a")
	before := c.changes(plainBucket)
	var got []string
	for _, e := range before {
		got = append(got, fmt.Sprint(e.Name, " ", e.Deleted, " ", e.Size))
	}
	if want := []string{"c false 1", "b false 1", "a true 0"}; !slices.Equal(got, want) {
		t.Fatalf("got %q, want %q", got, want)
	}
	c.must(downgradeIndex(c.s))
	for _, rebuild := range []bool{false, true} {
		c.again(true, rebuild)
		if after := c.changes(plainBucket); !reflect.DeepEqual(after, before) {
			t.Errorf("rebuild %v: got %+v, want %+v", rebuild, after, before)
		}
	}
}

func TestRemovalOfAVersionReportsTheCurrentOne(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.start()
	defer b.end()
	first, err := putObject(b.s, testBucket, "n", []byte("1"), true)
	if err != nil {
		t.Fatal(err)
	}
	second, err := putObject(b.s, testBucket, "n", []byte("22"), true)
	if err != nil {
		t.Fatal(err)
	}
	tx, err := b.s.Begin(t.Context(), testBucket, "n")
	if err != nil {
		t.Fatal(err)
	}
	_, err = tx.Delete(second.Version, false, 1)
	if tx.End(); err != nil {
		t.Fatal(err)
	}
	run, err := b.s.Changes(testBucket, feed.PositionOf(first.Modified, b.s.opt.Slot(testBucket, "n")), 10, anySlot)
	if err != nil || len(run.Entries) != 1 {
		t.Fatalf("got %+v, %v, want one change", run, err)
	}
	if e := run.Entries[0]; e.Version != second.Version || e.Kind != ais.ChangeRemoved || e.Deleted || e.Current != first.Version || e.Size != 1 {
		t.Errorf("got %+v, want the removal of the second version, and the first as current", e)
	}
}

func TestRetainedTombstonesAreNoGarbageUntilReleased(t *testing.T) {
	c := newScript(t)
	retained := true
	c.s.opt.Retains = func(ais.BucketID, ais.Stamp, ais.Slot) bool { return retained }
	c.put("n", []byte("data"))
	c.delete("n")
	first := c.newVolume()
	c.purge()
	c.sealAll()
	c.vacuum(first)
	cold := c.s.cold.small
	c.sealAll()
	c.s.counters.unshadowed.Add(1) // as any other vacuum does
	due := func() bool {
		return slices.ContainsFunc(c.s.Garbage(), func(g Garbage) bool { return g.Volume == cold.id && g.Dead > 30 })
	}
	if c.tombs() != 1 || due() {
		t.Fatalf("%d tombstones, due: %v; want one that stays where it is", c.tombs(), due())
	}
	if retained = false; !due() {
		t.Fatal("a released tombstone is no garbage")
	}
	if c.vacuum(cold); c.tombs() != 0 || len(c.changes(plainBucket)) != 0 {
		t.Errorf("%d tombstones and %d changes are left", c.tombs(), len(c.changes(plainBucket)))
	}
}

func processCPU(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkChanges100 reads the last 100 changes of a small and of a large bucket. They are overwrites of keys from all
// over the bucket, and the index is flushed. It fails if the large bucket costs more than twice the CPU time.
func BenchmarkChanges100(b *testing.B) {
	var costs []float64
	for _, objects := range []int{10_000, 1_000_000} {
		b.Run(fmt.Sprint(objects), func(b *testing.B) {
			s := diskStore(b)
			name := func(i int) string { return fmt.Sprintf("photos/%08x", uint32(i)*2654435761) }
			putEach := func(n, step int) {
				const writers = 200
				errs := make(chan error, writers)
				for w := range writers {
					go func() {
						var err error
						for i := w; i < n && err == nil; i += writers {
							_, err = putObject(s, testBucket, name(i*step), []byte("x"), false)
						}
						errs <- err
					}()
				}
				for range writers {
					if err := <-errs; err != nil {
						b.Fatal(err)
					}
				}
			}
			putEach(objects, 1)
			cursor := feed.Watermark(s.opt.Clock.Stamp())
			putEach(100, objects/100)
			if err := s.flushIndex(); err != nil {
				b.Fatal(err)
			}
			for kv.Unwrap(s.db).Metrics().Compact.NumInProgress > 0 { // its CPU time is not the reader's
				if err := s.db.Compact(b.Context(), []byte{spaceMeta}, []byte{spaceMeta + 1}, false); err != nil {
					b.Fatal(err)
				}
			}
			began := processCPU(b)
			for b.Loop() {
				if run, err := s.Changes(testBucket, cursor, 1000, anySlot); err != nil || len(run.Entries) != 100 {
					b.Fatalf("got %d changes, %v, want 100", len(run.Entries), err)
				}
			}
			costs = append(costs, float64(processCPU(b)-began)/float64(b.N))
			b.ReportMetric(costs[len(costs)-1], "cpu-ns/op")
		})
	}
	if len(costs) == 2 && costs[1] > 2*costs[0] {
		b.Errorf("a page costs %.1f times as much in the large bucket", costs[1]/costs[0])
	}
}
