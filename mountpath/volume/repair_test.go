package volume

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
)

// sealVolume ends the volume that small records go to, and returns it.
func (c *script) sealVolume() *file {
	c.t.Helper()
	f := c.newVolume()
	c.sealAll()
	return f
}

// repairAll inspects every volume and repairs it, and requires that no damage is left.
func (c *script) repairAll(copies map[string]kept) {
	c.t.Helper()
	hurt := c.inspectAll()
	if len(hurt) == 0 {
		c.t.Fatal("the inspection found no damage")
	}
	for i := range hurt {
		c.heal(&hurt[i], copies)
		c.discharge(hurt[i].Volume)
	}
	if hurt := c.inspectAll(); len(hurt) > 0 {
		c.t.Fatalf("volume %s is still damaged after the repair", hurt[0].Volume)
	}
}

func TestDamagedListOfPartsIsReplacedBeforeItsVolumeIsInspected(t *testing.T) {
	c := newScript(t)
	c.completeUpload("parts", c.uploadOf("parts"))
	f := c.sealVolume()
	copies, at := c.keepCopies("parts"), c.placeOf("parts")
	slot := c.s.opt.Slot(plainBucket, "parts")
	c.must(c.mem.Corrupt(f.path, at.Off+int64(at.HeadLen)+1, 1))

	damaged := Inspected{Slots: c.s.slots.held()}
	c.heal(&damaged, copies)
	if left, err := c.s.LostItems(slot); err != nil || len(left) > 0 {
		t.Fatalf("after the repair: %d items are lost, error %v", len(left), err)
	}
	c.has("parts", []byte{1, 2})
}

func TestSlotWithOnlyAClosedUploadIsRepaired(t *testing.T) {
	c := newScript(t)
	id := c.uploadOf("aborted")
	c.must(c.within(nameKey{plainBucket, "aborted"}, func(tx *Tx) error { return tx.Abort(c.ctx, id) }))
	f := c.sealVolume()
	u, _, err := c.s.uploadAt(c.s.db, id)
	c.must(err)
	c.must(c.mem.Corrupt(f.path, u.Place.Off+20, 1))
	c.repairAll(nil)
}

func TestRepairDoesNotWaitAfterAFailedVacuum(t *testing.T) {
	c := newScript(t)
	c.put("small", noise(1, 3000))
	f := c.sealVolume()
	copies, at := c.keepCopies("small"), c.placeOf("small")
	c.must(c.mem.Corrupt(f.path, at.Off+20, 1))
	f.rest.Begin(time.Hour)
	c.repairAll(copies)
	c.has("small", noise(1, 3000))
}

// loseExtent damages the first extent of a write, and builds an index without it. It returns the intact record.
func (c *script) loseExtent(write ais.WriteID) []byte {
	c.t.Helper()
	extent, err := c.s.ReadExtent(c.ctx, write, 0, false)
	c.must(err)
	x, _, err := c.s.extentAt(c.s.db, write, 0)
	c.must(err)
	file := c.s.file(x.Place.Volume).path
	c.must(c.stop(true))
	c.must(c.mem.Corrupt(file, x.Place.Off+40, 1))
	c.reopen(true)
	if _, indexed, _ := c.s.extentAt(c.s.db, write, 0); indexed {
		c.t.Fatal("the rebuild has indexed the damaged extent")
	}
	return extent
}

// An index that was built after the damage has no row for a lost extent. The repair stages that extent like a new one, and
// only the repeated record says that it is wanted. A replay must read that record in the same way.
func TestRepairOfAMissingExtentSurvivesACrash(t *testing.T) {
	for _, kind := range []ItemKind{ItemEntry, ItemPart} {
		c := newScript(t)
		data := noise(1, ais.InlineMax+1)
		if kind == ItemEntry {
			c.put("k", data)
		} else {
			u, err := c.s.CreateUpload(c.ctx, plainBucket, "k", ais.Attributes{})
			c.must(err)
			g, err := c.stage(nameKey{plainBucket, "k"}, data, false)
			c.must(err)
			_, err = c.s.PutPart(c.ctx, plainBucket, "k", u.ID, 1, g, ais.ETag{}, ais.Checksum{})
			c.must(err)
		}
		records := c.recordsByKind("k")[kind]
		o, err := c.s.wireOp(records[len(records)-1])
		c.must(err)
		write := o.writes[0].ID
		extent := c.loseExtent(write)

		c.must(c.s.AdoptExtent(c.ctx, write, extent, false))
		c.must(c.s.SyncWrite(c.ctx, write))
		c.must(adopt(c.s, false, records...))
		c.must(c.stop(false))
		c.reopen(false)
		if here, err := c.s.HasExtent(write, 0); err != nil || !here {
			t.Errorf("item kind %v: the repaired extent is gone after a crash (error %v)", kind, err)
		}
	}
}

// The other extents may be the last intact ones, if another copy is damaged elsewhere.
func TestUnfinishedRepairKeepsTheOtherExtents(t *testing.T) {
	for _, crash := range []bool{false, true} {
		c := newScript(t)
		data := noise(1, ais.ExtentMax+1)
		c.put("k", data)
		row, _, err := c.s.rowAt(c.s.db, currentKey(nil, plainBucket, "k"))
		c.must(err)
		extent := c.loseExtent(row.First)
		c.must(c.s.AdoptExtent(c.ctx, row.First, extent, false))
		c.must(c.s.SyncWrite(c.ctx, row.First))
		if crash {
			c.must(c.stop(false))
			c.reopen(false)
		} else {
			c.s.DropWrite(row.First)
		}
		c.must(c.s.reap(c.ctx))
		c.has("k", data)
	}
}

// The replay meets the deletion of the repaired version before its repeated record.
func TestRepairOfSharedExtentsSurvivesTheDeletionOfOneVersion(t *testing.T) {
	c := newScript(t)
	data := noise(1, ais.InlineMax+1)
	first, err := putObject(c.s, plainBucket, "k", data, true)
	c.must(err)
	records := c.recordsByKind("k")[ItemEntry]
	c.must(c.within(nameKey{plainBucket, "k"}, func(tx *Tx) error {
		_, err := tx.Put(Entry{Reuse: first, Versioned: true})
		return err
	}))
	row, _, err := c.s.rowAt(c.s.db, currentKey(nil, plainBucket, "k"))
	c.must(err)
	extent := c.loseExtent(row.First)
	c.put("opens the volume for the tombstone", nil)

	c.must(c.s.AdoptExtent(c.ctx, row.First, extent, true))
	c.must(c.s.SyncWrite(c.ctx, row.First))
	c.s.Adopt(records, AdoptOptions{Cold: true}, c.must)
	fill := &c.s.fills[c.s.opt.Slot(plainBucket, "k")%fillLanes] // the script runs no such lane
	c.s.writeGroup(fill, []*op{<-fill.queue})
	c.must(c.s.commitFunc(func(*batch) error { return nil }))
	c.must(c.within(nameKey{plainBucket, "k"}, func(tx *Tx) error {
		_, err := tx.Delete(first.Version, true, c.now)
		return err
	}))
	c.must(c.stop(false))
	c.reopen(false)
	c.must(c.s.reap(c.ctx))
	c.has("k", data)
}

// A reader keeps the extents of a deleted object in the trash, where the repair of one of them finds them.
func TestWriteThatIsDeletedDuringItsRepairIsFreed(t *testing.T) {
	c := newScript(t)
	c.put("k", noise(1, ais.ExtentMax+1))
	row, _, err := c.s.rowAt(c.s.db, currentKey(nil, plainBucket, "k"))
	c.must(err)
	extent, err := c.s.ReadExtent(c.ctx, row.First, 0, false)
	c.must(err)
	x, _, err := c.s.extentAt(c.s.db, row.First, 0)
	c.must(err)
	reader, err := c.s.Open(plainBucket, "k", nil)
	c.must(err)
	c.s.hurt(c.s.file(x.Place.Volume), span{x.Place.Off, x.Place.Off + x.Place.Size})

	c.must(c.s.AdoptExtent(c.ctx, row.First, extent, false))
	c.delete("k")
	c.must(c.s.SyncWrite(c.ctx, row.First))
	c.must(reader.Close())
	c.s.DropWrite(row.First)
	c.must(c.s.reap(c.ctx))
	if n := c.rowsIn(spaceExtent); n != 0 {
		t.Errorf("%d extents have leaked", n)
	}
}

// Neither a new index nor one that has lost its last changes knows of the damage, and the damaged record comes first.
func TestRepairIsPreferredToTheDamagedRecord(t *testing.T) {
	for _, size := range []int{3000, ais.InlineMax + 1} {
		for _, rebuild := range []bool{false, true} {
			t.Run(fmt.Sprintf("size %d, rebuild %t", size, rebuild), func(t *testing.T) {
				c := newScript(t)
				data := noise(1, size)
				c.put("k", data)
				if f := c.s.large.current; f != nil {
					c.s.retireFile(f)
					c.s.large.current = nil
				}
				c.sealVolume()
				c.must(c.s.flushIndex())
				copies, at := c.keepCopies("k"), c.payloadPlaceOf("k")
				c.must(c.mem.Corrupt(c.s.file(at.Volume).path, at.Off+int64(at.HeadLen)+1, 1))
				if _, err := c.s.Verify(c.ctx, c.itemOf("k")); !ais.IsKind(err, ais.Corrupt) {
					t.Fatalf("got %v, want the damage", err)
				}
				c.heal(&Inspected{Slots: c.s.slots.held()}, copies)

				c.must(c.stop(false))
				c.damage = nil
				c.reopen(rebuild)
				c.has("k", data)
				if len(c.damage) > 0 {
					t.Errorf("nothing is lost, but the store reports %v", c.damage)
				}
				c.repairAll(nil)
				c.delete("k")
				c.must(audit(c.s))
			})
		}
	}
}

// payloadPlaceOf returns the place of a small object, or of the first extent of a large one.
func (c *script) payloadPlaceOf(name string) place {
	c.t.Helper()
	row, _, err := c.s.rowAt(c.s.db, currentKey(nil, plainBucket, name))
	c.must(err)
	if row.Kind != rowCommit {
		return row.Place
	}
	x, _, err := c.s.extentAt(c.s.db, row.First, 0)
	c.must(err)
	return x.Place
}

func TestRepairIsPreferredToARecordThatCannotBeChecked(t *testing.T) {
	c := newScript(t)
	data := noise(1, 3000)
	c.put("k", data)
	f := c.sealVolume()
	c.must(c.s.flushIndex())
	copies, at := c.keepCopies("k"), c.placeOf("k")
	c.s.hurt(f, span{at.Off, at.Off + at.Size})
	c.heal(&Inspected{Slots: c.s.slots.held()}, copies)
	c.must(c.stop(false))

	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpRead && op.Name == f.path && op.Off == at.Off {
			return syscall.EACCES
		}
		return nil
	})
	c.reopen(false)
	c.has("k", data)
}

func TestMissingExtentIsNoDamageToTheVolumeOfItsCommit(t *testing.T) {
	c := newScript(t)
	c.put("k", noise(1, ais.InlineMax+1))
	row, _, err := c.s.rowAt(c.s.db, currentKey(nil, plainBucket, "k"))
	c.must(err)
	c.loseExtent(row.First)
	if _, err := readObject(c.s, plainBucket, "k", nil); !ais.IsKind(err, ais.Corrupt) || len(c.reported(EventCorruptRead)) != 1 {
		t.Fatalf("got %v and the events %v, want damage that is reported", err, c.damage)
	}
	for _, v := range c.s.Inspections() {
		if v.Volume == row.Place.Volume && v.Hurt {
			t.Error("the intact volume of the commit record counts as damaged")
		}
	}
}

// A rebuild would forget what else is damaged.
func TestCrashWhileAMissingVolumeIsRemovedKeepsTheIndex(t *testing.T) {
	c := newScript(t)
	c.put("k", noise(1, 500))
	f := c.sealVolume()
	c.must(c.stop(true))
	c.must(c.mem.Remove(f.path))
	c.reopen(false)
	c.put("k", noise(2, 500))
	c.must(c.s.RestateFacts())

	c.must(c.s.Flush()) // as Discharge does before the notice
	c.must(c.s.writeSystem(&format.System{Kind: format.SystemVolumeGone, Volume: f.id}))
	c.must(c.stop(false))
	c.reopen(false)
	if broken := c.reported(EventIndexBroken); len(broken) > 0 {
		t.Fatalf("the index is rebuilt: %v", broken[0].Err)
	}
	c.repairAll(nil)
	c.again(true, true)
	c.has("k", noise(2, 500))
}
