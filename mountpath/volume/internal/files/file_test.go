package files

import (
	"errors"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

const (
	testPath   = "/1.vol"
	testID     = 1
	volumeSize = 1 << 20
)

// rig is a new volume on a disk in memory.
type rig struct {
	*File
	t   *testing.T
	mem *disk.Mem
}

func newRig(t *testing.T, class format.Class) *rig {
	mem := disk.NewMem(disk.Options{})
	r := &rig{File: New(NewCache(mem, "", func() int { return 2 }), testID, testPath), t: t, mem: mem}
	w, err := mem.OpenFile(testPath, disk.Create)
	r.must(err)
	r.must(r.Begin(w, &format.VolumeHeader{Class: class, Volume: testID}, space.New(mem, "/")))
	r.must(mem.SyncDir("/"))
	return r
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func newRecord(typ format.Type) (*format.Record, []byte) {
	payload := noise(1, 100)
	rec := &format.Record{Type: typ, Key: []byte("k"), Stored: 100, Logical: 100}
	rec.PayloadHash, _ = format.HashPayload(payload, nil)
	return rec, payload
}

// try appends one record in the way that suits the volume's class.
func (r *rig) try() (Span, Outcome, error) {
	if r.class == format.ClassSmall {
		rec, payload := newRecord(format.TypePut)
		var g Group
		g.Add(rec, format.AppendHead(nil, rec), payload, nil)
		outcome, err := r.Append(&g, volumeSize, KeepBallast)
		return g.Place(0), outcome, err
	}
	rec, payload := newRecord(format.TypeExtent)
	buf := disk.AlignedBuffer(disk.Alignment)
	copy(buf[len(format.AppendHead(buf[:0], rec)):], payload)
	extents := []Extent{{Record: rec, Buffer: buf}}
	outcome, err := r.AppendDirect(extents, volumeSize, KeepBallast)
	return extents[0].At, outcome, err
}

func (r *rig) append() Span {
	r.t.Helper()
	at, _, err := r.try()
	r.must(err)
	return at
}

// fail makes all operations of one kind fail.
func (r *rig) fail(kind disk.OpKind, err error) {
	r.mem.SetHook(func(op disk.Op) error {
		if op.Kind == kind {
			return err
		}
		return nil
	})
}

// afterPowerLoss returns the synced bytes of the volume.
func (r *rig) afterPowerLoss() []byte {
	r.t.Helper()
	b, err := r.mem.Clone().Crash(nil, disk.LoseAll).ReadFile(testPath)
	r.must(err)
	return b
}

// durableRecord returns the verified record at a place, and its payload.
func (r *rig) durableRecord(at Span) (format.Record, []byte) {
	r.t.Helper()
	b := r.afterPowerLoss()
	if int64(len(b)) < at.To {
		r.t.Fatalf("%d bytes are durable, want %d", len(b), at.To)
	}
	rec, n, err := format.DecodeHead(b[at.From:], testID, at.From)
	r.must(err)
	r.must(format.VerifyPayload(&rec, b[at.From:][n:]))
	return rec, b[at.From:][n:][:rec.Stored]
}

func forEachClass(t *testing.T, test func(*testing.T, *rig)) {
	t.Run("small", func(t *testing.T) { test(t, newRig(t, format.ClassSmall)) })
	t.Run("large", func(t *testing.T) { test(t, newRig(t, format.ClassLarge)) })
}

func TestRecordSaysWhatWasDurableBeforeIt(t *testing.T) {
	forEachClass(t, func(t *testing.T, r *rig) {
		first, second := r.append(), r.append()
		r.must(r.SyncTo(second.To))
		third := r.append()
		r.must(r.SyncTo(third.To))
		for at, want := range map[Span]int64{first: format.HeaderSize, second: format.HeaderSize, third: second.To} {
			if rec, _ := r.durableRecord(at); int64(rec.DurableTo) != want {
				t.Errorf("the record at %d calls %d bytes durable, want %d", at.From, rec.DurableTo, want)
			}
		}
	})
}

func TestFailedSyncIsNeverRepeated(t *testing.T) {
	forEachClass(t, func(t *testing.T, r *rig) {
		kept := r.append()
		r.must(r.SyncTo(kept.To))
		lost := r.append()
		r.fail(disk.OpSync, syscall.EIO)
		cause := r.SyncTo(lost.To)
		r.mem.SetHook(nil)
		if again := r.SyncTo(lost.To); !errors.Is(cause, syscall.EIO) || !errors.Is(again, syscall.EIO) {
			t.Errorf("got %v and then %v, want the failure twice", cause, again)
		}
		r.must(r.SyncTo(kept.To))
		if _, outcome, _ := r.try(); outcome != Refused {
			t.Errorf("an append has the outcome %d, want it refused", outcome)
		}
		if limit := r.CutAtDurable(cause); limit != kept.To || r.Due() != CloseDue {
			t.Errorf("got the limit %d and the step %d, want %d and closing", limit, r.Due(), kept.To)
		}
		if r.Indexed(lost) || !r.Indexed(kept) || !r.AllIndexed() {
			t.Error("want only the durable record to be outstanding")
		}
	})
}

func TestLimitIncludesASyncUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, format.ClassSmall)
		at := r.append()
		proceed := make(chan struct{})
		r.mem.SetHook(func(disk.Op) error { <-proceed; return nil })
		synced := make(chan error, 1)
		go func() { synced <- r.SyncTo(at.To) }()
		synctest.Wait()
		limit := make(chan int64, 1)
		go func() { limit <- r.CutAtDurable(syscall.EIO) }()
		synctest.Wait()
		close(proceed)
		r.must(<-synced)
		if got := <-limit; got != at.To {
			t.Errorf("got the limit %d, want %d: the record was acknowledged", got, at.To)
		}
	})
}

func TestOutcomeTellsAFullDiskFromAFailedWrite(t *testing.T) {
	forEachClass(t, func(t *testing.T, r *rig) {
		r.fail(disk.OpPreallocate, syscall.ENOSPC)
		if _, outcome, err := r.try(); outcome != NoRoom || !disk.IsFull(err) {
			t.Errorf("on a full disk: got the outcome %d and %v", outcome, err)
		}
		r.mem.SetHook(nil)
		first := r.append()
		r.fail(disk.OpWrite, syscall.EIO)
		if _, outcome, err := r.try(); outcome != Failed || !errors.Is(err, syscall.EIO) {
			t.Errorf("on a failing disk: got the outcome %d and %v", outcome, err)
		}
		if first.From != format.HeaderSize || r.End() != first.To {
			t.Errorf("got a record at %v and the end %d, want failures to take no place", first, r.End())
		}
	})
}

func TestCoverageIsIndexedAndDurable(t *testing.T) {
	r := newRig(t, format.ClassSmall)
	want := func(when string, to int64, above ...Span) {
		t.Helper()
		if got := r.Coverage(nil); got.To != to || !slices.Equal(got.Above, above) {
			t.Errorf("%s: got %+v, want %d and %v", when, got, to, above)
		}
	}
	a, b, c := r.append(), r.append(), r.append()
	r.Indexed(b)
	r.Indexed(c)
	want("before the sync", a.From)
	r.must(r.SyncTo(c.To))
	want("behind a pending record", a.From, Span{b.From, c.To})
	if r.SkipTo(c.To) || r.Covered(a) || !r.Covered(b) {
		t.Error("a pending record counts as covered, or an indexed one does not")
	}
	r.Indexed(a)
	want("when all is indexed", c.To)

	d := r.append()
	r.Indexed(d)
	want("with a record that was given up before its sync", c.To)
	if !r.AbandonedTail() || r.AllIndexed() {
		t.Error("want the file to wait only for a sync")
	}
}

func TestSealedFileEndsInItsTable(t *testing.T) {
	forEachClass(t, func(t *testing.T, r *rig) {
		first, second := r.append(), r.append()
		r.must(r.SyncTo(second.To))
		if r.Due() != NothingDue {
			t.Error("a step is due before the file is retired")
		}
		r.Retire()
		if r.Due() != SealDue {
			t.Error("a retired file does not wait for its seal")
		}
		at, err := r.Seal(7)
		r.must(err)
		_, payload := r.durableRecord(at)
		table, err := format.DecodeFooter(payload)
		r.must(err)
		if len(table) != 2 || OffsetOf(table[0]) != first.From || OffsetOf(table[1]) != second.From {
			t.Errorf("got the table %+v, want the records at %v and %v", table, first, second)
		}
		if size := int64(len(r.afterPowerLoss())); at.From != second.To || size != at.To {
			t.Errorf("got a footer at %v in %d bytes, want it between %d and the end", at, size, second.To)
		}
	})
}

func TestRemovalWaitsForReaders(t *testing.T) {
	f := New(nil, testID, testPath)
	f.WithdrawFrom(8192)
	if f.Acquire(8192) || f.HasReaders() || !f.Acquire(4096) || !f.HasReaders() {
		t.Fatal("want readers only before the withdrawn end")
	}
	f.Withdraw()
	if f.Acquire(4096) || f.Idle() {
		t.Error("a withdrawn file takes a reader, or is idle beside one")
	}
	f.Release()
	if !f.Idle() {
		t.Error("the file is not idle after its last reader")
	}
}

func TestEvictedHandleServesItsReader(t *testing.T) {
	r := newRig(t, format.ClassSmall)
	h, err := r.Open()
	r.must(err)
	r.handles.Shrink(0)
	p := make([]byte, 8)
	_, err = r.ReadAt(h, 0, p, 0)
	r.must(err)
	h.Release()
	if _, err := h.ReadAt(p, 0); err == nil {
		t.Error("the handle is open after its last reader")
	}
}

func TestOutageIsNoDamage(t *testing.T) {
	mem := disk.NewMem(disk.Options{})
	if err := errors.Join(mem.WriteFileSync("/witness", []byte{1}), mem.WriteFileSync(testPath, []byte{1})); err != nil {
		t.Fatal(err)
	}
	for _, outage := range []bool{true, false} {
		mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpRead && (outage || op.Name == testPath) {
				return syscall.EIO
			}
			return nil
		})
		f := New(NewCache(mem, "/witness", nil), testID, testPath)
		_, _, err := f.ReadStart(0)
		if IsOutage(err) != outage || f.HasBadSector(err) == outage {
			t.Errorf("the whole disk fails: %t; got %v", outage, err)
		}
	}
}

func TestDamageIsJoinedAndEndsAppends(t *testing.T) {
	r := newRig(t, format.ClassSmall)
	for _, at := range []Span{{300, 400}, {100, 200}, {150, 250}} {
		r.AddDamage(at)
	}
	if got, want := r.Damage(), []Span{{100, 250}, {300, 400}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if r.DamagedAt(250, 50) || !r.DamagedAt(250, 51) || !r.DamagedAt(249, 0) {
		t.Error("the ranges are not half-open")
	}
	if r.Room(1, volumeSize, volumeSize) {
		t.Error("a damaged file has room")
	}
}

func TestGroupKeepsNoPayloadAndItsMemory(t *testing.T) {
	rec, payload := newRecord(format.TypePut)
	var g Group
	allocations := testing.AllocsPerRun(10, func() {
		g.Add(rec, nil, payload, nil)
		g.Reset()
	})
	if allocations != 0 || g.records[:1][0].payload != nil {
		t.Errorf("got %v allocations, or a payload after Reset", allocations)
	}
}

// An empty table would say that damage in the volume concerns no slot.
func TestTableStaysWhileTheFileIsSealed(t *testing.T) {
	r := newRig(t, format.ClassSmall)
	r.append()
	r.Retire()
	_, err := r.Seal(1)
	r.must(err)
	if entries, ok := r.Table(); !ok || len(entries) != 1 {
		t.Errorf("got %d entries, %t, want the record", len(entries), ok)
	}
	r.must(r.CloseWriting())
	if _, ok := r.Table(); ok {
		t.Error("a closed file still has a table")
	}
}

func TestTrimDuringTheSealLeavesTheFooter(t *testing.T) {
	forEachClass(t, func(_ *testing.T, r *rig) {
		r.append()
		r.prealloc.Store(volumeSize) // the rig reserves nothing ahead
		r.Retire()
		r.mem.SetHook(func(op disk.Op) error {
			if op.Kind != disk.OpTruncate {
				return nil
			}
			r.mem.SetHook(nil)
			return r.Trim()
		})
		footer, err := r.Seal(1)
		r.must(err)
		r.durableRecord(footer)
	})
}

func TestRecordThatIsAppendedDuringASyncNeedsAnother(t *testing.T) {
	forEachClass(t, func(_ *testing.T, r *rig) {
		first := r.append()
		var second Span
		r.mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpSync && second.To == 0 {
				second = r.append()
			}
			return nil
		})
		r.must(r.SyncTo(first.To))
		r.must(r.SyncTo(second.To))
		r.durableRecord(second)
	})
}
