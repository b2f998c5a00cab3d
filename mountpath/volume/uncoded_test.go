package volume

import (
	"encoding/binary"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func everySlotWanted(ais.Slot) bool { return true }

// planAll plans all that a bucket has in closed volumes. The plan is nil if that is nothing.
func (c *script) planAll(bucket ais.BucketID) *Plan {
	c.t.Helper()
	c.packs++
	p, _, err := c.s.Plan(c.ctx, PlanOptions{Set: ais.MakeSetID(uint64(c.packs), 1, 1), Bucket: bucket, Body: 16 << 20, All: true, Want: everySlotWanted})
	c.must(err)
	return p
}

func (c *script) code(p *Plan) {
	c.t.Helper()
	defer p.Close()
	c.must(c.shelf.put(p))
	c.must(p.References(c.ctx, c.takeAll))
}

// wantUncoded restarts the store, and then codes what a bucket has left.
func (c *script) wantUncoded(when string, bucket ais.BucketID, want int) {
	c.t.Helper()
	c.again(false, false)
	got := 0
	p := c.planAll(bucket)
	if p != nil {
		got = p.Records()
		c.code(p)
	}
	if got != want {
		c.t.Errorf("%s: %d records are planned, want %d", when, got, want)
	}
}

func (c *script) putVersion(name string, data []byte) *ais.Object {
	c.t.Helper()
	o, err := putObject(c.s, versionedBucket, name, data, true)
	c.must(err)
	return o
}

// volumeReads returns the bytes that do reads from volumes.
func (c *script) volumeReads(do func()) int64 {
	var read atomic.Int64
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpRead && isVolume(op.Name) {
			read.Add(op.Len)
		}
		return nil
	})
	defer c.mem.SetHook(nil)
	do()
	return read.Load()
}

func (c *script) rowsIn(space byte) (n int) {
	c.t.Helper()
	c.must(c.s.forPrefix(c.s.db, []byte{space}, func(_, _ []byte) error { n++; return nil }))
	return n
}

func TestCodingReadsAtMostTwiceWhatItCodes(t *testing.T) {
	for _, data := range []string{"listed as it came", "older than the list", "in a rebuilt index"} {
		c := newScript(t)
		if data != "older than the list" {
			c.must(c.s.ListUncoded(c.ctx, plainBucket))
		}
		for i := range 200 {
			c.putVersion(fmt.Sprint("replicated", i), periodic(1, 20_000))
			if i%20 == 0 {
				c.put(fmt.Sprint("coded", i), noise(2, 1000))
			}
		}
		c.again(false, data == "in a rebuilt index")
		var coded int64
		read := c.volumeReads(func() {
			p := c.planAll(plainBucket)
			coded = p.Bytes()
			c.code(p)
		})
		if coded < 10_000 || read > 2*coded {
			t.Errorf("data %s: %d bytes were read to code %d", data, read, coded)
		}
		c.again(false, false)
		read = c.volumeReads(func() {
			if c.planAll(plainBucket) != nil {
				t.Errorf("data %s: it is planned twice", data)
			}
		})
		if due := c.s.Uncoded(plainBucket, 0, true); read > 0 || len(due) > 0 || c.rowsIn(spaceUncoded) > 0 {
			t.Errorf("data %s: with nothing left to code, %d bytes are read and %d volumes are due", data, read, len(due))
		}
	}
}

func TestRecordsAreListedHoweverTheyCame(t *testing.T) {
	c := newScript(t)
	c.must(c.s.ListUncoded(c.ctx, plainBucket))
	c.must(c.s.flushIndex())
	c.put("small", noise(1, 3000))
	c.put("large", noise(2, 300_000))
	c.wantUncoded("replayed", plainBucket, 2)

	for _, ref := range c.s.ShardRefs() {
		c.vacuum(c.s.codedFile(ref.Volume))
	}
	c.wantUncoded("copied out of their set", plainBucket, 2)

	c.put("small", noise(3, 3000))
	c.put("large", noise(4, 300_000))
	c.vacuumVolumes()
	c.wantUncoded("moved by vacuum", plainBucket, 2)

	c.vacuumVolumes()
	c.must(c.s.tidyUncoded(c.ctx))
	if left := c.rowsIn(spaceUncoded); left != 0 {
		t.Errorf("%d rows of removed volumes are left", left)
	}
}

func TestScanFindsEveryKindOfRecord(t *testing.T) {
	c := newScript(t)
	c.put("small", noise(1, 3000))
	c.put("large", noise(2, 300_000))
	c.completeUpload("parts", c.uploadOf("parts"))
	c.uploadOf("open")
	c.putVersion("other bucket", noise(3, 300_000))
	arriving, err := c.stage(nameKey{plainBucket, "arriving"}, noise(4, 300_000), false)
	c.must(err)
	c.must(c.s.ListUncoded(c.ctx, plainBucket))
	c.must(c.s.flushIndex())
	c.must(c.within(nameKey{plainBucket, "arriving"}, func(tx *Tx) error {
		_, err := tx.Put(Entry{Staged: arriving})
		return err
	}))
	c.wantUncoded("after the scan", plainBucket, 7)
}

// scanRows makes a short step of a scan.
func (c *script) scanRows(bucket ais.BucketID, rows int) (done bool) {
	c.t.Helper()
	done, err := (&uncodedScan{s: c.s, bucket: bucket, left: rows}).step()
	c.must(err)
	return done
}

func TestScanGoesOnAfterARestart(t *testing.T) {
	c := newScript(t)
	for i := range 10 {
		c.put(fmt.Sprint(i), noise(1, 100))
	}
	c.scanRows(plainBucket, 6)
	c.again(true, false)
	if due := c.s.Uncoded(plainBucket, 0, true); len(due) > 0 {
		t.Error("volumes are due before the oldest records are known")
	}
	if !c.scanRows(plainBucket, 5) {
		t.Error("the scan has begun again")
	}
	c.wantUncoded("after the scan", plainBucket, 10)
}

func TestScanFindsAVersionThatBecomesCurrentBehindIt(t *testing.T) {
	c := newScript(t)
	c.putVersion("a", noise(1, 300_000))
	newer := c.putVersion("a", noise(2, 100))
	c.putVersion("b", noise(3, 100))
	c.scanRows(versionedBucket, 1)
	c.must(c.within(nameKey{versionedBucket, "a"}, func(tx *Tx) error {
		_, err := tx.Delete(newer.Version, false, c.now)
		return err
	}))
	c.must(c.s.flushIndex())
	c.wantUncoded("after the scan", versionedBucket, 2)
	if left := c.rowsIn(spaceScanPromoted); left != 0 {
		t.Errorf("the scan has left %d rows", left)
	}
}

// A backfill brings the records of an upload in any order.
func TestScanFindsThePartsOfAnUploadThatIsBeingCopied(t *testing.T) {
	source := newScript(t)
	source.again(true, false) // so that its ids differ from those of the replica
	id := source.uploadOf("b")
	open := source.recordsByKind("b")
	replica := func() *script {
		c := newScript(t)
		c.uploadOf("a")
		c.must(source.s.forParts(source.s.db, id, 0, func(_ uint32, p *partRow) bool {
			extent, err := source.s.ReadExtent(c.ctx, p.Write, 0, true)
			c.must(err)
			c.must(c.s.AdoptExtent(c.ctx, p.Write, extent, false))
			c.must(c.s.SyncWrite(c.ctx, p.Write))
			return true
		}))
		c.adoptEach(open[ItemPart])
		return c
	}
	finishScan := func(c *script) {
		c.must(c.s.ListUncoded(c.ctx, plainBucket))
		c.must(c.s.flushIndex())
	}

	c := replica()
	finishScan(c)
	c.adoptEach(open[ItemUpload])
	c.wantUncoded("parts before their UPLOAD", plainBucket, 4)

	c = replica()
	c.adoptEach(open[ItemUpload])
	source.completeUpload("b", id)
	completed := source.recordsByKind("b")
	c.scanRows(plainBucket, 1)
	c.adoptEach(completed[ItemClosed])
	finishScan(c)
	c.adoptEach(completed[ItemEntry])
	c.wantUncoded("TOMBSTONE before its COMMIT", plainBucket, 4)
}

func TestRecordsOfAnOlderReleaseAreFound(t *testing.T) {
	c := newScript(t)
	c.must(c.s.ListUncoded(c.ctx, plainBucket))
	c.again(true, false)
	if cursor, _ := c.s.uncoded.cursorOf(plainBucket); cursor != nil {
		t.Fatal("a plain restart begins a scan")
	}
	// This life acts as a release that leaves the lists as it has found them.
	c.must(c.s.commitFunc(func(b *batch) error {
		b.s.uncoded.remove(plainBucket)
		b.key = []byte{spaceFollowEpoch}
		b.val = binary.LittleEndian.AppendUint32(nil, uint32(c.epoch-1))
		b.set()
		return nil
	}))
	c.put("small", noise(1, 3000))
	c.must(c.s.flushIndex())
	c.wantUncoded("after the upgrade", plainBucket, 1)
}

func TestListFollowsThePolicy(t *testing.T) {
	c := newScript(t)
	c.must(c.s.ListUncoded(c.ctx, plainBucket))
	c.put("before", noise(1, 100))
	c.s.opt.Coded = func(ais.BucketID) bool { return false }
	c.must(c.s.tidyUncoded(c.ctx))
	c.put("meanwhile", noise(2, 100))
	if left := c.rowsIn(spaceUncoded) + c.rowsIn(spaceFollowed); left != 0 {
		t.Errorf("a replicated bucket has %d rows", left)
	}
	c.must(c.s.flushIndex())
	c.wantUncoded("coded again", plainBucket, 2)
}

func TestPlansTakeEachRecordOnceAndTheOldestFirst(t *testing.T) {
	c := newScript(t)
	const records = 40
	for i := range records {
		c.put(fmt.Sprint(records-i), noise(1, 1000))
	}
	c.again(true, false)
	others, planned := 0, 0
	o := PlanOptions{Set: ais.MakeSetID(1, 1, 1), Bucket: plainBucket, Body: 3000, All: true,
		Want:  func(slot ais.Slot) bool { return slot%2 == 0 },
		Other: func(ais.Slot, []byte) { others++ }}
	for range records {
		p, _, err := c.s.Plan(c.ctx, o)
		c.must(err)
		planned += p.Records()
		p.Close()
		if p.Next() == (Position{}) {
			break
		}
		if p.Next().Compare(o.From) <= 0 {
			t.Fatalf("a plan from %v ends at %v", o.From, p.Next())
		}
		o.From = p.Next()
	}
	if planned == 0 || planned+others != records {
		t.Errorf("%d records were planned and %d left to others, want %d in all", planned, others, records)
	}
}

func TestReplicaLearnsTheLocationsThatItHasMissed(t *testing.T) {
	c := newScript(t)
	c.putVersion("small", noise(1, 3000))
	c.putVersion("small", noise(2, 3000))
	c.putVersion("large", noise(3, 300_000))
	_, err := putObject(c.s, versionedBucket, "null", noise(4, 3000), false)
	c.must(err)
	c.again(true, false)
	replica := c.after(disk.KeepAll)
	replica.shelf = c.shelf
	replica.begin(false)
	c.code(c.planAll(versionedBucket))

	var asked [][]byte
	read := replica.volumeReads(func() {
		_, _, err = replica.s.Plan(c.ctx, PlanOptions{Set: ais.MakeSetID(9, 1, 1), Bucket: versionedBucket, Body: 1 << 20, All: true,
			Want:  func(ais.Slot) bool { return false },
			Other: func(_ ais.Slot, reference []byte) { asked = append(asked, reference) }})
	})
	c.must(err)
	answer, err := c.s.PackedOf(asked)
	c.must(err)
	c.must(replica.s.Take(c.ctx, answer, TakeOptions{Held: true}))
	if got := replica.s.Stats().Packed; got != 4 || read > 0 {
		t.Errorf("the replica has read %d bytes and points to %d records in the set, want 0 and 4", read, got)
	}
}

// The index is not flushed for a set, so only the location list and vacuum's own flush protect its records.
func TestPowerLossAfterARepointWithoutAFlush(t *testing.T) {
	c := newScript(t)
	c.put("small", noise(1, 3000))
	c.put("large", noise(2, 300_000))
	c.again(true, false)
	replicas := c.s.fileList()
	p := c.planAll(plainBucket)
	c.code(p)
	crashes := []*script{c.after(disk.LoseAll)}
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpSyncDir && isVolume(op.Name) {
			crashes = append(crashes, c.after(disk.LoseAll), c.after(disk.KeepAll))
		}
		return nil
	})
	for _, f := range replicas {
		if row, _ := f.known(); f.vacuumable(&row) {
			c.vacuum(f)
		}
	}
	c.mem.SetHook(nil)
	for _, d := range append(crashes, c.after(disk.LoseAll)) {
		d.shelf = c.shelf
		d.begin(false)
		d.hasCoded()
		if !d.s.Refers([]ais.SetID{p.Set()})[0] {
			t.Error("the store has forgotten the set")
		}
	}
}

func (c *script) recordsByKind(name string) map[ItemKind][][]byte {
	c.t.Helper()
	items, err := c.s.NameItems(plainBucket, name)
	c.must(err)
	byKind := map[ItemKind][][]byte{}
	for _, it := range items {
		records, err := c.s.ReadItem(c.ctx, it, true)
		c.must(err)
		byKind[it.Kind] = append(byKind[it.Kind], records[0])
	}
	return byKind
}

func (c *script) adoptEach(records [][]byte) {
	c.t.Helper()
	for _, record := range records {
		c.must(c.adopt([][]byte{record}))
	}
}
