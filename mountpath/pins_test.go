package mountpath

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
)

func orderIn(l *Layout, slot ais.Slot) (order []ais.MountpathID) {
	for _, at := range l.Order(slot) {
		order = append(order, l.Members[at])
	}
	return order
}

// randomPins pins about half of some slots to up to three members of the aim.
func randomPins(rng *rand.Rand, a *Arrangement, slots []ais.Slot) Pinning {
	changes := Pinning{}
	for _, slot := range slots {
		if rng.IntN(2) == 0 {
			first := slices.Clone(a.Aim.Members)
			rng.Shuffle(len(first), func(i, j int) { first[i], first[j] = first[j], first[i] })
			changes[slot] = first[:min(len(first), rng.IntN(4))]
		}
	}
	return changes
}

// Only Moved changes the order of a slot. A loss takes one mountpath out of it.
func TestPinsChangeOnlyTheAim(t *testing.T) {
	ctx, slots := t.Context(), []ais.Slot{0, 1, 2, 63, 64, 4711 % ais.Slots, 30000 % ais.Slots, ais.Slots - 1}
	rng, m := rand.New(rand.NewPCG(1, 2)), newDisk(t)
	o := options(m, "/d1", "/d2", "/d3", "/d4")
	s := mustOpen(t, o)
	for step := range 200 {
		a, want := s.Arrangement(), map[ais.Slot][]ais.MountpathID{}
		for _, slot := range slots {
			want[slot] = orderIn(a.LayoutOf(slot), slot)
		}
		switch p := a.Paths[rng.IntN(len(a.Paths))]; rng.IntN(9) {
		case 0, 1, 2:
			changes := randomPins(rng, a, slots)
			must(t, s.Pin(ctx, a, changes))
			for slot, first := range changes {
				if got := orderIn(s.Arrangement().Aim, slot); !slices.Equal(got[:len(first)], first) {
					t.Fatalf("step %d: slot %d is pinned to %v, and its aim is %v", step, slot, first, got)
				}
			}
			if s.Arrangement().Aim != a.Aim {
				wantKind(t, s.Moved(ctx, a, allSlots()), ais.Precondition)
				wantKind(t, s.Pin(ctx, a, changes), ais.Precondition)
			}
		case 3, 4:
			moved := allSlots()
			for _, slot := range slots {
				if rng.IntN(2) == 0 {
					moved.Remove(slot)
				} else {
					want[slot] = orderIn(a.Aim, slot)
				}
			}
			if must(t, s.Moved(ctx, a, moved)); s.Arrangement().Aim != a.Aim {
				t.Fatalf("step %d: a move has changed the aim", step)
			}
		case 5:
			if p.State() == Enabled && len(a.Aim.Members) > 2 {
				_, err := s.Lose(ctx, map[ais.MountpathID]*ais.SlotSet{p.ID: nil}, 1, true)
				must(t, err)
				for slot, order := range want {
					if want[slot] = without(order, p.ID); len(want[slot]) == 0 {
						want[slot] = orderIn(s.Arrangement().Aim, slot)
					}
				}
			}
		case 6:
			_, err := s.Enable(ctx, p.ID, "")
			must(t, err)
		case 7:
			if p.State() == Enabled && len(a.Aim.Members) > 2 {
				must(t, s.Retire(ctx, p.ID, false))
			}
		case 8:
			must(t, s.Close())
			s = mustOpen(t, o)
		}
		for slot, order := range want {
			if got := orderIn(s.Arrangement().LayoutOf(slot), slot); !slices.Equal(got, order) {
				t.Fatalf("step %d: slot %d has the order %v, want %v", step, slot, got, order)
			}
		}
	}
}

func TestPinsOutlastTheLossOfTheirMountpath(t *testing.T) {
	ctx, s := t.Context(), mustOpen(t, options(newDisk(t), "/d1", "/d2", "/d3"))
	last := orderIn(s.Arrangement().Aim, 7)[2]
	must(t, s.Pin(ctx, s.Arrangement(), Pinning{7: {last}}))
	if got := s.Arrangement().Astray(); got.Count() != 1 || !got.Has(7) {
		t.Fatalf("%d slots are to move, want only the pinned one", got.Count())
	}
	must(t, s.Moved(ctx, s.Arrangement(), allSlots()))
	lose := func() {
		_, err := s.Lose(ctx, map[ais.MountpathID]*ais.SlotSet{last: someSlots()}, 1, true)
		must(t, err)
	}
	lose()
	_, err := s.Enable(ctx, last, "")
	if must(t, err); s.Arrangement().Aim.Position(7, last) != 0 {
		t.Errorf("after its return the aim is %v, want %s first", orderIn(s.Arrangement().Aim, 7), last)
	}
	lose()
	if must(t, s.Forget(ctx, last)); s.id.needs() == 5 {
		t.Errorf("a forgotten mountpath has left pins: %+v", s.id)
	}
}

// sizes shows /aN/... as a filesystem of N times 100 MiB.
type sizes struct{ disk.FS }

func (sizes) Usage(dir string) (disk.Usage, error) {
	size := int64(dir[2]-'0') * 100 << 20
	return disk.Usage{Total: size, Free: size, DeviceID: uint64(dir[1])}, nil
}

func tenth(sizeBytes int64) int64 { return sizeBytes / 10 }

func TestASharedFilesystemCountsOnce(t *testing.T) {
	m := newDisk(t)
	o := options(sizes{m}, "/a1/x", "/a1/y", "/b3")
	s := mustOpen(t, o)
	if got, want := s.Size(t.Context(), tenth), (Size{Weight: 2, Usable: 360 << 20, Shared: true}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	s.Paths()[2].Disable(ais.Errorf(ais.Unavailable, "failed"))
	if got := s.Size(t.Context(), tenth); got.Usable != 360<<20 || got.Estimated {
		t.Errorf("after a failure: got %+v, want the same size", got)
	}
	must(t, s.Close())
	move(t, m, "/b3", "/gone")
	if got := mustOpen(t, o).Size(t.Context(), tenth); got.Weight != 2 || !got.Estimated {
		t.Errorf("with a mountpath missing: got %+v, want an estimate of the same weight", got)
	}
}

func TestEvener(t *testing.T) {
	ctx, s := t.Context(), mustOpen(t, options(sizes{newDisk(t)}, "/a1", "/b2", "/c3"))
	e := &Evener{Set: s, Self: 1, Reserve: tenth}
	m, err := cmap.New(1).Join(cmap.Node{ID: 1, Roles: ais.RoleTarget, Weight: 1, Seat: 1})
	must(t, err)
	unsettled, err := m.Touch()
	must(t, err)
	const counts = 1<<1 | 1<<2
	if pins := e.Plan(ctx, s.Arrangement(), unsettled, counts); pins != nil {
		t.Fatalf("%d slots that are in place move before the map has settled", len(pins))
	}
	must(t, s.Pin(ctx, s.Arrangement(), e.Plan(ctx, s.Arrangement(), m, 0))) // there is no bucket yet
	must(t, s.Moved(ctx, s.Arrangement(), allSlots()))
	for copies := 1; copies <= 2; copies++ {
		for i, p := range s.Paths() {
			load, share := 0, copies*ais.Slots*(i+1)/6
			for slot := range ais.Slots {
				if s.Arrangement().Aim.Position(ais.Slot(slot), p.ID) < copies {
					load++
				}
			}
			if 100*load > 104*share {
				t.Errorf("%d copies: %s has %d slots, want about %d", copies, p.Dir, load, share)
			}
		}
	}
	if pins := e.Plan(ctx, s.Arrangement(), m, counts); pins != nil {
		t.Errorf("%d slots move again", len(pins))
	}
	_, err = s.Lose(ctx, map[ais.MountpathID]*ais.SlotSet{s.Paths()[2].ID: someSlots()}, 1, true)
	must(t, err)
	uneven := Pinning{}
	for slot := range allSlots().All() {
		uneven[slot] = []ais.MountpathID{s.Paths()[0].ID}
	}
	if must(t, s.Pin(ctx, s.Arrangement(), uneven)); e.Plan(ctx, s.Arrangement(), m, counts) != nil {
		t.Error("slots move while a lost mountpath is awaited")
	}
	account := s.Paths()[0].Space
	account.SetReserve(func(total int64) int64 { return total })
	if must(t, account.Refresh()); e.Plan(ctx, s.Arrangement(), m, counts) == nil {
		t.Error("a full mountpath keeps too many slots while a lost one is awaited")
	}
}

func TestNestedMountpaths(t *testing.T) {
	root := t.TempDir()
	at := func(name string) string { return filepath.Join(root, name) }
	o := options(disk.OS(), at("disks/a"))
	o.Record = at("target.json")
	s := mustOpen(t, o)
	other := o
	other.Paths, other.Record = []string{at("other")}, at("other.json")
	mustOpen(t, other)
	must(t, os.Symlink(at("disks/a"), at("link")))
	for dir, word := range map[string]string{"disks/a/sub": "nested", "disks": "nested", "link/sub": "nested",
		"disks/a/.ais/volumes/x": "deleted", "disks/a/.ais": "deleted", "link/.ais/x": "deleted", "other/.ais/x": "deleted"} {
		_, err := s.AttachTo(t.Context(), at(dir), Main)
		if !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), word) {
			t.Errorf("attach %s: got %v, want kind Invalid and %q", dir, err, word)
		}
	}
	_, err := s.AttachTo(t.Context(), at("disks/ab"), Main)
	must(t, err)
	wantRefused(t, options(newDisk(t), "/a/.ais/b", "/a"), ais.Invalid, "deleted")
}

func TestNestedMembersStillStart(t *testing.T) {
	m := newDisk(t)
	must(t, mustOpen(t, options(m, "/a", "/b", "/a/c")).Close())
	move(t, m, "/b", "/a/.ais/b")
	wantServing(t, mustOpen(t, options(m, "/a", "/a/.ais/b", "/a/c")), map[string]bool{"/a": true, "/a/.ais/b": true, "/a/c": true})
}

func TestOnlyANewSetIsPinnedWithoutAMove(t *testing.T) {
	m, err := cmap.New(1).Join(cmap.Node{ID: 1, Roles: ais.RoleTarget, Weight: 1, Seat: 1})
	must(t, err)
	for _, restarted := range []bool{false, true} {
		o := options(sizes{newDisk(t)}, "/a1", "/b3")
		s := mustOpen(t, o)
		if restarted {
			must(t, s.Close())
			s = mustOpen(t, o)
		}
		before := homes(s)
		must(t, (&Evener{Set: s, Self: 1, Reserve: tenth}).Begin(t.Context(), m))
		if same, astray := slices.Equal(homes(s), before), s.Arrangement().Astray().Count(); same != restarted || astray > 0 {
			t.Errorf("restarted: %t; the slots lie as before: %t, and %d are to move", restarted, same, astray)
		}
	}
}

func TestHeavySlotStaysOnItsFullDisk(t *testing.T) {
	ctx, s := t.Context(), mustOpen(t, options(sizes{newDisk(t)}, "/a1", "/b2", "/c3"))
	m, err := cmap.New(1).Join(cmap.Node{ID: 1, Roles: ais.RoleTarget, Weight: 1, Seat: 1})
	must(t, err)
	full := s.Paths()[0]
	heavy := ais.Slot(slices.Index(homes(s), full.ID))
	s.SetShares(Shares{Percent: map[string]int{full.Filesystem(): 0}, Heavy: []ais.Slot{heavy}})
	e := &Evener{Set: s, Self: 1, Reserve: tenth}
	must(t, s.Pin(ctx, s.Arrangement(), e.Plan(ctx, s.Arrangement(), m, 1<<1)))
	for slot := range allSlots().All() {
		if stays := s.Arrangement().Aim.Position(slot, full.ID) == 0; stays != (slot == heavy) {
			t.Fatalf("slot %d stays: %v; only %d should", slot, stays, heavy)
		}
	}
}
