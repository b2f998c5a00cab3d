package mountpath

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// crashes does something on a disk, and gives what power losses at every change of the disk would have left.
func crashes(m *disk.Mem, do func()) (left []*disk.Mem) {
	var mu sync.Mutex // changes come from several goroutines
	rng := rand.New(rand.NewPCG(1, 2))
	m.SetHook(func(op disk.Op) error {
		mu.Lock()
		defer mu.Unlock()
		if op.Kind.Changes() {
			mode := []disk.CrashMode{disk.LoseAll, disk.KeepAll, disk.Random}[len(left)%3]
			left = append(left, m.Clone().Crash(rng, mode))
		}
		return nil
	})
	defer m.SetHook(nil)
	do()
	return left
}

// draws are options with ids of their own.
func draws(first uint64, o Options) Options {
	o.NewID = func() (uint64, error) { first++; return first, nil }
	return o
}

// Power may fail at every change of the first start, and of one that enlarges the set. Whatever is left, the next start makes
// the same set whole, the epoch only grows, and ids that were served with stay.
func TestCrashOfAStart(t *testing.T) {
	for _, enlarge := range []bool{false, true} {
		m := newDisk(t)
		var target ais.TargetID
		var epoch ais.Epoch
		var first ais.MountpathID
		if enlarge {
			s := mustOpen(t, options(m, "/d1"))
			target, epoch, first = s.Target(), s.Epoch(), s.Paths()[0].ID
		}
		left := crashes(m, func() { mustOpen(t, draws(0xe0, options(m, "/d1", "/d2", "/d3"))) })
		if len(left) < 30 {
			t.Fatalf("a start took only %d changes: the crash points were not reached", len(left))
		}
		for step, after := range left {
			s, err := Open(t.Context(), draws(0xf0, options(after, "/d1", "/d2", "/d3")))
			if err != nil {
				t.Fatalf("crash at change %d: the next start fails: %v", step, err)
			}
			wantServing(t, s, map[string]bool{"/d1": true, "/d2": true, "/d3": true})
			if enlarge && (s.Target() != target || s.Paths()[0].ID != first || s.Epoch() <= epoch) {
				t.Errorf("crash at change %d: target %s, first mountpath %s, epoch %d; want %s, %s, more than %d", step, s.Target(), s.Paths()[0].ID, s.Epoch(), target, first, epoch)
			}
		}
	}
}

// describe says all of an arrangement that a crash must not mix.
func describe(s *Set) string {
	a := s.Arrangement()
	text := ""
	for _, p := range a.Paths {
		text += fmt.Sprintf("%s at %s is %s\n", p.ID, p.Dir, p.State())
	}
	for _, m := range a.Missed {
		text += fmt.Sprintf("%d slots of %s are missed since %d\n", m.Slots.Count(), m.Mountpath, m.Since)
	}
	where := uint64(0)
	for slot, id := range homes(s) {
		where = where*0x100000001b3 ^ uint64(id)
		if a.LayoutOf(ais.Slot(slot)) == a.Aim {
			where++
		}
	}
	return text + fmt.Sprintf("slots lie as %x says", where)
}

// someSlots are about half of all.
func someSlots() *ais.SlotSet {
	s := &ais.SlotSet{}
	for i := range s {
		s[i] = 0x00ffff0000ffffff
	}
	return s
}

func allSlots() *ais.SlotSet {
	s := &ais.SlotSet{}
	for i := range s {
		s[i] = ^uint64(0)
	}
	return s
}

// Power may fail at every change of the disks in a change of the set. The next start finds all of it or nothing.
func TestCrashOfAChange(t *testing.T) {
	ctx := t.Context()
	second := func(s *Set) ais.MountpathID { return s.Paths()[1].ID }
	attach := func(s *Set) error { _, err := s.AttachTo(ctx, "/d4", Main); return err }
	retire := func(s *Set) error { return s.Retire(ctx, second(s), true) }
	disable := func(s *Set) error { return s.Retire(ctx, second(s), false) }
	move := func(s *Set) error { return s.Moved(ctx, s.Arrangement(), allSlots()) }
	retired := func(s *Set) error { return s.Retired(ctx, second(s)) }
	lose := func(s *Set) error {
		_, err := s.Lose(ctx, map[ais.MountpathID]*ais.SlotSet{second(s): someSlots()}, 7, true)
		return err
	}
	enable := func(s *Set) error { _, err := s.Enable(ctx, second(s), ""); return err }
	pin := func(s *Set) error {
		return s.Pin(ctx, s.Arrangement(), Pinning{1: {second(s)}, 2: {second(s)}, 3: {second(s)}, 30: {second(s)}})
	}
	for name, steps := range map[string][]func(*Set) error{ // the last is the one in which power fails
		"attach":             {attach},
		"pin":                {pin},
		"move pinned":        {pin, move},
		"attach beside pins": {pin, attach},
		"lose pinned":        {pin, move, lose},
		"retire":             {retire},
		"retire, then keep":  {retire, enable},
		"move":               {attach, func(s *Set) error { return s.Moved(ctx, s.Arrangement(), someSlots()) }},
		"detached":           {retire, move, retired},
		"disabled":           {disable, move, retired},
		"enable":             {disable, move, retired, enable},
		"lose":               {attach, lose},
		"lose, and back":     {lose, enable},
		"settled":            {lose, enable, func(s *Set) error { return s.Settled(ctx) }},
		"forget":             {lose, func(s *Set) error { return s.Forget(ctx, second(s)) }},
	} {
		t.Run(name, func(t *testing.T) {
			m := newDisk(t)
			s := mustOpen(t, options(m, "/d1", "/d2", "/d3"))
			for i, step := range steps {
				if i == len(steps)-1 {
					before, epoch := describe(s), s.Epoch()
					left := crashes(m, func() {
						if err := step(s); err != nil {
							t.Fatal(err)
						}
					})
					check(t, left, epoch, before, describe(s))
				} else if err := step(s); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// check starts from each disk, and wants all of a change or nothing.
func check(t *testing.T, left []*disk.Mem, epoch ais.Epoch, before, after string) {
	t.Helper()
	if len(left) < 10 || before == after {
		t.Fatalf("the change took %d changes of the disks, from\n%s\nto\n%s", len(left), before, after)
	}
	for step, m := range left {
		next := mustOpen(t, options(m, "/d1", "/d2", "/d3"))
		if got := describe(next); got != before && got != after || next.Epoch() <= epoch {
			t.Fatalf("crash at change %d: epoch %d and\n%s\nwant more than %d and\n%s\nor\n%s", step, next.Epoch(), got, epoch, before, after)
		}
	}
}
