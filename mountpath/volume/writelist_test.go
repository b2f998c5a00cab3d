package volume

import (
	"reflect"
	"testing"
)

func TestExtentsLeaveWithAnObjectWhoseRecordIsDamaged(t *testing.T) {
	stores := map[string]func(*script){
		"new": func(c *script) { c.completeUpload("k", c.uploadOf("k")) },
		"rebuilt": func(c *script) {
			c.completeUpload("k", c.uploadOf("k"))
			c.again(true, true)
		},
		"inspected after the upgrade": func(c *script) {
			finalized := false
			c.s.opt.WriteLists = func() bool { return finalized }
			c.completeUpload("k", c.uploadOf("k"))
			c.inspectAll()
			if n := c.rowsIn(spaceWrites); n != 0 {
				c.t.Errorf("%d write lists before the upgrade is finalized", n)
			}
			finalized = true
			c.inspectAll()
		},
	}
	removals := map[string]func(*script){
		"deleted":     func(c *script) { c.delete("k") },
		"overwritten": func(c *script) { c.put("k", []byte("new")) },
		"given up": func(c *script) {
			c.must(c.s.GiveUp(c.ctx, c.slotOf("k"), nil, 1))
			c.must(c.s.clear(c.s.opt.Slot(plainBucket, "k")))
		},
	}
	for stored, store := range stores {
		for removed, remove := range removals {
			t.Run(stored+", "+removed, func(t *testing.T) {
				c := newScript(t)
				store(c)
				x, _, err := c.s.rowAt(c.s.db, currentKey(nil, plainBucket, "k"))
				c.must(err)
				extent, _, err := c.s.extentAt(c.s.db, x.First, 0)
				c.must(err)
				c.again(true, false) // which closes the volumes
				for _, at := range []place{x.Place, extent.Place} {
					c.must(c.mem.Corrupt(c.s.file(at.Volume).path, at.Off+int64(at.HeadLen), 1))
				}

				remove(c)
				c.must(c.s.reap(c.ctx))
				if extents, lists := c.rowsIn(spaceExtent), c.rowsIn(spaceWrites); extents+lists != 0 {
					t.Errorf("%d extents and %d write lists outlive the object", extents, lists)
				}
				for _, hurt := range c.inspectAll() {
					c.discharge(hurt.Volume)
				}
				if n := c.s.Stats().Quarantined; n != 0 {
					t.Errorf("%d volumes stay in quarantine", n)
				}
			})
		}
	}
}

func TestWriteListDecodesOnlyInFull(t *testing.T) {
	want := []writeOf{{ID: [16]byte{1}, Extents: 3}, {ID: [16]byte{2}, Extents: 1 << 20}}
	v := appendWriteList(nil, want)
	if got, err := decodeWriteList(v, 2); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	for n := range v {
		if _, err := decodeWriteList(v[:n], 2); err == nil {
			t.Errorf("%d of %d bytes were decoded", n, len(v))
		}
	}
}
