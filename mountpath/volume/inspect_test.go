package volume

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// inspectAll reads every volume, and gives those in which damage was found.
func (c *script) inspectAll() (hurt []Inspected) {
	c.t.Helper()
	for _, i := range c.s.Inspections() {
		x, err := c.s.Inspect(c.ctx, i.Volume, func(context.Context, int64) error { return nil })
		c.must(err)
		if x.Hurt {
			hurt = append(hurt, x)
		}
	}
	return hurt
}

// discharge is Store.Discharge where no vacuum runs.
func (c *script) discharge(id ais.VolumeID) {
	c.t.Helper()
	c.must(c.s.obey(c.ctx, &vacuumOrder{ctx: c.ctx, volume: id, hurt: true}))
}

// kept is what another copy has of names: records, and the extents that they name.
type kept struct {
	records [][]byte
	extents map[ais.WriteID][][]byte
}

func (c *script) keepCopies(names ...string) map[string]kept {
	c.t.Helper()
	all := map[string]kept{}
	for _, name := range names {
		records, err := c.s.ReadItem(c.ctx, c.itemOf(name), false)
		c.must(err)
		k := kept{records: records, extents: map[ais.WriteID][][]byte{}}
		writes, err := c.s.Lacking(records)
		c.must(err)
		if len(writes) != 0 {
			c.t.Fatalf("%q is not whole before it is damaged", name)
		}
		row, _, err := c.s.rowAt(c.s.db, currentKey(nil, plainBucket, name))
		c.must(err)
		if row.Kind == rowCommit {
			named, err := c.s.writesOf(&row)
			c.must(err)
			for _, w := range named {
				for seq := range w.Extents {
					x, err := c.s.ReadExtent(c.ctx, w.ID, seq, false)
					c.must(err)
					k.extents[w.ID] = append(k.extents[w.ID], x)
				}
			}
		}
		all[name] = k
	}
	return all
}

// heal gives the store again what it cannot read, from what another copy has.
func (c *script) heal(x *Inspected, copies map[string]kept) (healed []string) {
	c.t.Helper()
	for slot := range x.Slots.All() {
		items, err := c.s.LostItems(slot)
		c.must(err)
		for _, it := range items {
			k, ok := copies[it.Name]
			if !ok {
				c.must(c.s.Restate(c.ctx, it))
				continue
			}
			for w, extents := range k.extents {
				for _, b := range extents {
					c.must(c.s.AdoptExtent(c.ctx, w, b, false))
				}
				c.must(c.s.SyncWrite(c.ctx, w))
			}
			done := make(chan error, 1)
			c.s.Adopt(k.records, AdoptOptions{Copies: it.Copies}, func(err error) { done <- err })
			c.must(<-done)
			healed = append(healed, it.Name)
		}
	}
	c.must(c.s.RestateFacts())
	slices.Sort(healed)
	return slices.Compact(healed)
}

// Whatever is damaged is found by reading the volumes; the index knows what it was; put there again by another copy it is whole, and
// the damaged volume goes. Nothing that was deleted comes back, also when the index is made anew afterwards.
func TestInspectFindsAndHeals(t *testing.T) {
	large, small := noise(7, 5<<20), noise(8, 3000)
	for _, d := range []struct {
		name  string
		hurt  func(c *script, mem *disk.Mem, at, extent place, file func(place) string)
		want  []string // what must be healed; others of the same volume may be, too
		live  bool     // while the store runs
		whole bool     // all of the volume
	}{
		{"a bit of a payload", func(c *script, m *disk.Mem, at, _ place, file func(place) string) {
			c.must(m.Corrupt(file(at), at.Off+int64(at.HeadLen)+100, 1))
		}, []string{"small"}, true, false},
		{"a bit of a head", func(c *script, m *disk.Mem, at, _ place, file func(place) string) {
			c.must(m.Corrupt(file(at), at.Off+20, 4))
		}, []string{"small"}, true, false},
		{"a bit of an extent", func(c *script, m *disk.Mem, _, x place, file func(place) string) {
			c.must(m.Corrupt(file(x), x.Off+1<<20, 1))
		}, []string{"large"}, true, false},
		{"a volume is cut", func(c *script, m *disk.Mem, at, _ place, file func(place) string) {
			c.must(m.Truncate(file(at), at.Off+64))
		}, []string{"small"}, false, false},
		{"a volume is cut under the store", func(c *script, m *disk.Mem, at, _ place, file func(place) string) {
			c.must(m.Truncate(file(at), at.Off+64))
		}, []string{"small"}, true, false},
		{"a volume is missing", func(c *script, m *disk.Mem, at, _ place, file func(place) string) {
			c.must(m.Remove(file(at)))
		}, []string{"small", "other"}, false, true},
		{"a volume of extents is missing", func(c *script, m *disk.Mem, _, x place, file func(place) string) {
			c.must(m.Remove(file(x)))
		}, []string{"large"}, false, true},
		{"the header of a volume", func(c *script, m *disk.Mem, at, _ place, file func(place) string) {
			c.must(wreckHeader(m, file(at)))
		}, []string{"small", "other"}, false, true},
	} {
		t.Run(d.name, func(t *testing.T) {
			c := newScript(t)
			c.put("gone", noise(1, 500))
			c.put("other", noise(2, 700))
			c.put("small", small)
			c.put("large", large)
			c.delete("gone")
			c.newVolume()
			c.sealAll()
			c.again(true, false)
			if hurt := c.inspectAll(); len(hurt) > 0 {
				t.Fatalf("before anything is damaged: got %+v", hurt)
			}
			copies := c.keepCopies("small", "other", "large")
			row, _, err := c.s.rowAt(c.s.db, currentKey(nil, plainBucket, "large"))
			c.must(err)
			x, ok, err := c.s.extentAt(c.s.db, row.First, 1)
			if err != nil || !ok {
				t.Fatalf("the second extent: %v, %v", ok, err)
			}
			at := c.placeOf("small")
			paths := map[ais.VolumeID]string{}
			for _, f := range c.s.fileList() {
				paths[f.id] = f.path
			}
			if !d.live {
				c.must(c.stop(true))
			}
			d.hurt(c, c.mem, at, x.Place, func(p place) string { return paths[p.Volume] })
			if !d.live {
				c.reopen(false)
			}
			hurt := c.inspectAll()
			if len(hurt) != 1 || hurt[0].Lost == 0 {
				t.Fatalf("got %+v, want damage with losses in one volume", hurt)
			}
			for _, name := range d.want {
				if got, err := readObject(c.s, plainBucket, name, nil); err == nil {
					t.Fatalf("%q is damaged, and read: %d bytes", name, len(got))
				}
			}
			healed := c.heal(&hurt[0], copies)
			for _, name := range d.want {
				if !slices.Contains(healed, name) {
					t.Errorf("healed: got %q, want %q among it", healed, name)
				}
			}
			c.discharge(hurt[0].Volume)
			if f := c.s.file(hurt[0].Volume); f != nil {
				t.Errorf("the damaged volume is still there, %s: %+v", f.row.State, f.row)
			}
			for _, rebuild := range []bool{false, true} {
				c.has("small", small)
				c.has("other", noise(2, 700))
				c.has("large", large)
				c.gone("gone", fmt.Sprintf("deleted before the damage, rebuild %v", rebuild))
				if hurt := c.inspectAll(); len(hurt) > 0 {
					t.Errorf("after it was healed: got %+v", hurt)
				}
				if !d.whole { // what shadows its dead records cast is not known any more
					c.must(audit(c.s))
				}
				c.must(c.s.CheckAccount())
				c.must(c.stop(false))
				c.reopen(rebuild)
			}
		})
	}
}

// That an upload is closed the index alone tells: it is written anew where no other copy remembers it, and the upload stays closed.
func TestInspectHealsClosedUploads(t *testing.T) {
	for _, aborted := range []bool{false, true} {
		c := newScript(t)
		id := c.uploadOf("m")
		c.newVolume()
		if aborted {
			c.must(c.within(nameKey{plainBucket, "m"}, func(t *Tx) error { return t.Abort(c.ctx, id) }))
		} else {
			c.completeUpload("m", id)
		}
		c.newVolume()
		c.put("m", []byte("new"))
		c.sealAll()
		c.again(true, false)
		u, ok, err := c.s.uploadAt(c.s.db, id)
		if err != nil || !ok || u.Place.Size == 0 {
			t.Fatalf("the closed upload: %+v, %v, %v", u, ok, err)
		}
		c.must(c.mem.Corrupt(c.s.file(u.Place.Volume).path, u.Place.Off+20, 4))
		hurt := c.inspectAll()
		if len(hurt) != 1 || hurt[0].Lost == 0 {
			t.Fatalf("got %+v, want one damaged volume", hurt)
		}
		c.heal(&hurt[0], nil)
		c.discharge(hurt[0].Volume)
		for _, rebuild := range []bool{false, true} {
			c.wantUploads(0, fmt.Sprintf("aborted %v, rebuild %v", aborted, rebuild))
			c.has("m", []byte("new"))
			if hurt := c.inspectAll(); len(hurt) > 0 {
				t.Errorf("aborted %v, after it was healed: got %+v", aborted, hurt)
			}
			c.must(c.stop(false))
			c.reopen(rebuild)
		}
	}
}

// What no other copy has stays an error, and is never taken for what was never there. Overwritten, it lets the volume go.
func TestInspectWithoutAnotherCopy(t *testing.T) {
	c := newScript(t)
	c.put("lost", noise(1, 3000))
	c.put("kept", noise(2, 3000))
	c.newVolume()
	c.sealAll()
	c.again(true, false)
	at := c.placeOf("lost")
	c.must(c.mem.Corrupt(c.s.file(at.Volume).path, at.Off+int64(at.HeadLen), 1))
	for range 2 {
		if hurt := c.inspectAll(); len(hurt) != 1 || hurt[0].Lost != 1 {
			t.Fatalf("got %+v, want one lost record", hurt)
		}
		c.discharge(at.Volume)
		if f := c.s.file(at.Volume); f == nil || f.row.State != StateQuarantined {
			t.Fatalf("the volume that holds what is left: got %+v, want it in quarantine", f)
		}
		c.has("kept", noise(2, 3000))
		if _, err := readObject(c.s, plainBucket, "lost", nil); !ais.IsKind(err, ais.Corrupt) {
			t.Fatalf("get of what is lost: got %v, want kind Corrupt", err)
		}
		c.must(c.stop(true))
		c.reopen(false)
	}
	c.put("lost", []byte("again"))
	c.discharge(at.Volume)
	if c.s.file(at.Volume) != nil {
		t.Error("nothing is lost any more, and the volume is still there")
	}
	c.has("lost", []byte("again"))
	c.must(audit(c.s))
}

// An index that has forgotten an object is wrong: the store stops, and is whole again with one that is made anew.
func TestInspectFindsAForgottenRow(t *testing.T) {
	c := newScript(t)
	c.put("forgotten", noise(1, 3000))
	c.put("deleted", noise(2, 3000))
	c.delete("deleted")
	c.sealAll()
	c.must(c.s.db.Delete(currentKey(nil, plainBucket, "forgotten"), pebble.NoSync))
	found := false
	for _, i := range c.s.Inspections() {
		_, err := c.s.Inspect(c.ctx, i.Volume, func(context.Context, int64) error { return nil })
		found = found || err != nil && IsIndexError(c.s.Err())
	}
	if !found {
		t.Fatal("a row is gone, and nobody has noticed")
	}
	_ = c.stop(false)
	c.reopen(true)
	c.has("forgotten", noise(1, 3000))
	c.gone("deleted", "and a new index")
	if hurt := c.inspectAll(); len(hurt) > 0 {
		t.Errorf("with a new index: got %+v", hurt)
	}
}

// No repair replaces the extents of a write that was never completed, so their damage must not keep the volume.
func TestDamagedExtentWithoutEntryLeavesQuarantine(t *testing.T) {
	source := newScript(t)
	source.put("large", noise(7, 5<<20))
	c := newScript(t)
	var at place
	for w, extents := range source.keepCopies("large")["large"].extents {
		c.must(c.s.AdoptExtent(c.ctx, w, extents[0], true))
		c.must(c.s.SyncWrite(c.ctx, w))
		x, _, err := c.s.extentAt(c.s.db, w, 0)
		c.must(err)
		at = x.Place
	}
	f := c.s.file(at.Volume)
	c.s.retireFile(f)
	c.keep()
	c.must(c.mem.Corrupt(f.path, at.Off+1000, 1))
	if hurt := c.inspectAll(); len(hurt) != 1 || hurt[0].Lost != 1 {
		t.Fatalf("got %+v, want one lost record", hurt)
	}
	c.discharge(at.Volume)
	if f := c.s.file(at.Volume); f != nil {
		t.Errorf("the volume is %s, want it removed", f.row.State)
	}
	c.must(audit(c.s))
}

// A power loss can keep the last extent of a volume without its padding. That is no damage.
func TestExtentWithoutItsPaddingIsWhole(t *testing.T) {
	for _, rebuild := range []bool{false, true} {
		t.Run(fmt.Sprintf("rebuild %t", rebuild), func(t *testing.T) {
			c := newScript(t)
			c.put("large", noise(1, 300_000))
			at := c.payloadPlaceOf("large")
			path := c.s.file(at.Volume).path
			c.must(c.stop(false))
			c.must(c.mem.Truncate(path, at.Off+at.Size-1))
			c.begin(rebuild)
			if hurt := c.inspectAll(); len(hurt) > 0 {
				t.Errorf("the inspection finds damage in volume %s", hurt[0].Volume)
			}
			c.again(true, false)
			c.has("large", noise(1, 300_000))
			c.keepCopies("large")
			c.must(c.s.Vacuum(c.ctx, at.Volume, func(int64) {}))
			c.has("large", noise(1, 300_000))
		})
	}
}

// Reads refuse a record that touches known damage, so it must be replaced even if all its bytes are there.
func TestRecordThatVerifiesInDamageIsReplaced(t *testing.T) {
	c := newScript(t)
	c.put("large", noise(1, 300_000))
	copies := c.keepCopies("large")
	at := c.payloadPlaceOf("large")
	c.must(c.mem.Truncate(c.s.file(at.Volume).path, at.Off+at.Size-1))
	hurt := c.inspectAll()
	if len(hurt) != 1 {
		t.Fatalf("the inspection finds damage in %d volumes, want 1", len(hurt))
	}
	if healed := c.heal(&hurt[0], copies); !slices.Equal(healed, []string{"large"}) {
		t.Errorf("%q were replaced, want the object", healed)
	}
	c.has("large", noise(1, 300_000))
}
