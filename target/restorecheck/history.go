package restorecheck

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

// history is the placement history of a slot for one copy count. Its methods name a replica set by its index.
type history struct {
	generation ais.Generation
	sets       []cmap.Group // oldest first, at least one
}

func historyOf(m *cmap.Map, k slotKey) history {
	return history{m.Generation(), m.Groups(k.Slot, int(k.Copies))}
}

func mapOf(s ais.Stamp) ais.MapVersion        { return ais.MapVersion(s.MapVersion()) }
func generationOf(s ais.Stamp) ais.Generation { return ais.Generation(s.Generation()) }
func momentOf(s ais.Stamp) replica.Moment     { return replica.MomentOf(generationOf(s), mapOf(s)) }

func (h history) member(set int, id ais.NodeID) bool { return slices.Contains(h.sets[set].Nodes, id) }

func (h history) everMember(id ais.NodeID) bool {
	return slices.ContainsFunc(h.sets, func(set cmap.Group) bool { return slices.Contains(set.Nodes, id) })
}

func (h history) everAbsent(id ais.NodeID) bool {
	return slices.ContainsFunc(h.sets, func(set cmap.Group) bool { return !slices.Contains(set.Nodes, id) })
}

// placeholder reports whether a set only lists all targets, whatever they hold, because no map has settled.
func (h history) placeholder(set int) bool { return h.sets[set].Version == 0 }

// began returns the first map of a set.
func (h history) began(set int) replica.Moment {
	return replica.MomentOf(h.generation, h.sets[set].Version)
}

// floor returns a stamp between the records of a set and those of the earlier ones.
func (h history) floor(set int) ais.Stamp {
	return ais.MakeStamp(uint16(h.generation), uint64(h.sets[set].Version), 0, 0)
}

// setAt returns the replica set of a map. The first set stands for all earlier ones, because its members were in sync.
func (h history) setAt(at replica.Moment) int {
	set := len(h.sets) - 1
	for set > 0 && h.began(set) > at {
		set--
	}
	return set
}

// throughout reports whether ok holds for every replica set from the map of a stamp to a later map. A write keeps its
// stamp when the set changes under it, so any of those sets may be the one that acknowledged it.
func (h history) throughout(from ais.Stamp, to ais.MapVersion, ok func(set int) bool) bool {
	first := h.setAt(momentOf(from))
	last := h.setAt(replica.MomentOf(h.generation, to))
	for set := first; set <= last; set++ {
		if h.placeholder(set) || !ok(set) {
			return false
		}
	}
	return true
}
