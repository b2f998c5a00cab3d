package mountpath

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
)

// pinRecord puts a mountpath ahead of the hashed order of some slots. A slot's pins go by position.
type pinRecord struct {
	Mountpath ais.MountpathID `json:"mountpath"`
	Position  int             `json:"position,omitempty"`
	Slots     []byte          `json:"slots"` // ais.SlotSet.AppendTo
}

type pinKey struct {
	mountpath ais.MountpathID
	position  int
}

// pins are decoded pinRecords, none of them empty. The pins of one slot say nothing about another, so the pins of two
// layouts among the same mountpaths can be merged.
type pins map[pinKey]*ais.SlotSet

func readPins(records []pinRecord) pins {
	p := pins{}
	for _, r := range records {
		slots, err := ais.ReadSlotSet(r.Slots)
		if err != nil {
			panic(err) // check has read it
		}
		p[pinKey{r.Mountpath, r.Position}] = slots
	}
	return p
}

// records are sorted by position.
func (p pins) records() (all []pinRecord) {
	for key, slots := range p {
		all = append(all, pinRecord{key.mountpath, key.position, slots.AppendTo(nil)})
	}
	slices.SortFunc(all, func(a, b pinRecord) int {
		return cmp.Or(cmp.Compare(a.Position, b.Position), cmp.Compare(a.Mountpath, b.Mountpath))
	})
	return all
}

// checkPins refuses pins that give a slot two mountpaths in one position, or one mountpath in two.
func checkPins(records []pinRecord, known func(ais.MountpathID) bool) error {
	taken, seen := pins{}, map[pinKey]bool{}
	for _, r := range records {
		slots, err := ais.ReadSlotSet(r.Slots)
		key := pinKey{r.Mountpath, r.Position}
		if err != nil || len(r.Slots) == 0 || !known(r.Mountpath) || r.Position < 0 || r.Position >= ais.CopiesMax || seen[key] {
			return ais.Errorf(ais.Corrupt, "invalid identity: slots are pinned to mountpath %s in position %d", r.Mountpath, r.Position)
		}
		seen[key] = true
		for _, use := range []pinKey{{mountpath: r.Mountpath}, {position: r.Position}} {
			if taken[use] != nil && intersect(taken[use], slots).Count() > 0 {
				return ais.Errorf(ais.Corrupt, "invalid identity: the pins of a slot contradict each other")
			}
			taken.add(use, slots)
		}
	}
	return nil
}

func intersect(a, b *ais.SlotSet) *ais.SlotSet {
	both := *a
	for w := range both {
		both[w] &= b[w]
	}
	return &both
}

func complement(a *ais.SlotSet) *ais.SlotSet {
	rest := *a
	for w := range rest {
		rest[w] = ^rest[w]
	}
	return &rest
}

func (p pins) add(key pinKey, slots *ais.SlotSet) {
	if p[key] == nil {
		p[key] = &ais.SlotSet{}
	}
	all := p[key]
	for w := range all {
		all[w] |= slots[w]
	}
}

// of returns a copy with only the pins of some slots to some mountpaths. Nil slots are all.
func (p pins) of(members []ais.MountpathID, slots *ais.SlotSet) pins {
	part := pins{}
	for key, pinned := range p {
		if pinned = intersect(pinned, cmp.Or(slots, pinned)); pinned.Count() > 0 && slices.Contains(members, key.mountpath) {
			part[key] = pinned
		}
	}
	return part
}

// differences returns the slots that q pins otherwise.
func (p pins) differences(q pins) *ais.SlotSet {
	all, none := &ais.SlotSet{}, &ais.SlotSet{}
	for _, keys := range []pins{p, q} {
		for key := range keys {
			a, b := cmp.Or(p[key], none), cmp.Or(q[key], none)
			for w := range all {
				all[w] |= a[w] ^ b[w]
			}
		}
	}
	return all
}

// toFront makes a mountpath the first of an order, and keeps the order of the others.
func toFront(order []uint8, member uint8) {
	at := slices.Index(order, member)
	if at < 0 {
		at = len(order) - 1
	}
	copy(order[1:at+1], order[:at])
	order[0] = member
}

// Pinning gives slots other pins: the mountpaths that come first in their order. None unpins a slot.
type Pinning map[ais.Slot][]ais.MountpathID

// pin changes the aim. Slots stay where they lie until they have moved.
func (id *identity) pin(changes Pinning) {
	changed, after := &ais.SlotSet{}, pins{}
	for slot, first := range changes {
		changed.Add(slot)
		for position, m := range first {
			key := pinKey{m, position}
			if after[key] == nil {
				after[key] = &ais.SlotSet{}
			}
			after[key].Add(slot)
		}
	}
	before := readPins(id.Pins)
	for key, slots := range before {
		if kept := intersect(slots, complement(changed)); kept.Count() > 0 {
			after.add(key, kept)
		}
	}
	all := withRest(id.lyings(), id.enabled(), before)
	id.Pins = after.records()
	id.setLyings(all)
}

// Pin changes the aim of an arrangement, and the slots then move as after any change of the set. If the aim is another
// by now, or a mountpath was lost, it is refused with kind Precondition.
func (s *Set) Pin(_ context.Context, by *Arrangement, changes Pinning) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	if now := s.Arrangement(); by.Aim != now.Aim || by.losses != now.losses {
		return ais.Errorf(ais.Precondition, "the assignment of slots to mountpaths has changed")
	}
	return s.change(nil, func(next *identity) error { next.pin(changes); return nil })
}
