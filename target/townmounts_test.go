package target

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
)

func boolInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// disk does something evil to a mountpath of a target.
func (x *nemesis) disk(later *sync.WaitGroup) {
	c := x.pick(func(c *citizen) bool { return !c.dead })
	if c == nil {
		return
	}
	x.w.mu.Lock()
	target := c.target
	x.w.mu.Unlock()
	var serving []*mount
	for _, m := range target.disks.Disks() {
		if m.Path.Err() == nil && m.Path.State() == mountpath.Enabled {
			serving = append(serving, m)
		}
	}
	if len(serving) < 2 {
		return
	}
	m := serving[x.rng.IntN(len(serving))]
	d := x.some(50*time.Millisecond, 4*townLife)
	switch k := x.rng.IntN(10); {
	case k < 5:
		x.w.note("node %d: mountpath %s fails", c.id, m.Path.Dir)
		target.Fail(m.Path.ID, errors.New("a fault of the town"))
		later.Go(func() { x.w.sleep(d); x.w.enable(c, m.Path.ID) })
	case k < 8:
		err := target.Retire(x.w.ctx, m.Path.ID, false, k == 7)
		x.w.note("node %d: mountpath %s is disabled, by force %v: %v", c.id, m.Path.Dir, k == 7, err)
		later.Go(func() { x.w.sleep(d); x.w.enable(c, m.Path.ID) })
	default:
		err := target.Retire(x.w.ctx, m.Path.ID, true, false)
		x.w.note("node %d: mountpath %s is detached: %v", c.id, m.Path.Dir, err)
		later.Go(func() { x.w.sleep(d); x.w.attach(c, m.Path.Dir) })
	}
}

// living target of a citizen; nil while it is dead.
func (c *citizen) now() *Target {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	if c.dead || c.paused {
		return nil
	}
	return c.target
}

func (w *town) enable(c *citizen, id ais.MountpathID) {
	if t := c.now(); t != nil {
		err := t.Enable(w.ctx, id, "")
		w.note("node %d: mountpath %s is enabled: %v", c.id, id, err)
	}
}

func (w *town) attach(c *citizen, dir string) {
	if t := c.now(); t != nil {
		_, err := t.Attach(w.ctx, dir)
		w.note("node %d: mountpath %s is attached: %v", c.id, dir, err)
	}
}

// mendDisks has all mountpaths of living targets serve again, and waits until slots lie where they are to lie.
func (w *town) mendDisks() {
	if !w.disks {
		return
	}
	w.await("all mountpaths serve, and nothing is astray", 3*time.Minute, func() bool {
		for _, c := range w.living() {
			t := c.now()
			if t == nil {
				return false
			}
			for _, m := range t.disks.Disks() {
				if s := m.Path.State(); s != mountpath.Enabled || m.Path.Err() != nil {
					if err := t.Enable(context.Background(), m.Path.ID, ""); err != nil {
						w.note("node %d: %s, %s, cannot be enabled: %v", c.id, m.Path.Dir, s, err)
					}
					return false
				}
			}
		}
		return true
	})
	w.await("slots lie where they are to lie", 5*time.Minute, func() bool {
		for _, c := range w.living() {
			if t := c.now(); t == nil || t.Astray() || t.disks.Unborn(t.Map()) {
				return false
			}
		}
		return true
	})
	w.sleep(fillLater) // the resilver then drops the copies that it has abandoned
}

// TestTownOfDisks is TestTown with targets of three mountpaths each, which fail, come back, are disabled, detached and
// attached.
func TestTownOfDisks(t *testing.T) {
	from, to := seeds(t, 3)
	for seed := from; seed <= to; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { runTown(t, seed, true) })
	}
}

// TestWitnessRegained: a target is the home for a while, alone; a disk fails, comes back, and with it what the others need. It
// depends on the moment, so there are several runs.
func TestWitnessRegained(t *testing.T) {
	for i := range 4 {
		t.Run(fmt.Sprint(i), func(t *testing.T) { runTown(t, 313, true) })
	}
}

// disksPicture is how the slots lie on the mountpaths, for a failure.
func (t *Target) disksPicture() (text string) {
	for _, slot := range t.scope {
		v, s := t.disks.View(slot, 1), t.slots.at(slot)
		text += fmt.Sprintf("\n  slot %d: in sync %b, outdated %b, awaited %t, ready %t, %+v", slot, v.InSync&0xe, v.Outdated, v.Awaited, s.ready, v.Position.Periods)
		for _, d := range v.Disks {
			text += fmt.Sprintf("\n    %+v", d)
		}
	}
	return text + fmt.Sprintf("\n  %+v", t.Resilver())
}
