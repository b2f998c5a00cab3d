package erasure

import (
	"context"
	"iter"
	"math/bits"
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	parallel "github.com/ais/ais/internal/flow"
)

// Confirm makes sure that at least so many shards of a set are there for good, on nodes that will not remove them: k + m before
// rows are pointed there, k before a store that had nothing to do with the set takes over rows of others. Whoever calls it has seen to it
// that Home.Refers says yes to the set from before the call on. It is Unavailable if fewer are.
func (s *Sets) Confirm(ctx context.Context, set ais.SetID, least int) error {
	k, m, err := shapeOf(set)
	if err != nil {
		return err
	}
	if least < 1 || least > k+m {
		return ais.Errorf(ais.Invalid, "set %s has %d shards, not %d", set, k+m, least)
	}
	staying := uint32(0)
	for nodes := range likeliestFirst(s.opt.Map(), s.whereOf(set).nodes) {
		staying |= s.stayingOn(ctx, nodes, set)
		if bits.OnesCount32(staying) >= least {
			return nil
		}
	}
	return ais.Errorf(ais.Unavailable, "coded set %s: %d of its %d shards are durably stored, want %d", set, bits.OnesCount32(staying), k+m, least)
}

// likeliestFirst returns the nodes that may have the shards of a set: the places where they belong, then all targets.
// Nodes that are away come last, because a question to one that is switched off takes until its time is up.
func likeliestFirst(m *cmap.Map, places []ais.NodeID) iter.Seq[[]ais.NodeID] {
	return func(yield func([]ais.NodeID) bool) {
		var likely, present, away []ais.NodeID
		for _, id := range places {
			n, known := m.Node(id)
			if known && !n.Still() && !slices.Contains(likely, id) {
				likely = append(likely, id)
			}
		}
		if !yield(likely) {
			return
		}
		for _, n := range m.Targets() {
			switch {
			case !n.Still():
				present = append(present, n.ID)
			case slices.Contains(places, n.ID), n.State != cmap.Down && n.State != cmap.Out:
				away = append(away, n.ID)
			}
		}
		if yield(present) {
			yield(away)
		}
	}
}

// stayingOn returns the shards of a set that some nodes will keep. One that does not answer has none.
func (s *Sets) stayingOn(ctx context.Context, nodes []ais.NodeID, set ais.SetID) uint32 {
	var staying atomic.Uint32
	parallel.All(asksAtOnce, nodes, func(_ int, id ais.NodeID) {
		all, err := s.have(ctx, id, []ais.SetID{set})
		if err == nil {
			staying.Or(all[0].staying)
		}
	})
	return staying.Load()
}

// Confirmed says of each set whether Confirm would succeed for k shards. It asks each target once for a thousand sets.
func (s *Sets) Confirmed(ctx context.Context, sets []ais.SetID) (confirmed []bool) {
	for some := range slices.Chunk(sets, setsAtOnce) {
		answers := s.survey(ctx, s.opt.Map(), some)
		for at, set := range some {
			staying := uint32(0)
			for _, had := range answers.had {
				staying |= had[at].staying
			}
			k, _, ok := set.Shape()
			confirmed = append(confirmed, ok && bits.OnesCount32(staying) >= k)
		}
	}
	return confirmed
}
