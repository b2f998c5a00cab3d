package erasure

import (
	"context"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	parallel "github.com/ais/ais/internal/flow"
)

// A dead disk leaves more incomplete sets than the totals can name, and its node does not know what it had. So every
// holder sifts its sets: it asks that node whether it has the shards that the map assigns to it. The answer comes from
// memory. Only the sets that lack one are reviewed, and no store is asked whether it still needs them.

// sift calls found with the sets of this node of which a suspect lacks a shard, a few at a time, until ctx ends. It
// leaves out those that the backlog lists. It goes on without a suspect that does not answer, and returns an error.
func (s *Sets) sift(ctx context.Context, suspects []ais.NodeID, found func([]ais.SetID)) (err error) {
	m := s.opt.Map()
	var lost []ais.SetID
	for next, more := ais.SetID(0), true; more && len(suspects) > 0 && ctx.Err() == nil; more = next != 0 {
		var page []ais.SetID
		page, next = pageOfSets(*s.shelves.Load(), next, setsAtOnce)
		lacking, silent := s.lackingOn(ctx, m, suspects, slices.DeleteFunc(page, s.backlog.lists))
		if len(silent) > 0 {
			err = ais.Errorf(ais.Unavailable, "node %s has not said which shards it has", silent[0])
			suspects = slices.DeleteFunc(slices.Clone(suspects), func(id ais.NodeID) bool { return slices.Contains(silent, id) })
		}
		if len(lost)+len(lacking) > setsAtOnce {
			found(lost)
			lost = nil
		}
		lost = append(lost, lacking...)
	}
	if len(lost) > 0 {
		found(lost)
	}
	return err
}

// lackingOn returns, in order, those of some sets of which one of some nodes lacks a shard that the map assigns to it,
// and the nodes that have not answered.
func (s *Sets) lackingOn(ctx context.Context, m *cmap.Map, nodes []ais.NodeID, sets []ais.SetID) (lacking []ais.SetID, silent []ais.NodeID) {
	assigned := map[ais.NodeID]map[ais.SetID]uint32{}
	for _, id := range nodes {
		assigned[id] = map[ais.SetID]uint32{}
	}
	for _, set := range sets {
		for i, id := range m.Holders(set) {
			if shards := assigned[id]; shards != nil {
				shards[set] |= 1 << i
			}
		}
	}
	failed := make([]error, len(nodes))
	lacking = slices.Concat(parallel.Map(len(nodes), asksAtOnce, func(i int) (some []ais.SetID) {
		some, failed[i] = s.lackingOf(ctx, nodes[i], assigned[nodes[i]])
		return some
	})...)
	for i, err := range failed {
		if err != nil {
			silent = append(silent, nodes[i])
		}
	}
	slices.Sort(lacking)
	return slices.Compact(lacking), silent
}

// lackingOf returns the sets of which a node does not have all of the given shards intact.
func (s *Sets) lackingOf(ctx context.Context, id ais.NodeID, shards map[ais.SetID]uint32) (lacking []ais.SetID, err error) {
	for sets := range slices.Chunk(slices.Collect(maps.Keys(shards)), setsAtOnce) {
		all, err := s.have(ctx, id, sets)
		if err != nil {
			return nil, err
		}
		for at, set := range sets {
			if shards[set]&^all[at].whole != 0 {
				lacking = append(lacking, set)
			}
		}
	}
	return lacking, nil
}

// reviewSifted is review for sets that a sift has found. It takes those that can be rebuilt to be in use, as all
// complete sets are until a store releases them or the patrol comes by. It tells no other holder, because each sifts.
func (s *Sets) reviewSifted(ctx context.Context, sets []ais.SetID, f *findings) error {
	m := s.opt.Map()
	found := s.stockOf(ctx, m, sets)
	silent := func(id ais.NodeID) bool { return slices.Contains(found.missing, id) }
	var remnants []ais.SetID
	for at, set := range sets {
		data, parity, _ := set.Shape()
		spare := parity - found.unavailable(at, data+parity)
		if spare < 0 { // other holders may have freed it
			remnants = append(remnants, set)
			continue
		}
		v, lacking := s.judge(m, found, at, set, f)
		v.sifted = v.incomplete
		v.unsure = slices.ContainsFunc(m.Holders(set), silent)
		s.record(set, v)
		s.noteLacking(set, spare, lacking)
	}
	if len(remnants) == 0 {
		return nil
	}
	return s.review(ctx, remnants, f)
}
