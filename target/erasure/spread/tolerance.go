package spread

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Tolerance is how many zones, or nodes, or disks a set may lose. -1 means that it has too few shards already.
type Tolerance struct{ Zones, Nodes, Disks int }

func (t Tolerance) compare(o Tolerance) int {
	return cmp.Or(cmp.Compare(t.Zones, o.Zones), cmp.Compare(t.Nodes, o.Nodes), cmp.Compare(t.Disks, o.Disks))
}

func (t Tolerance) below(o Tolerance) bool { return t.Zones < o.Zones || t.Nodes < o.Nodes }

// Survives returns how many holders may fail, the fullest first, when so many shards are spare. It sorts held.
func Survives(held []int, spare int) (failures int) {
	if spare < 0 {
		return -1
	}
	slices.Sort(held)
	for _, n := range slices.Backward(held) {
		if spare -= n; spare < 0 {
			break
		}
		failures++
	}
	return failures
}

// Location is the disk of a shard.
type Location struct {
	Node       ais.NodeID
	Filesystem int
}

// Of returns the tolerance of a set that has one shard at each location.
func Of(m *cmap.Map, set ais.SetID, shards []Location) Tolerance {
	zones, nodes, disks := map[string]int{}, map[ais.NodeID]int{}, map[Location]int{}
	for _, at := range shards {
		zone := ""
		if n, ok := m.Node(at.Node); ok {
			zone = n.Zone
		}
		zones[zone]++
		nodes[at.Node]++
		disks[at]++
	}
	data, _, _ := set.Shape()
	spare := len(shards) - data
	return Tolerance{survives(zones, spare), survives(nodes, spare), survives(disks, spare)}
}

func survives[K comparable](held map[K]int, spare int) int {
	return Survives(slices.Collect(maps.Values(held)), spare)
}

// ofHolders is the tolerance of a set whose shards each have a disk of their own.
func ofHolders(m *cmap.Map, set ais.SetID, holders []ais.NodeID) Tolerance {
	shards := make([]Location, len(holders))
	for i, id := range holders {
		shards[i] = Location{id, i}
	}
	return Of(m, set, shards)
}

// Improvable reports whether a readable set would survive more if every disk had room and maintenance were finished.
// It is false while a holder has not answered.
func Improvable(m *cmap.Map, set ais.SetID, nodes []Node) bool {
	p := placer{m: m, set: set, nodes: emptied(nodes)}
	if p.Plan = Place(m, set, p.nodes); slices.ContainsFunc(p.Holders, func(id ais.NodeID) bool { return p.node(id) == nil }) {
		return false
	}
	now := p.tolerance(p.current())
	return now.Disks >= 0 && p.tolerance(p.outcome()).compare(now) > 0
}
