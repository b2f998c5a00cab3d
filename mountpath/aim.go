package mountpath

import (
	"slices"

	"github.com/ais/ais"
)

// layoutsMax bounds the layouts of before: a further change waits until slots have moved.
const layoutsMax = 16

// lying is a layout of before in the making.
type lying struct {
	members []ais.MountpathID
	slots   *ais.SlotSet
	pins    pins
}

// lyings are the layouts of before.
func (id *identity) lyings() (all []lying) {
	for _, e := range id.Earlier {
		slots, err := ais.ReadSlotSet(e.Slots)
		if err != nil {
			panic(err) // check has read it
		}
		all = append(all, lying{e.Mountpaths, slots, readPins(e.Pins)})
	}
	return all
}

// setLyings replaces the layouts of before. Slots that lie as they are to lie need none, and equal layouts are one.
func (id *identity) setLyings(all []lying) {
	aim := id.enabled()
	id.Earlier = nil
	var kept []lying
	for _, l := range all {
		if slices.Equal(l.members, aim) {
			l.slots = intersect(l.slots, l.pins.of(aim, nil).differences(readPins(id.Pins).of(aim, nil)))
		}
		if l.slots.Count() == 0 || len(l.members) == 0 {
			continue
		}
		l.pins = l.pins.of(l.members, l.slots)
		if i := slices.IndexFunc(kept, func(k lying) bool { return slices.Equal(k.members, l.members) }); i >= 0 {
			merged := *kept[i].slots
			for w := range merged {
				merged[w] |= l.slots[w]
			}
			kept[i].slots = &merged
			for key, slots := range l.pins {
				kept[i].pins.add(key, slots)
			}
			continue
		}
		kept = append(kept, l)
	}
	for _, l := range kept {
		id.Earlier = append(id.Earlier, earlierRecord{Mountpaths: l.members, Slots: l.slots.AppendTo(nil), Pins: l.pins.records()})
	}
}

// aimed notes that slots were dealt among other mountpaths until now: those that lay by that still do.
func (id *identity) aimed(before []ais.MountpathID) {
	all := id.lyings()
	if len(before) > 0 && !slices.Equal(before, id.enabled()) {
		all = withRest(all, before, readPins(id.Pins))
	}
	id.setLyings(all)
}

// withRest adds a layout for the slots that are in none of some.
func withRest(all []lying, members []ais.MountpathID, p pins) []lying {
	rest := complement(&ais.SlotSet{})
	for _, l := range all {
		rest = intersect(rest, complement(l.slots))
	}
	return append(all, lying{members, rest, p})
}

// moved notes that slots lie where they are to lie.
func (id *identity) moved(slots *ais.SlotSet) {
	id.Mirrored = 0
	all := id.lyings()
	for i := range all {
		for w := range all[i].slots {
			all[i].slots[w] &^= slots[w]
		}
	}
	id.setLyings(all)
}

// lose takes a mountpath out of every layout: the order of the others stays. held is what it held that nobody else here
// has whole, and since the newest map of that moment.
func (id *identity) lose(m ais.MountpathID, held *ais.SlotSet, since ais.MapVersion) {
	r := id.member(m)
	r.State = Lost
	first := len(r.Held) == 0
	r.hold(held, since)
	if r.Mirrored = 0; first && len(r.Held) > 0 && len(id.Earlier) == 0 {
		r.Mirrored = id.Mirrored
	}
	id.Mirrored = 0
	all := id.lyings()
	for i := range all {
		all[i].members = slices.DeleteFunc(slices.Clone(all[i].members), func(x ais.MountpathID) bool { return x == m })
	}
	id.setLyings(all)
	if len(id.enabled()) > 0 {
		return
	}
	// Nobody is left to whom slots are dealt: whoever is being emptied keeps them.
	for i := range id.Mountpaths {
		if s := &id.Mountpaths[i].State; s.Readable() {
			*s = Enabled
		}
	}
	id.setLyings(id.lyings())
}

// hold adds to what a mountpath held when it was lost. It may have come back since, and not have been brought together
// with the others.
func (r *memberRecord) hold(held *ais.SlotSet, since ais.MapVersion) {
	if held == nil || held.Count() == 0 {
		return
	}
	all := *held
	if old, err := ais.ReadSlotSet(r.Held); err == nil {
		for w := range all {
			all[w] |= old[w]
		}
	}
	r.Held, r.Since = all.AppendTo(nil), since // maps only grow: since is the newest, or not known
}

func (r *memberRecord) recovered(slots *ais.SlotSet) {
	if len(r.Held) == 0 {
		return
	}
	held, err := ais.ReadSlotSet(r.Held)
	if err != nil {
		panic(err) // check has read it
	}
	for w := range held {
		held[w] &^= slots[w]
	}
	if r.Held = held.AppendTo(nil); len(r.Held) == 0 {
		r.Held, r.Since, r.Mirrored = nil, 0, 0
	}
}

// lies reports whether slots lie on a mountpath, or are to, or may lie nowhere else.
func (id *identity) lies(m ais.MountpathID) bool {
	return len(id.member(m).Held) > 0 || slices.Contains(id.enabled(), m) || slices.ContainsFunc(id.Earlier, func(e earlierRecord) bool { return slices.Contains(e.Mountpaths, m) })
}
