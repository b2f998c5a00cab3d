package spread

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Interim returns a set that the nodes which are alive have the disks for, in place of a wanted one. It has the same
// parity, and the most data shards with which it survives as many zones and nodes as the wanted set would. If there is
// no such set and weaker is true, it is the widest that PlaceNew accepts. draw generates an id for so many data shards.
//
// A full disk counts as missing only while most disks have ample room, because a narrower set needs more of it.
func Interim(m *cmap.Map, wanted ais.SetID, nodes []Node, weaker bool, draw func(data int) ais.SetID) (ais.SetID, error) {
	most, parity, _ := wanted.Shape()
	usual := ofHolders(m, wanted, m.Holders(wanted))
	if !mostlyAmple(nodes) {
		nodes = emptied(nodes)
	}
	var widest ais.SetID
	for data := most; data > 0; data-- {
		set := wanted
		if data < most {
			set = draw(data)
		}
		plan, err := PlaceNew(m, set, nodes)
		if err != nil || CheckShare(plan.Holders, parity) != nil {
			continue
		}
		if !ofHolders(m, set, plan.Holders).below(usual) {
			return set, nil
		}
		widest = cmp.Or(widest, set)
	}
	if widest == 0 || !weaker {
		return 0, ais.Errorf(ais.Precondition, "too few nodes or disks are in service for %d parity shards: objects stay in copies", parity)
	}
	return widest, nil
}

// mostlyAmple reports whether over half of the disks that take shards have ample room.
func mostlyAmple(nodes []Node) bool {
	lead := 0
	for _, n := range nodes {
		for _, d := range n.Disks {
			switch {
			case d.Closed, d.Leaving:
			case d.Room == Ample:
				lead++
			default:
				lead--
			}
		}
	}
	return lead > 0
}

// AllAlive reports whether all of some nodes are.
func AllAlive(m *cmap.Map, ids ...ais.NodeID) bool {
	return !slices.ContainsFunc(ids, func(id ais.NodeID) bool {
		n, known := m.Node(id)
		return !known || n.State != cmap.Alive
	})
}

// liveHolders returns the holders that the map assigns to a new set, with a stand-in for each that is not alive.
func liveHolders(m *cmap.Map, set ais.SetID, nodes []Node) ([]ais.NodeID, error) {
	holders := m.Holders(set)
	if AllAlive(m, holders...) {
		return holders, nil
	}
	data, parity, _ := set.Shape()
	p := placer{m: m, set: set, nodes: emptied(nodes), Plan: Plan{Holders: holders}}
	for shard, id := range p.Holders {
		if AllAlive(m, id) {
			continue
		}
		found := p.bestOffer(shard, measure{room: Tight, mountpaths: true})
		if found != nil {
			p.Holders[shard] = found.node
		}
	}
	if !AllAlive(m, p.Holders...) || CheckShare(p.Holders, parity) != nil {
		return nil, ais.NounErrorf(ais.Unavailable, ais.NounNode, "too few targets are alive for a coded set of %d+%d", data, parity)
	}
	return p.Holders, nil
}
