package volume

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
)

// Plan plans a set of the records of one store. The plan is nil if there are none.
func (s *Store) Plan(ctx context.Context, o PlanOptions) (*Plan, []ais.VolumeID, error) {
	p := new(Plan)
	looked, err := p.Gather(ctx, s, o)
	if err != nil || !p.Finish(o.Spread) {
		return nil, looked, err
	}
	return p, looked, nil
}

// countUncoded does the counts that Loans.Uncoded asks for, and returns its result.
func (c *script) countUncoded() int64 {
	c.t.Helper()
	for id, last := range c.s.uncoded.allTallies() {
		c.must(c.s.Loans().count(c.ctx, id, last))
	}
	return c.s.Loans().Uncoded()
}

func TestUncodedBytesAreOnlyThoseThatWaitForCoding(t *testing.T) {
	const size, heads = 20_000, 1000
	c := newScript(t)
	c.must(c.s.ListUncoded(c.ctx, plainBucket))
	for i := range 4 {
		c.put(fmt.Sprint(i), noise(uint64(i), size))
		c.putVersion(fmt.Sprint(i), noise(uint64(i), size)) // in the same volume
	}
	want := func(when string, objects int64) {
		t.Helper()
		if got := c.countUncoded(); got < objects*size || got > objects*(size+heads) {
			t.Errorf("%s: got %d bytes, want those of %d objects of %d", when, got, objects, size)
		}
	}
	want("beside another bucket", 4)
	c.delete("0")
	want("after a delete", 3)
	c.must(c.s.ListUncoded(c.ctx, versionedBucket))
	want("once the other bucket is coded too", 7)
	c.again(true, false)
	want("after a restart", 7)
	c.code(c.planAll(plainBucket))
	want("after coding", 4)
	if coded, _ := c.s.Loans().Repaid(); coded < 3*size {
		t.Errorf("coding has repaid %d bytes, want those of 3 objects", coded)
	}
}

func TestCopiesCountAtEveryStageOfTheirListing(t *testing.T) {
	const size, objects = 20_000, 4
	c := newScript(t)
	c.must(c.s.ListUncoded(c.ctx, versionedBucket))
	c.putVersion("listed", noise(1, 100))
	for i := range objects {
		c.put(fmt.Sprint(i), noise(uint64(i), size)) // in the same volume
	}
	if got := c.countUncoded(); got >= size {
		t.Fatalf("got %d bytes, want only those of the listed bucket", got)
	}
	buckets := []ais.BucketID{versionedBucket, plainBucket}
	unlisted, before := c.s.Loans().Unlisted(buckets)
	if unlisted < objects*size {
		t.Errorf("before the scan, %d bytes are unlisted, want those of all objects", unlisted)
	}
	c.scanRows(plainBucket, 1)
	if unlisted, steps := c.s.Loans().Unlisted(buckets); unlisted < objects*size || steps <= before {
		t.Errorf("after a step, %d bytes are unlisted and the steps have risen by %d, want all objects and a rise", unlisted, steps-before)
	}
	c.must(c.s.scanAsked(c.ctx))
	if unlisted, _ := c.s.Loans().Unlisted(buckets); unlisted != 0 {
		t.Errorf("after the scan, %d bytes are unlisted", unlisted)
	}
	if got := c.s.Loans().Uncoded(); got < objects*size {
		t.Errorf("before the volume is counted again, %d bytes wait for coding, want those of all objects", got)
	}
}

func TestABucketThatChangesToCopiesStopsWaitingForCoding(t *testing.T) {
	const size = 20_000
	c := newScript(t)
	c.must(c.s.ListUncoded(c.ctx, plainBucket))
	c.must(c.s.ListUncoded(c.ctx, versionedBucket))
	c.put("copied", noise(1, 3*size))
	c.putVersion("coded", noise(2, size)) // in the same volume
	c.s.opt.Coded = func(bucket ais.BucketID) bool { return bucket == versionedBucket }
	c.countUncoded()
	c.must(c.s.scanAsked(c.ctx))
	if got := c.countUncoded(); got < size || got >= 2*size {
		t.Errorf("got %d bytes, want those of one object of %d", got, size)
	}
}

func TestASetLeavesOutWhatWouldBeMostlyPadding(t *testing.T) {
	for name, c := range map[string]struct {
		sizes  []int64
		spread float64
		want   int64 // bytes
	}{
		"all is asked for":        {sizes: []int64{900, 10, 10, 10, 10}, want: 940},
		"one large record":        {sizes: []int64{10, 900, 10, 10, 10}, spread: 1.5, want: 40},
		"nothing else":            {sizes: []int64{900}, spread: 1.5},
		"three of four bodies":    {sizes: []int64{900, 900, 900}, spread: 1.5, want: 2700},
		"one more than is even":   {sizes: []int64{900, 900, 900, 900, 900}, spread: EvenSpread, want: 3600},
		"small ones fill the gap": {sizes: []int64{900, 900, 900, 450, 450}, spread: EvenSpread, want: 3600},
	} {
		p := &Plan{bodies: make([][]planned, 4), fill: make(bodyFill, 4)}
		for _, size := range c.sizes {
			p.gathered = append(p.gathered, planned{size: size})
		}
		got := int64(0)
		if p.Finish(c.spread) {
			got = p.Bytes()
		}
		if got != c.want {
			t.Errorf("%s: got a set of %d bytes, want %d", name, got, c.want)
		}
	}
}

func TestASetGathersFromSeveralStores(t *testing.T) {
	o := PlanOptions{Set: ais.MakeSetID(1, 2, 1), Bucket: plainBucket, Body: 1 << 20, All: true, Spread: EvenSpread, Want: everySlotWanted}
	p := new(Plan)
	stores := []*script{newScript(t), newScript(t)}
	for i, c := range stores {
		c.put(fmt.Sprint(i), noise(uint64(i), 20_000))
		c.again(false, false)
		_, err := p.Gather(c.ctx, c.s, o)
		c.must(err)
	}
	if !p.Finish(o.Spread) || p.Records() != 2 {
		t.Fatalf("got %d records, want one of each store", p.Records())
	}
	defer p.Close()
	for i, c := range stores {
		c.must(c.shelf.put(p))
		c.must(p.References(c.ctx, c.takeAll))
		if packed := c.s.Stats().Packed; packed == 0 {
			t.Errorf("store %d has no record in the set", i)
		}
		c.has(fmt.Sprint(i), noise(uint64(i), 20_000))
	}
}

// sizedFS is a disk that reports as much free space as a test says.
type sizedFS struct {
	disk.FS
	free func() int64
}

const sizedTotal = 64 << 20

func (f sizedFS) Usage(string) (disk.Usage, error) {
	return disk.Usage{Total: sizedTotal, Free: f.free()}, nil
}

// reportFree gives the store an account with so much free space, and no reserve.
func (c *script) reportFree(free func() int64) {
	c.t.Helper()
	c.s.space.Account = space.New(sizedFS{c.s.opt.FS, free}, storeDir)
	c.must(c.s.space.Refresh())
}

// halfDeadVolume closes a volume with a live and a deleted object of so many bytes.
func (c *script) halfDeadVolume(name string, size int) {
	c.t.Helper()
	c.put(name, noise(1, size))
	c.put("deleted", noise(2, size))
	c.delete("deleted")
	c.must(c.sealOpen(true))
}

func TestTheOldestKeptFilesGoFirst(t *testing.T) {
	const size = 200_000
	c := newLoneScript(t, 1)
	var dates []int64
	for i := range 3 {
		c.halfDeadVolume(fmt.Sprint(i), size)
		c.vacuumDirty(always)
		dates = append(dates, c.now)
		c.pass(60_000)
	}
	before := c.s.Loans().Kept()
	room := before * 2 / 3
	c.reportFree(func() int64 { return room })
	if !c.s.Loans().KeepsHalf() {
		t.Error("coding by ec.idle does not pause before kept files go")
	}
	room -= size / 4
	c.must(c.s.space.Refresh())
	c.pass(0)
	var left []int64
	for _, f := range c.s.retired() {
		left = append(left, f.wait.emptied.Load().unix)
	}
	if !slices.Equal(slices.Compact(left), dates[1:]) || c.s.Stats().EarlyEnds.To != c.now {
		t.Errorf("the files of %v are kept, and the status has %+v; want those of %v, and an early end", left, c.s.Stats().EarlyEnds, dates[1:])
	}
}

func TestAWriteTakesTheSpaceOfKeptFiles(t *testing.T) {
	c := halfDead(t)
	c.vacuumDirty(always)
	kept := c.s.Loans().Kept()
	c.reportFree(func() int64 { return 2*kept - c.s.Loans().Kept() })
	c.s.cold.wake = make(chan struct{})
	removed := make(chan error, 1)
	go func() {
		<-c.s.cold.wake
		removed <- c.s.removeRetired()
	}()
	room, err := c.s.space.admit(space.Client, kept+kept/4)
	c.must(err)
	room.Release()
	c.must(<-removed)
}

func TestVacuumStopsCopyingWhileNoSpaceComesBack(t *testing.T) {
	const size, volumes = 200_000, 12
	c := newScript(t)
	for i := range volumes {
		c.halfDeadVolume(fmt.Sprint(i), size)
	}
	free := int64(6 << 20)
	c.reportFree(func() int64 { return free })
	vacuumAll := func() (left int) {
		for _, f := range c.s.fileList() {
			row, dead := f.known()
			if !f.vacuumable(&row) || row.Live < size || dead < size {
				continue
			}
			if err := c.s.vacuum(c.ctx, f); ais.IsKind(err, ais.Exhausted) {
				left++
			} else {
				c.must(err)
			}
		}
		return left
	}
	left := vacuumAll()
	due := slices.ContainsFunc(c.s.Garbage(), func(g Garbage) bool { return g.Live >= size })
	if left < volumes/2 || left == volumes || due {
		t.Fatalf("%d of %d volumes are left (due: %t), want vacuum to stop after a few", left, volumes, due)
	}
	free += 30 << 20 // the snapshot is deleted
	c.must(c.s.space.Refresh())
	if left := vacuumAll(); left != 0 {
		t.Errorf("%d volumes are left after the space has come back", left)
	}
}

func TestTheGarbageOfAnAbandonedBodyIsToldApart(t *testing.T) {
	const size = 200_000
	c := newScript(t)
	c.halfDeadVolume("kept", size)
	deleted, abandoned := c.s.Loans().Garbage()
	if deleted < size || abandoned != 0 {
		t.Fatalf("after a delete: got %d bytes of garbage, %d of them abandoned", deleted, abandoned)
	}
	body := c.s.Stage(plainBucket, "refused")
	_, err := body.ReadFrom(c.ctx, bytes.NewReader(noise(3, size)))
	c.must(err)
	body.Abort()
	c.must(c.sealOpen(true))
	if all, abandoned := c.s.Loans().Garbage(); abandoned < size || all-abandoned < deleted {
		t.Errorf("after an abort: got %d bytes of garbage, %d of them abandoned; want %d and those of the body", all, abandoned, deleted)
	}
}
