package volume

import (
	"context"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// spoil fails the reads of the sector at an offset of a volume while fails says so.
func (c *script) spoil(f *file, off int64, fails func() bool) {
	sector := off &^ (disk.Alignment - 1)
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpRead && op.Name == f.path && op.Off < sector+disk.Alignment && sector < op.Off+op.Len && fails() {
			return syscall.EIO
		}
		return nil
	})
}

func everyRead() bool { return true }

// withThreeObjects returns the volume of three objects, and an offset that is a sector away from the ends of "k".
func withThreeObjects(t *testing.T, middle []byte) (c *script, f *file, off int64) {
	c = newScript(t)
	c.put("before", noise(1, 5000))
	c.put("k", middle)
	c.put("behind", noise(3, 5000))
	p := c.placeOf("k")
	return c, c.s.file(p.Volume), p.Off + p.Size/2
}

func (c *script) inspectNow(f *file) (Inspected, error) {
	return c.s.Inspect(c.ctx, f.id, func(context.Context, int64) error { return nil })
}

func TestBadSectorIsDamageToOneRecord(t *testing.T) {
	c, f, off := withThreeObjects(t, noise(2, 9000))
	c.spoil(f, off, everyRead)
	_, err := readObject(c.s, plainBucket, "k", nil)
	if !ais.IsKind(err, ais.Corrupt) {
		t.Fatalf("got %v, want damage", err)
	}
	lost, err := c.s.LostItems(c.s.opt.Slot(plainBucket, "k"))
	if err != nil || len(lost) != 1 || lost[0].Name != "k" {
		t.Errorf("to be repaired: got %v, %v; want k", lost, err)
	}
	c.has("before", noise(1, 5000))
	c.has("behind", noise(3, 5000))
}

func TestReadErrorThatPassesIsNoDamage(t *testing.T) {
	c, f, off := withThreeObjects(t, noise(2, 9000))
	var failed atomic.Bool
	c.spoil(f, off, func() bool { return !failed.Swap(true) })
	c.has("k", noise(2, 9000))
	if !failed.Load() || len(c.damage) > 0 {
		t.Errorf("a read has failed: %t; got the events %v, want none", failed.Load(), c.damage)
	}
}

func TestVacuumKeepsWhatItCannotRead(t *testing.T) {
	c, f, off := withThreeObjects(t, noise(2, 9000))
	c.newVolume()
	c.sealAll()
	c.spoil(f, off, everyRead)
	c.must(c.s.vacuum(c.ctx, f))
	if row, _ := f.known(); row.State != StateQuarantined || row.Count != 1 {
		t.Errorf("the volume is %v with %d records, want it in quarantine with one", row.State, row.Count)
	}
	c.mem.SetHook(nil)
	c.has("k", noise(2, 9000))
}

func TestInspectionFindsABadSectorThatHeldZeros(t *testing.T) {
	c, f, off := withThreeObjects(t, make([]byte, 9000))
	c.spoil(f, off, everyRead)
	found, err := c.inspectNow(f)
	if err != nil || !found.Hurt {
		t.Errorf("got %+v, %v; want damage", found, err)
	}
}

// Recovery reads a tail several times, and the sector can fail from any of these reads on.
func TestRecoveryDropsNoRecordSilently(t *testing.T) {
	for good := range int32(5) {
		c, f, off := withThreeObjects(t, noise(2, 9000))
		c.must(c.stop(false))
		var reads atomic.Int32
		c.spoil(f, off, func() bool { return reads.Add(1) > good })
		err := c.open(false)
		if ais.IsKind(err, ais.Unavailable) && len(c.damage) == 0 {
			err = c.open(false)
		}
		if len(c.damage) == 0 {
			c.must(err)
		}
		c.start()
		c.has("before", noise(1, 5000))
		c.has("behind", noise(3, 5000))
		c.mem.SetHook(nil)
		if c.s.Ledger().Entry(c.s.opt.Slot(plainBucket, "k")).Damage == 0 {
			c.has("k", noise(2, 9000))
		}
	}
}

func TestVolumeReturnsWithItsHeader(t *testing.T) {
	c, f, _ := withThreeObjects(t, noise(2, 9000))
	c.must(c.stop(true))
	c.must(wreckHeader(c.mem, f.path))
	c.reopen(true)
	c.must(wreckHeader(c.mem, f.path))
	_, err := c.inspectNow(f)
	if !IsIndexError(err) {
		t.Fatalf("got %v, want the index to be rebuilt before the volume is removed as empty", err)
	}
	c.must(c.stop(false))
	c.reopen(true)
	c.has("k", noise(2, 9000))
}

// withSpoiledEnd returns a watched store whose open volume ends in a bad sector, behind the object "before". As with a
// page cache, a change that begins inside that sector fails too.
func withSpoiledEnd(t *testing.T) *script {
	c := newScript(t)
	c.must(c.stop(true))
	c.traffic = &disk.Traffic{}
	c.reopen(false)
	c.put("before", noise(1, 5000))
	c.put("last", noise(2, 5000))
	f := c.s.file(c.placeOf("last").Volume)
	sector := f.data.End() &^ (disk.Alignment - 1)
	if sector == f.data.End() {
		t.Fatal("the volume ends with a whole sector")
	}
	c.mem.SetHook(func(op disk.Op) error {
		reads := op.Kind == disk.OpRead && op.Off < sector+disk.Alignment && sector < op.Off+op.Len
		changes := op.Kind == disk.OpWrite || op.Kind == disk.OpTruncate
		beginsInside := sector < op.Off && op.Off < sector+disk.Alignment
		if op.Name == f.path && (reads || changes && beginsInside) {
			return syscall.EIO
		}
		return nil
	})
	return c
}

func (c *script) wantSoundDisk() {
	c.t.Helper()
	if w := c.traffic.Work(); w.Major > 0 || w.UnreadableFiles != 1 {
		c.t.Errorf("got %+v, want read errors in one file, and no fault", w)
	}
}

func TestAppendGoesOnBehindABadSector(t *testing.T) {
	c := withSpoiledEnd(t)
	c.put("next", noise(3, 5000))
	c.wantSoundDisk()
	c.mem.SetHook(nil)
	c.must(c.stop(false))
	c.reopen(true)
	c.has("before", noise(1, 5000))
	c.has("last", noise(2, 5000))
	c.has("next", noise(3, 5000))
}

func TestStoreOpensWithABadLastSector(t *testing.T) {
	c := withSpoiledEnd(t)
	c.must(c.stop(false))
	c.reopen(false)
	c.wantSoundDisk()
	c.has("before", noise(1, 5000))
	if len(c.damage) == 0 {
		t.Error("the unreadable record is not reported")
	}
}
