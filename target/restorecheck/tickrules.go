package restorecheck

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// tickPeers is the number of targets that remember the ticks of another.
const tickPeers = 4

// before reports whether two ticks are of the same mountpath, and t is the older.
func (t tick) before(u tick) bool {
	if t.Mountpath != u.Mountpath {
		return false
	}
	if t.Epoch != u.Epoch {
		return t.Epoch < u.Epoch
	}
	return t.Count < u.Count
}

// checkTicks finds the mountpaths that have an older tick than they once made durable.
func checkTicks(found, remembered []tick) (f finding) {
	for _, t := range found {
		if slices.ContainsFunc(remembered, t.before) {
			f.disks = append(f.disks, t.Mountpath)
		}
	}
	return f
}

// earlier returns the ticks that were written before a start. The others are no evidence against it.
func (s start) earlier(ticks []tick) []tick {
	return slices.DeleteFunc(slices.Clone(ticks), func(t tick) bool { return uint32(t.Epoch) >= s.Incarnation })
}

// successors returns the first tickPeers live targets that follow one in the map.
func successors(m *cmap.Map, self ais.NodeID) (ids []ais.NodeID) {
	all := m.Targets()
	own := slices.IndexFunc(all, func(n *cmap.Node) bool { return n.ID == self })
	for i := range all {
		n := all[(own+1+i)%len(all)]
		if n.ID != self && n.State == cmap.Alive {
			ids = append(ids, n.ID)
		}
	}
	return firstOf(ids, tickPeers)
}
