package volume

import (
	"math/rand/v2"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestPowerLossRaisesNoAlarm(t *testing.T) {
	c := newScript(t)
	c.put("k", noise(1, 500))
	c.put("large", noise(2, ais.InlineMax+5001))
	c.must(c.s.flushIndex())
	c.put("unflushed", noise(3, 500))
	c.keep()
	first := c.s.Ends()
	rng := rand.New(rand.NewPCG(1, 2))
	var crashed []*script
	c.mem.SetHook(func(op disk.Op) error {
		if isVolume(op.Name) && op.Kind == disk.OpSync {
			for range 4 {
				d := c.after(disk.KeepAll)
				d.mem = d.mem.Crash(rng, disk.Random)
				crashed = append(crashed, d)
			}
		}
		return nil
	})
	c.put("torn", noise(4, 20000))
	c.put("large and torn", noise(5, ais.InlineMax+7001))
	c.mem.SetHook(nil)
	if len(crashed) == 0 {
		t.Fatal("the moment of the crash never came")
	}
	for i, d := range crashed {
		tick := first
		for round, rebuild := range []bool{i%2 == 0, false, true, false} {
			d.begin(rebuild)
			if d.s.FallsShort(tick) || d.s.LossesAfter(0, &ais.SlotSet{}) != 0 {
				t.Errorf("crash %d, opening %d: got an alarm, want none", i, round)
			}
			tick = d.s.Ends()
			d.must(d.stop(false))
		}
	}
}

// A list replaces the notice of a removal, and need not name any newer volume.
func TestVacuumOfTheNewestVolumeAfterATickRaisesNoAlarm(t *testing.T) {
	for _, rebuild := range []bool{false, true} {
		c := newScript(t)
		c.put("k", noise(1, 500))
		c.put("large", noise(2, ais.InlineMax+5001))
		c.keep()
		files := c.s.fileList()
		newest := files[len(files)-1]
		tick := c.s.Ends()
		if tick.Unsealed[newest.id].Bytes <= headerEnd {
			t.Fatalf("the tick has %+v of the newest volume, want some records", tick.Unsealed[newest.id])
		}
		c.delete("large")
		c.must(c.s.reap(c.ctx))
		c.s.retireFile(newest)
		c.keep()
		c.vacuum(newest)
		c.keep()

		d := c.after(disk.KeepAll)
		d.begin(rebuild)
		if d.s.FallsShort(tick) {
			t.Errorf("rebuild %v: got an alarm, want none", rebuild)
		}
	}
}

// The notice is older than such ends, and so may be the list that replaces it.
func TestVolumeHasNoEndOnceTheNoticeOfItsRemovalIsWritten(t *testing.T) {
	c := newScript(t)
	c.put("k", noise(1, 500))
	id := c.placeOf("k").Volume
	c.again(true, false) // closes the volume without a footer
	f := c.s.file(id)
	if got := c.s.Ends().Unsealed[id]; got.Bytes <= headerEnd {
		t.Fatalf("the closed volume has the end %+v, want some records", got)
	}
	var ends []End
	c.mem.SetHook(func(op disk.Op) error {
		if isVolume(op.Name) && op.Kind == disk.OpSync && f.leaving.Load() {
			ends = append(ends, c.s.Ends().Unsealed[id])
		}
		return nil
	})
	c.vacuum(f)
	c.mem.SetHook(nil)
	if len(ends) == 0 || ends[0] != (End{}) {
		t.Errorf("got the ends %+v during the removal, want an empty one first", ends)
	}
}
