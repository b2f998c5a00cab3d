package volume

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// fullBench is a store on a small disk that another program fills.
type fullBench struct {
	*bench
	mem  *disk.Mem
	hogs []string
}

func newFullBench(t *testing.T) *fullBench {
	mem := disk.NewMem(disk.Options{Capacity: 64 << 20})
	return &fullBench{bench: newBench(t, mem), mem: mem}
}

func (b *fullBench) begin(ballast bool) {
	b.t.Helper()
	b.startWith(func(o *Options) {
		if ballast {
			o.Space = space.New(b.mem, o.Dir)
		}
		o.Events = func(e Event) {
			if e.Kind == EventIndexBroken || e.Kind == EventRebuilt || e.Kind == EventPoisoned {
				b.t.Errorf("a full disk caused the event %s: %v", e.Kind, e.Err)
			}
		}
	})
}

// hog takes all but so many of the free bytes.
func (b *fullBench) hog(leave int64) {
	b.t.Helper()
	for {
		u, err := b.mem.Usage("/")
		if err == nil && u.Free <= leave {
			return
		}
		name := fmt.Sprint("/hog", len(b.hogs))
		f, err := b.mem.OpenFile(name, disk.Create)
		if err == nil {
			b.hogs = append(b.hogs, name)
			err = errors.Join(f.Preallocate(0, u.Free-leave), f.Close())
		}
		if err != nil && !disk.IsFull(err) {
			b.t.Fatal(err)
		}
	}
}

func (b *fullBench) unhog() {
	for _, name := range b.hogs {
		if err := b.mem.Remove(name); err != nil {
			b.t.Fatal(err)
		}
	}
	b.hogs = nil
}

func (b *fullBench) awaitShortage(t *testing.T, who string) {
	t.Helper()
	settled(t, who+" is short of space", func() bool {
		return slices.ContainsFunc(b.s.Space().Shortages(), func(s space.Shortage) bool { return s.Who == who })
	})
}

func TestStoreRecoversFromAnotherProgramsFilling(t *testing.T) {
	const objects, size = 60, 300_000
	b := newFullBench(t)
	b.begin(true)
	for i := range objects {
		b.put(fmt.Sprint(i), noise(uint64(i), size))
	}
	for life := range 3 {
		b.end()
		// A store makes its spares in its first second. Deletes need them if the program takes what was freed for a vacuum.
		b.must(b.s.Space().Spares().Tend())
		b.hog(0)
		b.begin(true)
		b.hog(0)
		if _, err := putObject(b.s, testBucket, "new", noise(1, 100), false); !ais.IsKind(err, ais.Exhausted) {
			t.Fatalf("put: got %v, want kind Exhausted", err)
		}
		b.want(fmt.Sprint(life), noise(uint64(life), size))
		b.delete(fmt.Sprint(life))
	}
	for i := 3; i < objects-1; i++ {
		b.delete(fmt.Sprint(i))
	}
	settled(t, "vacuum has made room, and the ballast is complete", func() bool {
		pieces, _ := b.mem.List("/mp/.ais/ballast")
		return len(pieces) == 16 && b.s.Space().Room(space.Client) > 2*size
	})
	b.put("new", noise(1, size))
	b.want(fmt.Sprint(objects-1), noise(objects-1, size))
	b.exact()
	b.end()
}

// A record is on its way to the replicas when it is appended, so its refusal would not undo the write.
func TestAdmittedWritesUseHalfOfTheBallast(t *testing.T) {
	b := newFullBench(t)
	b.begin(true)
	defer b.end()
	f, err := b.s.createFile(format.ClassSmall, false) // apart from the lane, whose groups may hold system records
	b.must(err)
	var admitted []*op
	for i := range 2 {
		tx, err := b.s.Begin(t.Context(), testBucket, fmt.Sprint("late", i))
		b.must(err)
		p, err := tx.Prepare(Entry{Payload: noise(2, 300_000)})
		tx.End()
		b.must(err)
		defer p.Abandon()
		admitted = append(admitted, p.o)
	}
	b.hog(0) // the ballast has 1 MiB
	for i, want := range []error{nil, errNoRoom} {
		if err := f.appendOps(admitted[i:i+1], new(files.Group), b.s.volumeSize()); !errors.Is(err, want) {
			t.Errorf("write %d: got %v, want %v", i, err, want)
		}
	}
}

func TestIndexWaitsForSpace(t *testing.T) {
	b := newFullBench(t)
	b.begin(false)
	b.put("kept", noise(1, 100))
	b.hog(0)
	flushed := make(chan error)
	go func() { flushed <- b.s.flushIndex() }()
	b.awaitShortage(t, "the index")
	b.want("kept", noise(1, 100))
	b.unhog()
	if err := <-flushed; err != nil {
		t.Fatal(err)
	}
	b.put("unflushed", noise(2, 100))
	b.hog(0)
	if err := b.stop(); IsIndexError(err) || !disk.IsFull(err) {
		t.Fatalf("stop on a full disk: got %v, want a lack of space", err)
	}
	b.unhog()
	b.begin(false)
	b.want("unflushed", noise(2, 100))
	b.exact()
	b.end()
}

func TestIndexCompactionThatDoesNotFitIsCancelled(t *testing.T) {
	b := newFullBench(t)
	b.begin(false)
	all, err := b.s.Space().Reserve(space.System, 64<<20, "the test")
	if err != nil {
		t.Fatal(err)
	}
	defer all.Release()
	for i := range 12 { // overlapping tables
		tx, err := b.s.Begin(t.Context(), testBucket, "key")
		if err != nil {
			t.Fatal(err)
		}
		_, err = tx.Delete(ais.NullVersion, true, int64(i))
		if tx.End(); errors.Join(err, b.s.flushIndex()) != nil {
			t.Fatal(err, b.s.Err())
		}
	}
	b.awaitShortage(t, "compaction of the index")
	b.wantNone("key")
	b.end()
}

func TestChangesThatAFullDiskTakes(t *testing.T) {
	b := newFullBench(t)
	b.begin(true)
	defer b.end()
	b.put("key", noise(1, 50_000))
	change := func(do func(*Tx) error) error {
		tx, err := b.s.Begin(t.Context(), testBucket, "key")
		if err != nil {
			t.Fatal(err)
		}
		defer tx.End()
		return do(tx)
	}
	hold := func(state ais.LegalHold) error {
		return change(func(tx *Tx) error {
			_, err := tx.Amend(nil, func(o *ais.Object) (ais.Attributes, error) {
				a := o.Attributes
				a.LegalHold = state
				return a, nil
			})
			return err
		})
	}
	if err := hold(ais.LegalHoldOn); err != nil {
		t.Fatal(err)
	}
	b.hog(1 << 20)
	if err := errors.Join(b.s.space.look(), hold(ais.LegalHoldOff)); err != nil {
		t.Errorf("lifting a hold: %v", err)
	}
	if err := hold(ais.LegalHoldOn); !ais.IsKind(err, ais.Exhausted) {
		t.Errorf("setting a hold, which copies the payload: got %v, want kind Exhausted", err)
	}
	if err := change(func(tx *Tx) error { _, err := tx.Put(Entry{Versioned: true, Marker: true}); return err }); err != nil {
		t.Errorf("a delete marker: %v", err)
	}
}

func TestIndexLeavesAFullDiskWithoutBallast(t *testing.T) {
	b, other := newFullBench(t), disk.NewMem(disk.Options{})
	begin := func(separate bool) {
		t.Helper()
		b.startWith(func(o *Options) {
			o.Space, o.Index = space.New(b.mem, o.Dir), IndexDevice{FS: other, Refuge: "/index"}
		})
		if got := b.s.Stats().IndexSeparate; got != separate {
			t.Fatalf("the index is separate: got %v, want %v", got, separate)
		}
	}
	b.begin(false)
	for i := range 1000 {
		b.put(fmt.Sprintf("%x", noise(uint64(i), 32)), []byte("value"))
	}
	b.put("kept", noise(1, 100))
	b.put("deleted", noise(2, 100))
	b.end()
	b.hog(0)
	begin(true)
	b.delete("deleted")
	b.end()
	b.unhog()
	begin(false)
	b.want("kept", noise(1, 100))
	b.wantNone("deleted")
	b.exact()
	b.end()
}

func TestRebuildReusesTheSpaceOfTheOldIndex(t *testing.T) {
	b := newFullBench(t)
	b.begin(false)
	for i := range 1000 {
		b.put(fmt.Sprintf("%x", noise(uint64(i), 64)), []byte("value"))
	}
	b.end()
	b.hog(64 << 10) // about a quarter of the index
	b.startWith(func(o *Options) {
		o.Rebuild = true
		o.Logger = slog.New(slog.NewTextHandler(freeing{b}, &slog.HandlerOptions{Level: slog.LevelError}))
	})
	b.exact()
	b.end()
}

// freeing fails the test at the first logged error, and ends the wait that it reports.
type freeing struct{ b *fullBench }

func (f freeing) Write(line []byte) (int, error) {
	f.b.t.Errorf("%s", line)
	f.b.unhog()
	return len(line), nil
}

// Markers fill the index faster than the volumes, and vacuum frees nothing before the index is flushed.
func TestVacuumWorksAfterMarkersHaveFilledTheDisk(t *testing.T) {
	const objects, size = 20, 300_000
	for _, before := range []int{0, 1000} {
		b := newFullBench(t)
		b.begin(true)
		for i := range objects {
			b.put(fmt.Sprint(i), noise(uint64(i), size))
		}
		var err error
		for i := 0; err == nil; i++ {
			if i == before {
				b.hog(1 << 20)
				b.must(b.s.space.look())
			}
			tx, e := b.s.Begin(t.Context(), testBucket, fmt.Sprintf("%x", noise(uint64(i), 450)))
			b.must(e)
			_, err = tx.Put(Entry{Versioned: true, Marker: true})
			tx.End()
		}
		if !ais.IsKind(err, ais.Exhausted) {
			t.Fatalf("the last marker: got %v, want kind Exhausted", err)
		}
		for i := range objects {
			b.delete(fmt.Sprint(i))
		}
		settled(t, "vacuum has made room", func() bool { return b.s.Space().Room(space.Reclaim) > objects*size/2 })
		b.end()
	}
}

func TestUnflushedIndexBytesAreHeldBack(t *testing.T) {
	b := newFullBench(t)
	b.begin(false)
	defer b.end()
	heldBack := func() int64 { return b.s.Space().Room(space.System) - b.s.Space().Room(space.Reclaim) }
	const rounds = 10
	grown := 0
	for i := range rounds { // the store may flush by itself in one of them
		b.must(b.s.flushIndex())
		before, key := heldBack(), fmt.Sprintf("%x", noise(uint64(i), 450))
		if b.put(key, nil); heldBack() >= before+int64(len(key)) {
			grown++
		}
	}
	if grown < rounds/2 {
		t.Errorf("a new key took room from vacuum in %d of %d rounds", grown, rounds)
	}
}

// oldData leaves a store as a release without ballast does, and returns how to start it with a refuge.
func (b *fullBench) oldData() func(*Options) {
	b.begin(false)
	for i := range 1000 {
		b.put(fmt.Sprintf("%x", noise(uint64(i), 64)), []byte("value"))
	}
	b.put("kept", noise(1, 100))
	b.end()
	b.hog(0)
	other := disk.NewMem(disk.Options{})
	return func(o *Options) {
		o.Space, o.Index = space.New(b.mem, o.Dir), IndexDevice{FS: other, Refuge: "/index"}
		o.Events = func(e Event) {
			if e.Kind == EventRebuilt {
				b.t.Error("the index was rebuilt")
			}
		}
	}
}

func TestStoreWithoutBallastServesWhileAnotherProgramKeepsFilling(t *testing.T) {
	b := newFullBench(t)
	withRefuge := b.oldData()
	var filling sync.Mutex
	b.mem.SetHook(func(op disk.Op) error {
		if (op.Kind == disk.OpSync || op.Kind == disk.OpSyncDir) && !strings.Contains(op.Name, "ballast") {
			filling.Lock()
			defer filling.Unlock()
			b.hog(0)
		}
		return nil
	})
	for life := range 3 {
		b.startWith(withRefuge)
		b.want("kept", noise(1, 100))
		for i := range 10 {
			b.delete(fmt.Sprintf("%x", noise(uint64(10*life+i), 64)))
		}
		b.end()
	}
}

func TestIndexStaysUntilItsLinkIsWritten(t *testing.T) {
	b := newFullBench(t)
	withRefuge := b.oldData()
	b.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpCreate && strings.Contains(op.Name, linkName) {
			return syscall.ENOSPC
		}
		return nil
	})
	o := b.options()
	withRefuge(&o)
	if _, err := Open(t.Context(), o); !disk.IsFull(err) {
		t.Fatalf("got %v, want a lack of space", err)
	}
	b.mem.SetHook(nil)
	b.unhog()
	b.startWith(withRefuge)
	b.want("kept", noise(1, 100))
	b.end()
}

func TestSmallWriteOfAnotherReplicaUsesTheLastBallast(t *testing.T) {
	home, b := newFullBench(t), newFullBench(t)
	home.begin(false)
	defer home.end()
	b.begin(true)
	defer b.end()
	b.hog(0)
	b.must(b.s.space.look())
	for b.s.Space().Room(space.Reclaim) > 0 && b.s.Space().Relieve() {
		b.hog(0)
		b.must(b.s.space.look())
	}
	for size, fits := range map[int]bool{100: true, 100_000: false} {
		tx, err := home.s.Begin(t.Context(), testBucket, fmt.Sprint(size))
		b.must(err)
		p, err := tx.Prepare(Entry{Payload: noise(1, size)})
		tx.End()
		b.must(err)
		done := make(chan error, 1)
		b.s.Adopt(p.Records(), AdoptOptions{Priority: space.Reclaim}, func(err error) { done <- err })
		if err := <-done; fits && err != nil || !fits && !ais.IsKind(err, ais.Exhausted) {
			t.Errorf("%d bytes: got %v, want them stored: %v", size, err, fits)
		}
		p.Abandon()
	}
}

func TestClientsLeaveRoomToRewriteTheIndex(t *testing.T) {
	b := newFullBench(t)
	b.begin(true)
	defer b.end()
	for i := range 2000 {
		b.put(fmt.Sprintf("%x", noise(uint64(i), 500)), nil)
	}
	b.must(errors.Join(b.s.flushIndex(), b.s.space.look()))
	const keyBytes = 2000 * 1000 // the index has each key at least twice
	if got := b.s.Space().Reserved(); got < 4*keyBytes {
		t.Errorf("got a reserve of %d bytes for an index of %d, want twice the index", got, b.s.Stats().Index)
	}
}

func TestStoreThatUsesUpItsBallastMovesItsIndex(t *testing.T) {
	b := newFullBench(t)
	withRefuge := b.oldData()
	b.unhog()
	b.startWith(withRefuge)
	b.put("unflushed", noise(2, 100))
	b.delete("kept")
	settled(t, "the store stops", func() bool {
		b.s.Space().Yield(1 << 20)
		b.hog(0)
		return b.s.Err() != nil
	})
	if err := b.stop(); IsIndexError(err) || !disk.IsFull(err) {
		t.Fatalf("got %v, want a lack of space, after which a store is opened again", err)
	}
	b.hog(0)
	b.startWith(withRefuge)
	b.wantNone("kept")
	b.want("unflushed", noise(2, 100))
	b.delete("unflushed")
	b.must(b.s.flushIndex())
	b.exact()
	b.end()
}

func TestStoreWithoutRoomToReclaimMovesItsIndex(t *testing.T) {
	b := newFullBench(t)
	withRefuge := b.oldData()
	b.unhog()
	b.startWith(withRefuge)
	settled(t, "the store stops", func() bool {
		b.hog(0)
		b.must(b.s.Space().Refresh())
		if room := b.s.Space().Room(space.Reclaim); room > 0 {
			b.s.Space().Yield(room)
		}
		return b.s.Err() != nil
	})
	if b.s.Space().Drained() {
		t.Error("the store has waited until its ballast was used up")
	}
	if err := b.stop(); !disk.IsFull(err) {
		t.Fatalf("got %v, want a lack of space", err)
	}
	b.startWith(withRefuge)
	b.must(b.s.Space().Refuses(space.Reclaim, "an event"))
	b.end()
}

func TestReopeningWaitsForWrites(t *testing.T) {
	b := newFullBench(t)
	withRefuge := b.oldData()
	b.unhog()
	b.startWith(withRefuge)
	prepare := func(name string) (*Pending, error) {
		tx, err := b.s.Begin(t.Context(), testBucket, name)
		b.must(err)
		defer tx.End()
		p, _, err := tx.PrepareRankedDelete(ais.NullVersion, true, 1, ais.Stamp{})
		return p, err
	}
	p, err := prepare("kept")
	b.must(err)
	b.must(p.Write())
	settled(t, "the store is about to stop", func() bool {
		b.s.Space().Yield(1 << 20)
		b.hog(0)
		return b.s.space.closing.Load() > 0 || b.s.Err() != nil
	})
	if _, err := prepare("next"); !ais.IsKind(err, ais.StaleMap) {
		t.Errorf("a new write: got %v, want kind StaleMap, which says that nothing was done", err)
	}
	if err := p.Release(); err != nil {
		t.Errorf("the write that was under way: %v", err)
	}
	settled(t, "the store stops", func() bool { return b.s.Err() != nil })
	if err := b.stop(); !disk.IsFull(err) {
		t.Fatalf("got %v, want a lack of space", err)
	}
}

// What a store does not count of its own looks like the data of another program.
func TestDiskBytesIncludesWhatHoldsNoObject(t *testing.T) {
	b := newFullBench(t)
	b.begin(true)
	defer b.end()
	for i := range 20 {
		b.put(fmt.Sprint(i), noise(uint64(i), 20_000*i))
	}
	settled(t, "all that is used is counted", func() bool {
		account := b.s.Space()
		uncounted := account.Total() - account.Free() - b.s.DiskBytes()
		return account.Spares().Left(space.Client) && max(uncounted, -uncounted) < 128<<10
	})
	stats := b.s.Stats()
	if overhead := b.s.DiskBytes() - stats.Live - stats.Dead - stats.Index; overhead < 512<<10 {
		t.Fatalf("only %d bytes hold no object, which shows nothing", overhead)
	}
}
