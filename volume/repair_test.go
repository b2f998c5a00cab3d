package volume

import (
	"testing"
	"time"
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
	f.retryAt.Store(time.Now().Add(time.Hour).UnixNano())
	c.repairAll(copies)
	c.has("small", noise(1, 3000))
}
