package volume

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
)

// walkInto copies a store in small steps through one buffer, and returns the items that the walk has found.
func walkInto(ctx context.Context, from, to *bench) (items []WalkedItem) {
	walker := NewWalker(from.s)
	filler := NewFiller(to.s)
	walk := Walk{Wants: func(ais.Slot) uint32 { return ^uint32(0) }}
	buffer := make([]byte, 1000)
	for ahead := 1; ahead > 0; {
		stretch, err := walker.Step(ctx, walk, buffer)
		from.must(err)
		var extents [][]byte
		for _, it := range stretch.Items {
			items = append(items, it.Clone())
			if !it.HasExtents() {
				continue
			}
			lacking, err := filler.Lacks(&it)
			to.must(err)
			for len(lacking) > 0 {
				some, err := walker.Extents(ctx, lacking, nil)
				from.must(err)
				extents = append(extents, some...)
				lacking = lacking[len(some):]
			}
		}
		_, err = filler.Add(ctx, extents, stretch.Items)
		to.must(err)
		clear(buffer)
		walk.From = stretch.Next
		ahead = stretch.Ahead
	}
	_, err := filler.Commit(ctx)
	to.must(err)
	return items
}

func TestAWalkCopiesEveryKindOfRecord(t *testing.T) {
	src := newSource(t)
	src.put("large", noise(1, ais.ExtentMax+1), false)
	src.put("versions", noise(2, 10), true)
	src.put("versions", noise(3, 2000), true)
	src.marker("versions")
	src.put("deleted", noise(4, 10), false)
	src.remove("deleted", ais.VersionID{})
	src.part(src.upload("open"), 1, noise(5, 10))
	completed := src.upload("completed")
	src.part(completed, 1, noise(6, 10))
	src.complete(completed, false, 1)
	src.abort(src.upload("aborted"))
	to := newCopy(t)
	items := walkInto(t.Context(), src.bench, to)
	to.same(src)
	if !slices.ContainsFunc(items, func(it WalkedItem) bool {
		return it.Size == ais.ExtentMax+1 && CopiedBytes(to.s, it.Records[0], 7) == 7
	}) {
		t.Error("the bytes of the large object do not count")
	}
}

// classFS counts the reads of volumes in each class.
type classFS struct {
	*disk.Mem
	reads [disktime.Upkeep + 1]atomic.Int64
}

type classFile struct {
	disk.File
	fs    *classFS
	class disktime.Class
}

func (c *classFS) OpenFile(name string, flags disk.Flag) (disk.File, error) {
	f, err := c.Mem.OpenFile(name, flags)
	if err != nil || !strings.HasSuffix(name, ".vol") {
		return f, err
	}
	return classFile{File: f, fs: c}, nil
}

func (f classFile) As(class disktime.Class) disk.File { return classFile{f.File, f.fs, class} }

func (f classFile) ReadAt(p []byte, off int64) (int, error) {
	f.fs.reads[f.class].Add(1)
	return f.File.ReadAt(p, off)
}

// As a client's, each read would wait behind all clients of a busy disk.
func TestAWalkReadsInItsOwnClass(t *testing.T) {
	fs := &classFS{Mem: disk.NewMem(disk.Options{})}
	from := largeBench(t, fs)
	from.put("small", noise(1, 10))
	from.put("large", noise(2, ais.InlineMax+1))
	to := newCopy(t)
	defer to.end()
	before := fs.reads[disktime.Client].Load()
	items := walkInto(disktime.With(t.Context(), disktime.Rescue), from, to)
	if got := fs.reads[disktime.Client].Load() - before; got != 0 || len(items) != 2 {
		t.Errorf("got %d items with %d reads as a client, want 2 with none", len(items), got)
	}
}

// The other replicas may have purged the tombstone of a dead record, and a walk may end before it gets to this one's.
func TestAWalkOmitsDeadRecords(t *testing.T) {
	src := newSource(t)
	src.put("deleted", noise(1, 10), false)
	src.remove("deleted", ais.VersionID{})
	src.put("dropped", noise(2, 10), false)
	var dropped ais.SlotSet
	dropped.Add(src.s.opt.Slot(testBucket, "dropped"))
	src.must(src.s.GiveUp(t.Context(), &dropped, nil, 1))
	if items := walkInto(t.Context(), src.bench, newCopy(t)); len(items) != 1 || items[0].Object {
		t.Errorf("got %d items, want only the tombstone", len(items))
	}
}

func TestAWalkCopiesLocationsWithoutReadingShards(t *testing.T) {
	from := &arrivals{}
	large := noise(1, 3*ais.ExtentMax)
	staged := from.stage(t, large)
	from.must(staged.Index(t.Context()))
	from.must(from.commit(staged))
	small := noise(2, ais.InlineMax)
	names := []string{"b", "c", "d", "e"}
	for _, name := range names {
		from.put(name, small)
	}
	from.must(from.s.SealOpen(t.Context(), false))
	plan, _, err := from.s.Plan(t.Context(), PlanOptions{Set: ais.MakeSetID(99, 2, 1), Bucket: testBucket, Body: 1 << 20, All: true,
		Want: func(ais.Slot) bool { return true }})
	from.must(err)
	defer plan.Close()
	from.must(from.shelf.put(plan))
	from.must(plan.References(t.Context(), func(all []Packed) error {
		var references [][]byte
		for _, x := range all {
			references = append(references, x.Reference)
		}
		return from.s.Take(t.Context(), references, TakeOptions{Held: true})
	}))

	to := &arrivals{bench: newBench(t, disk.NewMem(disk.Options{})), shelf: from.shelf.clone()}
	to.open(false)
	defer to.end()
	from.shelf.mu.Lock()
	clear(from.shelf.bodies)
	from.shelf.mu.Unlock()
	twice := &arrivals{bench: newBench(t, disk.NewMem(disk.Options{})), shelf: to.shelf.clone()}
	twice.open(false)
	defer twice.end()
	items := walkInto(t.Context(), from.bench, to.bench)
	for _, it := range items {
		if !it.HasExtents() && !IsReference(it.Records[0]) {
			t.Error("the walk has sent the payload of an erasure-coded object")
		}
		if it.Size != 0 || CopiedBytes(to.s, it.Records[0], 7) != 0 {
			t.Errorf("an erasure-coded object counts with its bytes (%d in the walk)", it.Size)
		}
	}
	to.want("a", large)
	for _, name := range names {
		to.want(name, small)
	}

	// A page that is sent again is no progress.
	references := slices.DeleteFunc(items, func(it WalkedItem) bool { return it.HasExtents() })
	for _, want := range []int{len(names), 0} {
		filler := NewFiller(twice.s)
		_, err := filler.Add(t.Context(), nil, references)
		twice.must(err)
		gained, err := filler.Commit(t.Context())
		twice.must(err)
		if gained.Objects != int64(want) {
			t.Errorf("got %d new objects, want %d", gained.Objects, want)
		}
	}
}

// A restart leaves the volume without a table.
func TestAWalkSkipsCopiedExtentsInOneStep(t *testing.T) {
	from := largeBench(t, disk.NewMem(disk.Options{}))
	from.put("large", noise(1, passBytes+2*ais.ExtentMax))
	to := largeBench(t, disk.NewMem(disk.Options{}))
	walkInto(t.Context(), from, to)
	to.end()
	to.start()
	for _, f := range to.s.fileList() {
		walk := Walk{From: Position{Volume: f.id}, Wants: func(ais.Slot) uint32 { return 0 }}
		stretch, err := NewWalker(to.s).Step(t.Context(), walk, make([]byte, 1000))
		to.must(err)
		if stretch.Ahead > 0 && stretch.Next.Volume == f.id {
			t.Errorf("the step has ended at offset %d of its volume", stretch.Next.Offset)
		}
	}
}

func TestAStepWithinAVolumeVisitsNoOther(t *testing.T) {
	b := largeBench(t, disk.NewMem(disk.Options{}))
	for _, name := range []string{"a", "b"} {
		for _, suffix := range []string{"1", "2", "3"} {
			b.put(name+suffix, noise(1, 2000))
		}
		b.end()
		b.start()
	}
	walk := Walk{Wants: func(ais.Slot) uint32 { return ^uint32(0) }}
	for _, want := range []int{2, 1} {
		stretch, err := NewWalker(b.s).Step(t.Context(), walk, make([]byte, 1000))
		b.must(err)
		if stretch.Ahead != want {
			t.Errorf("the step from %v has counted %d volumes, want %d", walk.From, stretch.Ahead, want)
		}
		walk.From = stretch.Next
	}
}
