package mountpath

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Layout says how slots lie among some mountpaths: by weighted rendezvous, after those to which a slot is pinned.
// It never changes. Without one of its members the order of the others stays what it is.
type Layout struct {
	Members []ais.MountpathID
	width   int
	ranks   []uint8 // indexes of Members, width of them for each slot
	hashed  []uint8 // ranks as they would be without pins
	pins    pins
	pinned  *ais.SlotSet
}

func newLayout(members []memberRecord) *Layout {
	l := &Layout{width: min(len(members), ais.CopiesMax)}
	candidates := make([]cmap.Candidate, len(members))
	for i, m := range members {
		l.Members = append(l.Members, m.ID)
		candidates[i] = cmap.Candidate{ID: uint64(m.ID), Weight: m.Weight}
	}
	l.hashed = cmap.Rank(ais.Slots, candidates, l.width)
	return l.with(nil)
}

// with returns a layout among the same members with other pins, which name only members.
func (l *Layout) with(p pins) *Layout {
	next := &Layout{Members: l.Members, width: l.width, ranks: l.hashed, hashed: l.hashed, pins: p, pinned: p.differences(nil)}
	if len(p) > 0 {
		next.ranks = slices.Clone(l.hashed)
	}
	for position := ais.CopiesMax - 1; position >= 0; position-- {
		for i, m := range l.Members {
			if slots := p[pinKey{m, position}]; slots != nil {
				for slot := range slots.All() {
					toFront(next.Order(slot), uint8(i))
				}
			}
		}
	}
	return next
}

// pinsFor returns the fewest pins with which the order of a slot begins with some members.
func (l *Layout) pinsFor(slot ais.Slot, want []uint8) (first []ais.MountpathID) {
	for _, next := range want {
		order := slices.Clone(l.hashed[int(slot)*l.width:][:l.width])
		for _, member := range slices.Backward(want[:len(first)]) {
			toFront(order, member)
		}
		if slices.Equal(order[:len(want)], want) {
			break
		}
		first = append(first, l.Members[next])
	}
	return first
}

// Order are the indexes in Members of the mountpaths to which a slot goes: the first has it, the others get the
// further copies of a slot that a target is to hold more than one of. At most CopiesMax. It belongs to the layout.
func (l *Layout) Order(slot ais.Slot) []uint8 {
	return l.ranks[int(slot)*l.width : (int(slot)+1)*l.width]
}

// Position returns the place of a mountpath in a slot's order, or ais.CopiesMax if it has none.
func (l *Layout) Position(slot ais.Slot, id ais.MountpathID) int {
	for j, at := range l.Order(slot) {
		if l.Members[at] == id {
			return j
		}
	}
	return ais.CopiesMax
}

// Arrangement is where all slots lie at some moment, and where they are to lie. It never changes.
type Arrangement struct {
	Epoch ais.Epoch // of the target's life
	// Paths are all mountpaths of the set, those that do not serve too.
	Paths []*Path
	// Aim is how slots are to lie. All do that are in none of Earlier.
	Aim     *Layout
	Earlier []Earlier
	// Missed are the slots of which lost mountpaths held what nobody else here has had whole since.
	Missed []Missed
	// Forgotten are losses that are final. They name a mountpath only if it alone was restored, and are kept until Set.Settled.
	Forgotten []Missed
	// Returning are the mountpaths that were enabled again or restored, until Set.Admitted.
	Returning []ais.MountpathID
	// Pooled: the target has a capacity mountpath that is enabled or lost.
	Pooled bool

	losses int // how many times Lose was called in this life
	states map[ais.MountpathID]State
}

// Earlier are slots that lie by a layout of before.
type Earlier struct {
	Layout *Layout
	Slots  *ais.SlotSet
}

// Missed is what a lost mountpath took with it.
type Missed struct {
	Mountpath ais.MountpathID
	Slots     *ais.SlotSet
	// Since: whatever came under a later map than this came to the others. The highest number there is where
	// nobody has said yet.
	Since ais.MapVersion
	// Restored: the remaining mountpaths are outdated too.
	Restored bool
}

// LayoutOf is the layout by which a slot lies.
func (a *Arrangement) LayoutOf(slot ais.Slot) *Layout {
	for i := range a.Earlier {
		if a.Earlier[i].Slots.Has(slot) {
			return a.Earlier[i].Layout
		}
	}
	return a.Aim
}

// Astray returns the slots that do not lie by the aim yet.
func (a *Arrangement) Astray() *ais.SlotSet {
	all := &ais.SlotSet{}
	for _, e := range a.Earlier {
		for w := range all {
			all[w] |= e.Slots[w]
		}
	}
	return all
}

// StateOf returns the state that a member has in this arrangement.
func (a *Arrangement) StateOf(p *Path) State { return a.states[p.ID] }

// Path finds a mountpath of the set; nil if it is none.
func (a *Arrangement) Path(id ais.MountpathID) *Path {
	for _, p := range a.Paths {
		if p.ID == id {
			return p
		}
	}
	return nil
}
