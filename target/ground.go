package target

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// ground is the mountpaths of a target and which slot lies on which, at some moment. It never changes.
//
// The mountpaths on which a slot is held now are the first of its order, as many as it has local copies (locals).
// Invariant: a store that is none of them has nothing of the slot that counts, and no mark of it.
type ground struct {
	arrangement *mountpath.Arrangement
	mounts      []*mount // of all members of the set, in their order
	aim         table
	earlier     []earlierTable
}

// earlierTable is a layout of before, with the slots that lie by it still.
type earlierTable struct {
	slots *ais.SlotSet
	table
}

// table is a layout, by slot.
type table struct {
	layout *mountpath.Layout
	width  int
	order  []*mount // width of them for each slot
}

func (t *table) of(slot ais.Slot) []*mount {
	return t.order[int(slot)*t.width : (int(slot)+1)*t.width]
}

// newGround is the ground of an arrangement. mounts has all of its members; what was made for the ground before is
// used again.
func newGround(a *mountpath.Arrangement, mounts []*mount, before *ground) *ground {
	g := &ground{arrangement: a, mounts: mounts, aim: newTable(a.Aim, mounts, before)}
	for _, e := range a.Earlier {
		g.earlier = append(g.earlier, earlierTable{e.Slots, newTable(e.Layout, mounts, before)})
	}
	return g
}

func newTable(l *mountpath.Layout, mounts []*mount, before *ground) table {
	t := table{layout: l}
	members := make([]*mount, len(l.Members))
	for i, id := range l.Members {
		members[i] = mounts[slices.IndexFunc(mounts, func(m *mount) bool { return m.path.ID == id })]
	}
	if before != nil && slices.Equal(before.mounts, mounts) {
		for _, old := range before.tables() {
			if old.layout == l {
				return old
			}
		}
	}
	t.width = len(l.Order(0))
	t.order = make([]*mount, 0, ais.Slots*t.width)
	for slot := range ais.Slots {
		for _, at := range l.Order(ais.Slot(slot)) {
			t.order = append(t.order, members[at])
		}
	}
	return t
}

func (g *ground) tables() []table {
	all := []table{g.aim}
	for i := range g.earlier {
		all = append(all, g.earlier[i].table)
	}
	return all
}

// order are the mountpaths in the order in which a slot goes to them now.
func (g *ground) order(slot ais.Slot) []*mount {
	for i := range g.earlier {
		if g.earlier[i].slots.Has(slot) {
			return g.earlier[i].of(slot)
		}
	}
	return g.aim.of(slot)
}

// missed says whether a lost mountpath held something of a slot that nobody here has had whole since. Whatever came
// under a later map than since came to the others.
func (g *ground) missed(slot ais.Slot) (since ais.MapVersion, ok bool) {
	for i := range g.arrangement.Missed {
		if m := &g.arrangement.Missed[i]; m.Slots.Has(slot) {
			since, ok = max(since, m.Since), true
		}
	}
	return since, ok
}

// missedSince reports whether a mountpath was lost with something of a slot, under a map or a later one, and has not been merged yet.
func (g *ground) missedSince(m *mount, slot ais.Slot, v replica.Moment) bool {
	return slices.ContainsFunc(g.arrangement.Missed, func(x mountpath.Missed) bool {
		return x.Mountpath == m.path.ID && x.Slots.Has(slot) && v <= replica.Moment(x.Since)
	})
}

// outdated reports whether a mark of a slot says how a mountpath stood before it was lost, which was not brought together
// with what has come since.
func (g *ground) outdated(m *mount, slot ais.Slot, mark volume.Mark) bool {
	if mark.Version <= g.restoredAt() {
		return true
	}
	for i := range g.arrangement.Missed {
		if x := &g.arrangement.Missed[i]; x.Mountpath == m.path.ID && x.Slots.Has(slot) {
			return mark.Version <= x.Since
		}
	}
	return false
}

// mountOf finds the mountpath of an id; nil if there is none.
func (g *ground) mountOf(id ais.MountpathID) *mount {
	for _, m := range g.mounts {
		if m.path.ID == id {
			return m
		}
	}
	return nil
}

// mounts are all mountpaths, those out of service too.
func (t *Target) mounts() []*mount { return t.ground.Load().mounts }

// mountsOf are the mountpaths in the order in which a slot goes to them.
func (t *Target) mountsOf(slot ais.Slot) []*mount { return t.ground.Load().order(slot) }

// heldOn are the mountpaths that hold a slot, for any count of copies that buckets have.
func (t *Target) heldOn(m *cmap.Map, slot ais.Slot) []*mount {
	return t.heldBy(t.ground.Load(), m, slot)
}

// heldBy is heldOn of some ground.
func (t *Target) heldBy(g *ground, m *cmap.Map, slot ais.Slot) []*mount {
	return t.localsOn(g, m, slot, max(1, int(t.classesKnown.Load())))
}
