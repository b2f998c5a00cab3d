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
	for _, m := range target.mounts() {
		if m.path.Err() == nil && m.path.State() == mountpath.Enabled {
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
		x.w.note("node %d: mountpath %s fails", c.id, m.path.Dir)
		target.Fail(m.path.ID, errors.New("a fault of the town"))
		later.Go(func() { x.w.sleep(d); x.w.enable(c, m.path.ID) })
	case k < 8:
		err := target.Retire(x.w.ctx, m.path.ID, false, k == 7)
		x.w.note("node %d: mountpath %s is disabled, by force %v: %v", c.id, m.path.Dir, k == 7, err)
		later.Go(func() { x.w.sleep(d); x.w.enable(c, m.path.ID) })
	default:
		err := target.Retire(x.w.ctx, m.path.ID, true, false)
		x.w.note("node %d: mountpath %s is detached: %v", c.id, m.path.Dir, err)
		later.Go(func() { x.w.sleep(d); x.w.attach(c, m.path.Dir) })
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
			for _, m := range t.mounts() {
				if s := m.path.State(); s != mountpath.Enabled || m.path.Err() != nil {
					if err := t.Enable(context.Background(), m.path.ID, ""); err != nil {
						w.note("node %d: %s, %s, cannot be enabled: %v", c.id, m.path.Dir, s, err)
					}
					return false
				}
			}
		}
		return true
	})
	w.await("slots lie where they are to lie", 5*time.Minute, func() bool {
		for _, c := range w.living() {
			if t := c.now(); t == nil || t.ground.Load().astray().Count() > 0 || t.unborn.Load() {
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
	g := t.ground.Load()
	for _, missed := range g.arrangement.Missed {
		text += fmt.Sprintf("\n  missed on %s since map %d:", missed.Mountpath, missed.Since)
		for _, slot := range t.scope {
			if missed.Slots.Has(slot) {
				text += fmt.Sprintf(" %d", slot)
			}
		}
	}
	astray := g.astray()
	for _, slot := range t.scope {
		if !astray.Has(slot) {
			continue
		}
		s := t.slots.at(slot)
		text += fmt.Sprintf("\n  slot %d is astray: ready %v, writes %d, received %d, anew %d, staged %d, held still %v, busy %v, lies on", slot, s.ready, len(s.writes), len(s.received), s.anew, s.staged, s.shift != nil, s.busy())
		for _, m := range t.heldOn(t.cluster.Load(), slot) {
			text += " " + m.path.Dir
		}
	}
	for _, slot := range t.scope {
		text += fmt.Sprintf("\n  slot %d:", slot)
		for _, m := range g.order(slot) {
			if st := m.store.Load(); st != nil {
				mark, ok := st.Mark(slot)
				text += fmt.Sprintf(" %s marked %v %+v since %d", m.path.Dir, ok, mark, st.Since(slot)&(1<<40-1))
				for class := 1; class <= 3; class++ {
					if d := st.SlotDigest(slot, uint8(class)); d.Count > 0 {
						text += fmt.Sprintf(" holds %d of copies %d", d.Count, class)
					}
				}
				text += ";"
			}
		}
	}
	for _, m := range g.arrangement.Missed {
		text += fmt.Sprintf("\n  missed of %s: %d slots", g.arrangement.Path(m.Mountpath).Dir, m.Slots.Count())
	}
	return text + fmt.Sprintf("\n  %+v", t.Resilver())
}
