package erasure

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/spread"
	"github.com/ais/ais/target/erasure/tally"
)

// keepers is the targets that may have shards which the map assigns to others, by the last comparison. If it is out of
// date, a shard is rebuilt that exists, and the second copy is removed later. No removal rests on it.
type keepers struct {
	under ais.MapVersion
	nodes []ais.NodeID
}

func keepersOf(m *cmap.Map, found totalsOf) *keepers {
	k := &keepers{under: m.Version()}
	keeps := func(g tally.Group) bool { return g.Class.Strays > 0 || g.Class.Damaged }
	for _, n := range m.Targets() {
		if t := found.nodes[n.ID]; t == nil || slices.ContainsFunc(t.Groups, keeps) {
			k.nodes = append(k.nodes, n.ID)
		}
	}
	return k
}

// stockOf takes stock of some sets for their maintenance. It asks only their holders and the keepers, unless those are
// not known, or a holder needs another node to take a shard.
func (s *Sets) stockOf(ctx context.Context, m *cmap.Map, sets []ais.SetID) *stock {
	k := s.keepers.Load()
	if k == nil || k.under != m.Version() {
		return s.takeStock(ctx, m, sets, forRepair, nil)
	}
	held := map[ais.NodeID][]int{}
	for at, set := range sets {
		for _, id := range slices.Compact(slices.Sorted(slices.Values(m.Holders(set)))) {
			held[id] = append(held[id], at)
		}
	}
	found := s.takeStockAt(ctx, m, sets, forRepair, func(id ais.NodeID) []int {
		if id == s.opt.Self || slices.Contains(k.nodes, id) {
			return positions(len(sets))
		}
		return held[id]
	})
	for at, set := range sets {
		if spread.Place(m, set, found.of(at, s.bytesOf(set))).Cramped {
			return s.takeStock(ctx, m, sets, forRepair, nil)
		}
	}
	return found
}
