package volume

import (
	"context"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

func (c *script) slotOf(name string) *ais.SlotSet {
	slots := &ais.SlotSet{}
	slots.Add(c.s.opt.Slot(plainBucket, name))
	return slots
}

// storeListedTwice erasure-codes the object "small", gives its slot up, and takes it again.
func (c *script) storeListedTwice() ais.VolumeID {
	c.t.Helper()
	c.put("small", noise(1, 3000))
	shard := c.encodeAll()
	references, err := c.s.ReadItem(c.ctx, c.itemOf("small"), true)
	c.must(err)
	c.must(c.s.GiveUp(c.ctx, c.slotOf("small"), nil, 1))
	c.must(c.s.Take(c.ctx, references, TakeOptions{}))
	return shard
}

// A slot with a coded object moves to another disk and back. Then its bucket changes to copies, and the index is lost.
func TestObjectOfAReturnedSlotSurvivesARebuildAfterItLeftItsSet(t *testing.T) {
	c := newScript(t)
	shard := c.storeListedTwice()
	c.vacuum(c.s.codedFile(shard))
	c.again(true, true)
	c.has("small", noise(1, 3000))
}

func TestInspectionRewritesARecordThatARebuildWouldDrop(t *testing.T) {
	c := newScript(t)
	c.put("small", noise(1, 3000))
	floor := &format.System{Kind: format.SystemFloors, All: true, LSN: c.s.opt.Clock.LSN(), Slots: c.slotOf("small")}
	c.must(c.s.commitFunc(func(b *batch) error { // as release 0.3.0 has left it
		x, _, err := c.s.rowAt(b.r, currentKey(nil, plainBucket, "small"))
		x.LSN = c.s.opt.Clock.LSN()
		b.putEntry(plainBucket, "small", asCurrent, &x)
		return err
	}))
	c.must(c.s.submit(c.s.systemOpAt(floor, floor.LSN)))
	c.newVolume()
	c.sealAll()

	hurt := c.inspectAll()
	if len(hurt) != 1 {
		t.Fatalf("got %+v, want one volume to be emptied", hurt)
	}
	c.discharge(hurt[0].Volume)
	c.again(true, true)
	c.has("small", noise(1, 3000))
}

// A bulk copy appends a record long before it applies it.
func TestRecordThatCameBeforeAFloorOfItsNameIsNotApplied(t *testing.T) {
	c := newScript(t)
	c.put("small", noise(1, 3000))
	item := c.itemOf("small")
	records, err := c.s.ReadItem(c.ctx, item, false)
	c.must(err)
	c.must(c.s.GiveUp(c.ctx, c.slotOf("small"), nil, 1))

	filler := NewFiller(c.s)
	_, err = filler.Add(c.ctx, nil, []WalkedItem{{Records: records, Copies: item.Copies}})
	c.must(err)
	c.must(c.s.DropName(c.ctx, plainBucket, "small", item.Modified, nil))
	_, err = filler.Commit(c.ctx)
	c.must(err)
	c.gone("small", "the index has what a rebuild would drop")
}

// rebuildWithoutRecord rebuilds the index while the record of a name cannot be read.
func (c *script) rebuildWithoutRecord(at place) {
	c.t.Helper()
	c.put("later", noise(9, 100)) // it shows that the record was synced
	path := c.s.file(at.Volume).path
	c.must(c.stop(true))
	c.must(c.mem.Corrupt(path, at.Off+20, 4))
	c.reopen(true)
	c.must(c.mem.Corrupt(path, at.Off+20, 4))
}

func TestQuarantineEndsAfterAReadErrorHasPassed(t *testing.T) {
	c := newScript(t)
	c.put("small", noise(1, 3000))
	c.rebuildWithoutRecord(c.placeOf("small"))
	c.must(c.s.GiveUp(c.ctx, c.slotOf("small"), nil, 1)) // it is backfilled
	for _, x := range c.inspectAll() {
		c.discharge(x.Volume)
	}
	if n := c.s.Stats().Quarantined; n != 0 {
		t.Errorf("%d volumes are still in quarantine", n)
	}
}

func TestInspectionFindsAChangeThatARebuildCouldNotRead(t *testing.T) {
	for name, change := range map[string]func(*script){
		"overwrite": func(c *script) { c.put("small", noise(2, 3000)) },
		"delete":    func(c *script) { c.delete("small") },
	} {
		t.Run(name, func(t *testing.T) {
			c := newScript(t)
			c.put("small", noise(1, 3000))
			change(c)
			x, _, _, _, err := c.s.find(c.s.db, nil, plainBucket, "small", ais.NullVersion)
			c.must(err)
			c.rebuildWithoutRecord(x.Place)
			_, _ = c.s.Inspect(c.ctx, x.Place.Volume, func(context.Context, int64) error { return nil })
			if !IsIndexError(c.s.Err()) {
				t.Error("the index keeps the older value, so vacuum would remove the change")
			}
			_ = c.stop(false)
			c.reopen(true)
		})
	}
}
