package volume

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// occupy lets another program take all of the disk but some bytes.
func (b *bench) occupy(leave int64) {
	b.t.Helper()
	usage, err := b.fs.Usage("/")
	b.must(err)
	f, err := b.fs.OpenFile("/other", disk.Create)
	b.must(err)
	b.must(errors.Join(f.Preallocate(0, usage.Free-leave), f.Close()))
}

func (b *bench) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func TestVacuumOfAVolumeThatIsLargerThanTheFreeSpace(t *testing.T) {
	const bytes, free = 16 << 20, 4 << 20
	for _, size := range []int{50_000, 400_000} {
		b := newBench(t, disk.NewMem(disk.Options{Capacity: 64 << 30}))
		b.config.VolumeSize, b.config.VacuumAsked = DefaultConfig().VolumeSize, true
		b.start()
		for i := range bytes / size {
			b.put(fmt.Sprint(i), periodic(uint64(i), size))
		}
		for i := 0; i < bytes/size; i += 4 {
			b.delete(fmt.Sprint(i))
		}
		b.must(NewSweep(b.s).Finish(t.Context()))
		b.occupy(free)
		b.sweep()
		b.must(b.fs.Remove("/other"))
		if used := b.used(); used > bytes*4/5 {
			t.Errorf("objects of %d bytes: %d bytes in use after a quarter of %d was deleted", size, used, bytes)
		}
		for _, rebuild := range []bool{false, true} {
			b.end()
			b.epoch++
			opt := b.options()
			opt.Rebuild = rebuild
			s, err := Open(t.Context(), opt)
			b.must(err)
			b.run(s)
			for i := range bytes / size {
				if i%4 == 0 {
					b.wantNone(fmt.Sprint(i))
				} else {
					b.want(fmt.Sprint(i), periodic(uint64(i), size))
				}
			}
			b.exact()
		}
		b.end()
	}
}

func TestTruncationWaitsForReaders(t *testing.T) {
	c := newScript(t)
	c.put("first", []byte("a"))
	c.put("last", []byte("b"))
	f := c.newVolume()
	c.keep()
	stale, _, err := c.s.lookup(plainBucket, "last", nil)
	c.must(err)
	before, err := c.mem.Stat(f.path)
	c.must(err)
	f.acquire()
	c.must(c.shortenPart(f, 1<<20, true))
	if size, _ := c.mem.Stat(f.path); size != before {
		t.Errorf("the file shrank from %d to %d bytes under a reader", before, size)
	}
	f.release()
	c.must(c.shortenPart(f, 1<<20, true))
	if size, _ := c.mem.Stat(f.path); size != headerEnd {
		t.Errorf("the emptied file has %d bytes, want only its header", size)
	}
	if _, err := c.s.open(&stale, plainBucket, "last", true); !errors.Is(err, errMoved) {
		t.Errorf("a read at the old place: got %v, want errMoved", err)
	}
	c.has("last", []byte("b"))
}

// The deleted object stays in the file, uncounted, when the end with its tombstone is cut off.
func TestTombstoneOutlivesTheWalkedStartOfItsVolume(t *testing.T) {
	c := newScript(t)
	c.put("k", []byte("old"))
	c.put("live", []byte("x"))
	c.delete("k")
	f := c.newVolume()
	c.purge()
	c.keep()
	c.must(c.vacuumPart(f, 1))
	c.must(c.shortenPart(f, 1<<20, true))
	c.again(true, true)
	c.gone("k", "rebuilt from a shortened volume")
}

// The deleted object is in an end that is emptied, but not yet cut off.
func TestTombstoneWaitsForTheEmptiedEndOfAnotherVolume(t *testing.T) {
	for _, rebuild := range []bool{false, true} {
		c := newScript(t)
		c.put("k", []byte("old"))
		first := c.newVolume()
		c.delete("k")
		second := c.newVolume()
		c.purge()
		c.keep()
		c.must(c.shortenPart(first, 1<<20, false))
		c.vacuum(second)
		c.again(true, rebuild)
		c.gone("k", "beside a shortened volume")
	}
}

func TestUnreadableEndIsNotCutOff(t *testing.T) {
	c := newScript(t)
	for _, name := range []string{"a", "b", "c"} {
		c.put(name, periodic(1, 1000))
	}
	f := c.newVolume()
	c.keep()
	row, _, err := c.s.lookup(plainBucket, "b", nil)
	c.must(err)
	w, err := c.mem.OpenFile(f.path, disk.ReadWrite)
	c.must(err)
	_, err = w.WriteAt([]byte("damage"), row.Place.Off+500)
	c.must(errors.Join(err, w.Close()))
	for range 3 {
		c.must(c.shortenPart(f, 1<<20, true))
	}
	if size, _ := c.mem.Stat(f.path); size != row.Place.Off+row.Place.Size {
		t.Errorf("the file has %d bytes, want it to end with the damaged record at %d", size, row.Place.Off+row.Place.Size)
	}
	if _, err := readObject(c.s, plainBucket, "b", nil); !ais.IsKind(err, ais.Corrupt) {
		t.Errorf("the damaged object: got %v, want kind Corrupt", err)
	}
}

// The index on the disk still points into the volume.
func TestEmptiedVolumeStaysIfTheIndexIsNotFlushed(t *testing.T) {
	t.Run("before its notice", func(t *testing.T) { failFlushOfVacuum(t, false) })
	t.Run("after its notice", func(t *testing.T) { failFlushOfVacuum(t, true) })
}

func failFlushOfVacuum(t *testing.T, noticed bool) {
	c := newScript(t)
	c.put("k", []byte("x"))
	f := c.newVolume()
	c.keep()
	c.must(c.s.flushIndex())
	c.mem.SetHook(func(op disk.Op) error {
		if !strings.HasSuffix(op.Name, ".sst") || op.Kind != disk.OpSync {
			return nil
		}
		if row, _ := f.known(); !noticed || row.State == StateUnlinking { // a compaction may run at any time
			return syscall.ENOSPC
		}
		return nil
	})
	if err := c.s.vacuum(c.ctx, f); !disk.IsFull(err) {
		t.Fatalf("vacuum: got %v, want a lack of space", err)
	}
	if err := c.s.removeRetired(); noticed && !disk.IsFull(err) {
		t.Errorf("the next round: got %v, want a lack of space", err)
	}
	if _, err := c.mem.Stat(f.path); err != nil {
		t.Errorf("the volume was removed: %v", err)
	}
	c.mem.SetHook(nil)
	c.again(false, false)
	c.has("k", []byte("x"))
}
