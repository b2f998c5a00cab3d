package mountpath

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// refuses has every change in a directory fail.
func refuses(dir string) disk.Hook {
	return func(op disk.Op) error {
		if op.Kind.Changes() && strings.HasPrefix(op.Name, dir+"/") {
			return syscall.EIO
		}
		return nil
	}
}

func wantKind(t *testing.T, err error, kind ais.Kind, words ...string) {
	t.Helper()
	if !ais.IsKind(err, kind) {
		t.Errorf("got %v, want an error of kind %s", err, kind)
		return
	}
	for _, word := range words {
		if !strings.Contains(err.Error(), word) {
			t.Errorf("got %q, want it to say %q", err, word)
		}
	}
}

func TestAttachThenDetach(t *testing.T) {
	m := newDisk(t)
	o := options(m, "/d1", "/d2")
	o.Lock = m.Lock
	s := mustOpen(t, o)
	before := homes(s)
	p, err := s.AttachTo(t.Context(), "/d3/", Main)
	must(t, err)
	a := s.Arrangement()
	if p.Dir != "/d3" || !slices.Equal(homes(s), before) || len(a.Aim.Members) != 3 || len(a.Earlier) != 1 {
		t.Fatalf("attached %s: want /d3, and slots where they were until they move", p.Dir)
	}
	_, err = s.AttachTo(t.Context(), "/d3", Main)
	wantKind(t, err, ais.Exists, "/d3", "enabled")
	must(t, s.Moved(t.Context(), a, allSlots()))
	after := homes(s)
	if slices.Equal(after, before) || !slices.Contains(after, p.ID) {
		t.Error("slots have moved, and none lies on the new mountpath")
	}
	wantKind(t, s.Retired(t.Context(), p.ID), ais.Precondition, "still holds slots")
	must(t, s.Retire(t.Context(), p.ID, true))
	wantKind(t, s.Retired(t.Context(), p.ID), ais.Precondition, "still holds slots")
	wantKind(t, s.Moved(t.Context(), a, allSlots()), ais.Precondition, "assignment of slots to mountpaths has changed") // copied for another aim
	if !slices.Equal(homes(s), after) {
		t.Error("slots do not lie where they were, and none has moved")
	}
	must(t, s.Moved(t.Context(), s.Arrangement(), allSlots()))
	putVolume(t, m, "/d3")
	must(t, s.Retired(t.Context(), p.ID))
	if names, err := m.List("/d3"); err != nil || len(names) != 0 || !slices.Equal(homes(s), before) || p.Err() == nil {
		t.Errorf("detached: %v is left (%v), serving: %v; want nothing, and slots where they were", names, err, p.Err())
	}
	must(t, s.Close())
	_, err = s.AttachTo(t.Context(), "/d3", Main)
	wantKind(t, err, ais.Unavailable, "closed")

	// A start that names it does not take it in again; a command does.
	o.Paths = []string{"/d1", "/d2", "/d3"}
	s = mustOpen(t, o)
	wantServing(t, s, map[string]bool{"/d1": true, "/d2": true})
	_, err = s.AttachTo(t.Context(), "/d3", Main)
	must(t, err)
	must(t, s.Close())
	wantServing(t, mustOpen(t, o), map[string]bool{"/d1": true, "/d2": true, "/d3": true})
}

func TestAttachRefuses(t *testing.T) {
	m := newDisk(t)
	s := mustOpen(t, options(m, "/d1"))
	_, err := s.AttachTo(t.Context(), "d2", Main)
	wantKind(t, err, ais.Invalid, "absolute")
	putVolume(t, m, "/d2")
	_, err = s.AttachTo(t.Context(), "/d2", Main)
	wantKind(t, err, ais.Corrupt, "volumes but no identity")
	other := options(m, "/e1")
	other.Record, other.NewID = "/node/other.json", func() (uint64, error) { return 0xbb, nil }
	mustOpen(t, other)
	_, err = s.AttachTo(t.Context(), "/e1", Main)
	wantKind(t, err, ais.Invalid, "belongs to target 00000000000000bb")
	s.opt.AllowSharedFilesystem = false
	_, err = s.AttachTo(t.Context(), "/d3", Main)
	wantKind(t, err, ais.Invalid, "same filesystem")
	s.opt.AllowSharedFilesystem = true
	if got := len(s.Paths()); got != 1 {
		t.Errorf("%d mountpaths, want 1", got)
	}

	// It does not take its identity: nothing has changed, and a start that comes then knows nothing of it.
	m.SetHook(refuses("/d3/.ais"))
	_, err = s.AttachTo(t.Context(), "/d3", Main)
	m.SetHook(nil)
	if !errors.Is(err, syscall.EIO) || len(s.Paths()) != 1 {
		t.Errorf("attach a disk that does not work: got %v and %d mountpaths, want EIO and 1", err, len(s.Paths()))
	}
	wantServing(t, mustOpen(t, options(m, "/d1")), map[string]bool{"/d1": true})
}

func TestLoseThenEnable(t *testing.T) {
	m := newDisk(t)
	o := options(m, "/d1", "/d2", "/d3")
	o.Lock = m.Lock
	s := mustOpen(t, o)
	two := s.Paths()[1]
	before := homes(s)
	epoch, err := s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{two.ID: someSlots()}, 7, true)
	must(t, err)
	if epoch != 2 || s.Epoch() != 2 || two.Err() == nil || two.State() != Lost {
		t.Errorf("epoch %d, the mountpath is %s (%v): want 2, and lost", epoch, two.State(), two.Err())
	}
	for slot, id := range homes(s) {
		if id == two.ID || before[slot] != two.ID && before[slot] != id {
			t.Fatalf("slot %d lay on %s and lies on %s: want only those of %s elsewhere", slot, before[slot], id, two.ID)
		}
	}
	wantKind(t, s.Retire(t.Context(), two.ID, true), ais.Precondition, "lost")
	_, err = s.Enable(t.Context(), two.ID, "/d9")
	wantKind(t, err, ais.Unavailable, "not at /d9")

	// Its lock is free: the disk can be unmounted, and is back at another place, with what it knew.
	move(t, m, "/d2", "/d9")
	back, err := s.Enable(t.Context(), two.ID, "/d9")
	must(t, err)
	a := s.Arrangement()
	if back == two || back.Dir != "/d9" || back.Err() != nil || a.Path(two.ID) != back || slices.Contains(homes(s), two.ID) {
		t.Errorf("enabled: %s (%v), want /d9, serving, and no slot there before it has moved", back.Dir, back.Err())
	}
	if len(a.Missed) != 1 || a.Missed[0].Since != 7 || *a.Missed[0].Slots != *someSlots() {
		t.Errorf("missed: %d, want what it held until it is brought together", len(a.Missed))
	}
	must(t, s.Moved(t.Context(), a, allSlots()))
	if !slices.Equal(homes(s), before) {
		t.Error("all is back, and slots lie elsewhere than at first")
	}
	must(t, s.Retire(t.Context(), two.ID, false))
	must(t, s.Moved(t.Context(), s.Arrangement(), allSlots()))
	wantKind(t, s.Retired(t.Context(), two.ID), ais.Precondition) // what it held may lie nowhere else
	must(t, s.Settled(t.Context()))
	must(t, s.Retired(t.Context(), two.ID))
	wantKind(t, s.Forget(t.Context(), s.Paths()[0].ID), ais.Precondition, "detach")
	must(t, s.Forget(t.Context(), two.ID))
	if left, err := m.List("/d9"); err != nil || len(left) != 0 {
		t.Errorf("a disabled mountpath that was detached has left %v (%v), want nothing", left, err)
	}
	wantKind(t, s.Forget(t.Context(), two.ID), ais.NotFound)
	must(t, s.Close())
	o.Paths = append(o.Paths, "/d9")
	wantServing(t, mustOpen(t, o), map[string]bool{"/d1": true, "/d3": true, "/d2": true}) // /d2 is a new disk
}

func TestAStartSaysWhyALostMountpathIsMissing(t *testing.T) {
	m := newDisk(t)
	s := mustOpen(t, options(m, "/d1", "/d2"))
	_, err := s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{s.Paths()[1].ID: someSlots()}, 7, true)
	must(t, err)
	move(t, m, "/d2", "/aside")
	s = mustOpen(t, options(m, "/d1", "/d2"))
	wantKind(t, s.Paths()[1].Err(), ais.Unavailable, "is its disk mounted?")
}

// All to whom slots were dealt are gone, and one that was lost is there: the target starts, or nobody could tell it to.
func TestStartWithALostMountpathAlone(t *testing.T) {
	m := newDisk(t)
	s := mustOpen(t, options(m, "/d1", "/d2"))
	one, two := s.Paths()[0].ID, s.Paths()[1].ID
	_, err := s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{two: someSlots()}, 7, true)
	must(t, err)
	move(t, m, "/d1", "/aside")
	s = mustOpen(t, options(m, "/d1", "/d2"))
	wantServing(t, s, map[string]bool{"/d1": false, "/d2": true})
	if all := homes(s); slices.Contains(all, two) || len(s.Arrangement().Missed) != 1 {
		t.Error("what a lost mountpath holds counts because it is alone")
	}
	_, err = s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{one: allSlots()}, 8, true)
	must(t, err)
	if all := homes(s); slices.Contains(all, one) || len(s.Arrangement().Missed) != 2 {
		t.Error("want all slots on the one that is left, and both missed")
	}
}

// A member that fails or hangs is out of service, and a change goes on without it. What hangs may end late: until then
// nothing else is written there.
func TestAMemberFailsInAChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newDisk(t)
		s := mustOpen(t, options(m, "/d1", "/d2", "/d3"))
		two, three := s.Paths()[1], s.Paths()[2]
		m.SetHook(refuses("/d2"))
		must(t, s.Retire(t.Context(), three.ID, false))
		if !errors.Is(two.Err(), syscall.EIO) || three.State() != Disabling || three.Err() != nil {
			t.Errorf("got %v and %s (%v), want EIO of /d2, and /d3 on its way out", two.Err(), three.State(), three.Err())
		}
		release := make(chan struct{})
		m.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpRename && strings.HasPrefix(op.Name, "/d3/") {
				<-release
			}
			return nil
		})
		ctx, cancel := context.WithCancel(t.Context())
		cancel() // a change that has begun is finished
		began := time.Now()
		_, err := s.Lose(ctx, map[ais.MountpathID]*ais.SlotSet{two.ID: nil}, 1, false)
		must(t, err)
		if time.Since(began) != 10*time.Second || three.Err() == nil {
			t.Errorf("after %v: %v, want 10s, and /d3 out of service", time.Since(began), three.Err())
		}
		_, err = s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{three.ID: nil}, 1, false)
		must(t, err)
		if time.Since(began) != 10*time.Second {
			t.Errorf("waited for the dead disk again")
		}
		_, err = s.Enable(t.Context(), three.ID, "")
		wantKind(t, err, ais.Unavailable, "does not respond")
		close(release)
		synctest.Wait()
		_, err = s.Enable(t.Context(), three.ID, "")
		must(t, err)
		_, err = s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{three.ID: nil, s.Paths()[0].ID: nil}, 1, false)
		wantKind(t, err, ais.Unavailable, "no mountpath")

		// target.json alone does not keep a change from counting; nor is one made that nothing takes.
		m.SetHook(refuses("/node"))
		must(t, s.Retire(t.Context(), three.ID, false))
		m.SetHook(nil)
		again := mustOpen(t, options(m, "/d1"))
		if got := again.Arrangement().Path(three.ID).State(); got != Disabling {
			t.Errorf("with an old record /d3 is %s, want disabling", got)
		}
		m.SetHook(refuses(""))
		for range 2 {
			_, err = again.Enable(t.Context(), three.ID, "")
			wantKind(t, err, ais.Unavailable, "restart the target")
		}
		if again.Paths()[0].Err() == nil {
			t.Error("a mountpath serves that takes nothing")
		}
	})
}

// Slots of the same aim that came again were copied for the first: they may be old.
func TestMovedForAnAimThatCameAgain(t *testing.T) {
	s := mustOpen(t, options(newDisk(t), "/d1", "/d2", "/d3"))
	three := s.Paths()[2].ID
	must(t, s.Retire(t.Context(), three, false))
	first := s.Arrangement()
	_, err := s.Enable(t.Context(), three, "")
	must(t, err)
	must(t, s.Retire(t.Context(), three, false))
	wantKind(t, s.Moved(t.Context(), first, allSlots()), ais.Precondition)
	must(t, s.Moved(t.Context(), s.Arrangement(), allSlots()))
}

// Too many layouts of before keep a further change from being made, but never a loss, or slots from moving.
func TestLayoutsOfBeforeAreBounded(t *testing.T) {
	s := mustOpen(t, options(newDisk(t), "/d0"))
	first := s.Paths()[0].ID
	var err error
	for i := 1; err == nil; i++ {
		if _, err = s.AttachTo(t.Context(), fmt.Sprintf("/d%d", i), Main); err == nil {
			part := &ais.SlotSet{}
			part.Add(ais.Slot(i))
			must(t, s.Moved(t.Context(), s.Arrangement(), part))
		}
		if i > 50 {
			t.Fatal("layouts of before have no bound")
		}
	}
	wantKind(t, err, ais.Unavailable, "resilver")
	if n := len(s.Arrangement().Earlier); n != layoutsMax {
		t.Errorf("%d layouts of before, want %d", n, layoutsMax)
	}
	_, err = s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{first: allSlots()}, 1, true)
	must(t, err)
	must(t, s.Moved(t.Context(), s.Arrangement(), allSlots()))
}
