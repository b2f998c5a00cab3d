package mountpath

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
)

// lying says for some slots by which mountpaths each lies. It fails if that is not one layout.
func lyingOf(t *testing.T, id *identity, slots []ais.Slot) [][]ais.MountpathID {
	t.Helper()
	all := id.lyings()
	found := make([][]ais.MountpathID, len(slots))
	for i, slot := range slots {
		found[i] = id.enabled()
		n := 0
		for _, l := range all {
			if l.slots.Has(slot) {
				found[i], n = l.members, n+1
			}
		}
		if n > 1 || len(found[i]) == 0 {
			t.Fatalf("slot %d lies by %d layouts of before, among %v", slot, n, found[i])
		}
	}
	return found
}

func without(ids []ais.MountpathID, id ais.MountpathID) []ais.MountpathID {
	return slices.DeleteFunc(slices.Clone(ids), func(x ais.MountpathID) bool { return x == id })
}

// Whatever happens to a set, every slot lies by one layout; it lies as before until it has moved, or one of those is lost; and
// what has moved lies as it is to lie. What is written can be read.
func TestEverySlotLiesByOneLayout(t *testing.T) {
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 3))
		id := identity{Cluster: 1, Target: 1, Epoch: 1}
		for m := range ais.MountpathID(6) {
			id.Mountpaths = append(id.Mountpaths, memberRecord{ID: m + 1, Weight: 1, State: []State{Enabled, Disabled}[rng.IntN(2)]})
		}
		id.Mountpaths[0].State = Enabled
		slots := []ais.Slot{0, 1, 63, 64, 4711 % ais.Slots, ais.Slots - 1}
		for range 40 {
			was := lyingOf(t, &id, slots)
			r := &id.Mountpaths[rng.IntN(len(id.Mountpaths))]
			before := id.enabled()
			switch rng.IntN(4) {
			case 0: // it comes, or stays
				r.State = Enabled
				id.aimed(before)
			case 1: // it is to go
				if r.State != Enabled || len(before) == 1 {
					continue
				}
				r.State = Disabling
				id.aimed(before)
			case 2:
				serving := slices.ContainsFunc(id.Mountpaths, func(o memberRecord) bool { return o.ID != r.ID && o.State.Readable() })
				if !r.State.Readable() || !serving {
					continue
				}
				held := &ais.SlotSet{}
				held.Add(slots[0])
				id.lose(r.ID, held, 1)
				for i, members := range lyingOf(t, &id, slots) {
					// If nobody else had it, it lies as it is to lie.
					if want := without(was[i], r.ID); len(want) > 0 && !slices.Equal(members, want) {
						t.Fatalf("seed %d: %d is lost: slot %d lies among %v, want %v", seed, r.ID, slots[i], members, want)
					}
				}
				if got, err := ais.ReadSlotSet(r.Held); err != nil || !got.Has(slots[0]) || r.State != Lost {
					t.Fatalf("seed %d: the lost one is %s and held %x (%v)", seed, r.State, r.Held, err)
				}
				was = nil
			case 3:
				moved := &ais.SlotSet{}
				for i, slot := range slots {
					if rng.IntN(2) == 0 {
						moved.Add(slot)
						was[i] = id.enabled()
					}
				}
				id.moved(moved)
			}
			if now := lyingOf(t, &id, slots); was != nil && !slices.EqualFunc(now, was, slices.Equal) {
				t.Fatalf("seed %d: slots lie among %v, want %v", seed, now, was)
			}
			b, err := id.encode()
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			again, err := decodeIdentity(b)
			if err != nil || !slices.EqualFunc(lyingOf(t, again, slots), lyingOf(t, &id, slots), slices.Equal) {
				t.Fatalf("seed %d: read back: %v", seed, err)
			}
		}
		id.moved(allSlots())
		if len(id.Earlier) != 0 {
			t.Errorf("seed %d: all has moved, and %d layouts of before are left", seed, len(id.Earlier))
		}
	}
}

// The last one to whom slots were dealt is lost: whoever was to go stays, though nothing lay there any more.
func TestWhoWasToGoStaysIfNobodyElseIsLeft(t *testing.T) {
	id := identity{Mountpaths: []memberRecord{{ID: 1, Weight: 1}, {ID: 2, Weight: 1, State: Detaching}, {ID: 3, Weight: 1, State: Disabled}}}
	id.lose(1, allSlots(), 5)
	if got := id.enabled(); !slices.Equal(got, []ais.MountpathID{2}) {
		t.Errorf("slots are dealt to %v, want mountpath 2", got)
	}
}

// Nobody says which map there was: whatever was said before of an earlier loss holds no more.
func TestLostTwice(t *testing.T) {
	id := identity{Mountpaths: []memberRecord{{ID: 1, Weight: 1}, {ID: 2, Weight: 1}}}
	one, two := &ais.SlotSet{}, &ais.SlotSet{}
	one.Add(1)
	two.Add(2)
	id.lose(1, one, 5)
	id.member(1).State = Enabled
	id.lose(1, nil, 6)
	if r := id.member(1); r.Since != 5 {
		t.Errorf("nothing more was held: since %d, want 5", r.Since)
	}
	id.member(1).State = Enabled
	id.lose(1, two, 0)
	held, err := ais.ReadSlotSet(id.member(1).Held)
	if err != nil || !held.Has(1) || !held.Has(2) || held.Count() != 2 || id.member(1).Since != 0 {
		t.Errorf("held %d slots since %d (%v), want both, and no map known", held.Count(), id.member(1).Since, err)
	}
	id.member(1).recovered(one)
	id.member(1).recovered(two)
	if r := id.member(1); r.Held != nil || r.Since != 0 {
		t.Errorf("all is whole: it held %x since %d, want nothing", r.Held, r.Since)
	}
}
