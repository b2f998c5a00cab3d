package volume

import (
	"path"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// wantKeptOrNoticed fails if "k" is absent, and neither a loss nor the ends of the last tick tell of it.
func (c *script) wantKeptOrNoticed(tick Ends) {
	c.t.Helper()
	if !c.s.FallsShort(tick) {
		c.wantKeptOrLoss(0)
	}
}

// endWithK writes "k" as the last record of a volume, and returns what damages it.
func (c *script) endWithK() (f *file, damage func()) {
	c.put("first", noise(1, 500))
	c.put("k", noise(2, 500))
	k := c.placeOf("k")
	f = c.s.file(k.Volume)
	return f, func() { c.must(c.mem.Corrupt(f.path, k.Off+k.Size/2, 1)) }
}

// The offline commands open a store without a look at its tick. The node's start is then the second opening.
func TestLostEndOutlastsTheOpeningThatFindsIt(t *testing.T) {
	for name, rebuild := range map[string]bool{"volume rebuild": true, "volume show": false} {
		t.Run(name, func(t *testing.T) {
			c := newScript(t)
			_, damage := c.endWithK()
			if rebuild {
				c.again(true, false)
			}
			tick := c.s.Ends()
			c.must(c.stop(rebuild))
			damage()
			c.reopen(rebuild)
			if !c.s.FallsShort(tick) {
				t.Fatal("the first opening does not fall short")
			}
			c.must(c.stop(true))
			c.reopen(false)
			c.wantKeptOrNoticed(tick)
		})
	}
}

func TestRebuildNoticesAQuarantinedLastRecord(t *testing.T) {
	c := newScript(t)
	f, damage := c.endWithK()
	c.again(true, false)
	damage()
	_, err := c.inspectNow(c.s.file(f.id))
	c.must(err)
	if row, _ := c.s.file(f.id).known(); row.State != StateQuarantined {
		t.Fatalf("got state %s, want quarantined", row.State)
	}
	tick := c.s.Ends()
	c.must(c.stop(true))
	c.reopen(true)
	c.wantKeptOrNoticed(tick)
}

func TestRebuildNoticesDamageBeforeALimit(t *testing.T) {
	c := newScript(t)
	f, damage := c.endWithK()
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpWrite && op.Name == f.path {
			return syscall.EIO
		}
		return nil
	})
	_, _ = putObject(c.s, plainBucket, "refused", noise(3, 500), false) // it may be repeated in another volume
	c.mem.SetHook(nil)
	c.put("later", noise(4, 500))
	if row, _ := f.known(); row.Limit == 0 {
		t.Fatal("the failed write has set no limit")
	}
	tick := c.s.Ends()
	c.must(c.stop(true))
	damage()
	c.reopen(true)
	c.wantKeptOrNoticed(tick)
}

// The only list that names the newest volume lies in that volume.
func TestRebuildNoticesThatTheNewestVolumeIsMissing(t *testing.T) {
	c := newScript(t)
	c.put("old", noise(3, 500))
	c.keep()
	c.again(true, false)
	f, _ := c.endWithK()
	c.keep()
	tick := c.s.Ends()
	c.must(c.stop(true))
	c.must(c.mem.Remove(f.path))
	c.reopen(true)
	c.wantKeptOrNoticed(tick)
}

func TestEndOfAVolumeThatAnEarlierReleaseClosedIsKnown(t *testing.T) {
	c := newScript(t)
	f, damage := c.endWithK()
	c.again(true, false)
	c.must(c.s.commitFunc(func(b *batch) error {
		closed := c.s.file(f.id)
		closed.row.Untorn = 0 // as 0.4.0 writes the row
		b.touch(closed)
		return nil
	}))
	c.again(true, false)
	_, err := c.inspectNow(c.s.file(f.id))
	c.must(err)
	tick := c.s.Ends()
	c.must(c.stop(true))
	damage()
	c.reopen(true)
	c.wantKeptOrNoticed(tick)
}

// A closed volume that vacuum has emptied and removed, around crashes and rebuilds, is neither missing nor short.
func TestRemovedVolumeRaisesNoAlarm(t *testing.T) {
	for _, mode := range []disk.CrashMode{disk.KeepAll, disk.LoseAll} {
		c := newScript(t)
		f, _ := c.endWithK()
		c.keep()
		c.again(true, false)
		c.delete("first")
		c.keep()
		tick := c.s.Ends()
		var crashed []*script
		c.mem.SetHook(func(op disk.Op) error {
			if isVolume(op.Name) && op.Kind != disk.OpRead {
				crashed = append(crashed, c.after(mode))
			}
			return nil
		})
		c.vacuum(c.s.file(f.id))
		c.keep()
		c.mem.SetHook(nil)
		for i, d := range append(crashed, c.after(mode)) {
			for round, rebuild := range []bool{i%2 == 0, false, true, false} {
				d.begin(rebuild)
				if d.s.FallsShort(tick) || d.s.LossesAfter(0, &ais.SlotSet{}) != 0 {
					t.Errorf("crash %d, opening %d: got an alarm, want none", i, round)
				}
				d.has("k", noise(2, 500))
				d.must(d.stop(false))
			}
		}
	}
}

// An offline command may rebuild the index, so the duty must outlast the process.
func TestRebuildLeavesTheSetsToBeConfirmed(t *testing.T) {
	c := newScript(t)
	c.put("k", noise(1, 500))
	for _, rebuild := range []bool{false, true} {
		c.must(c.stop(true))
		c.reopen(rebuild)
		_, err := c.s.opt.FS.Stat(path.Join(c.s.opt.Dir, RevivedName))
		if (err == nil) != rebuild {
			t.Errorf("rebuild %t: the file %s gives %v", rebuild, RevivedName, err)
		}
	}
}

// indexOutOfOrder has the index say that it covers a last record, but not yet all before it.
func (c *script) indexOutOfOrder(last place) {
	f := c.s.file(last.Volume)
	c.must(c.s.commitFunc(func(b *batch) error {
		f.data.IndexEndsAt(last.Off)
		f.data.Found(span{last.Off, last.Off}, false)
		f.data.Found(span{last.Off, last.Off + last.Size}, true)
		b.touch(f)
		return nil
	}))
	c.must(c.s.flushIndex())
}

func TestVolumeThatLostARecordIndexedOutOfOrderIsEmptied(t *testing.T) {
	c := newScript(t)
	f, _ := c.endWithK()
	last := c.placeOf("k")
	c.indexOutOfOrder(last)
	c.must(c.stop(false))
	c.must(c.mem.Truncate(f.path, last.Off))
	c.reopen(false)
	c.put("k", noise(3, 500))

	found, err := c.inspectNow(c.s.file(f.id))
	if err != nil || !found.Hurt {
		t.Fatalf("got %+v, %v, want damage", found, err)
	}
	c.discharge(f.id)
	if c.s.file(f.id) != nil {
		t.Error("the damaged volume stays")
	}
	c.has("first", noise(1, 500))
}

// No record states the limit of a volume that vacuum has shortened.
func TestRebuildNoticesTheLostEndOfAShortenedVolume(t *testing.T) {
	for _, cut := range []bool{false, true} {
		c := newScript(t)
		f, _ := c.endWithK()
		k := c.placeOf("k")
		c.put("moved", noise(3, 500))
		moved := c.placeOf("moved")
		c.newVolume()
		c.keep()
		c.must(c.shortenPart(f, moved.Size, true))
		if size, _ := c.mem.Stat(f.path); size != moved.Off {
			t.Fatalf("the volume ends at %d, want %d", size, moved.Off)
		}
		tick := c.s.Ends()
		c.must(c.stop(true))
		if cut {
			c.must(c.mem.Truncate(f.path, k.Off))
		}
		c.reopen(true)
		if got := c.s.FallsShort(tick); got != cut {
			t.Errorf("FallsShort is %t, want %t", got, cut)
		}
	}
}
