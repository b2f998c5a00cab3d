package erasure

import (
	"context"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
)

// askReferrers returns the sets that a target has said it needs, and the targets whose answer is missing. It leaves out one
// target, unless that is 0.
func (s *Sets) askReferrers(ctx context.Context, m *cmap.Map, sets []ais.SetID, except ais.NodeID) (needed []bool, silent []ais.NodeID) {
	var mu sync.Mutex
	needed = make([]bool, len(sets))
	silent = eachTarget(m, func(id ais.NodeID) error {
		if id == except {
			return nil
		}
		reply, err := ask(ctx, s, id, refersCall, sets)
		if err == nil && len(reply) != len(sets) {
			err = ais.Errorf(ais.Unavailable, "node %v reported on %d coded sets, expected %d", id, len(reply), len(sets))
		}
		if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		for i, b := range reply {
			needed[i] = needed[i] || b != 0
		}
		return nil
	})
	return needed, append(silent, m.OutUnsettled()...)
}

// unneeded returns those of some sets that no target needs, those that stay only for a target that has not answered,
// and such targets.
func (s *Sets) unneeded(ctx context.Context, m *cmap.Map, sets []ais.SetID) (idle, doubted []ais.SetID, silent []ais.NodeID) {
	if len(sets) == 0 {
		return nil, nil, nil
	}
	needed, silent := s.askReferrers(ctx, m, sets, 0)
	for i, set := range sets {
		switch {
		case needed[i]:
		case s.awayMayNeed(ctx, m, silent, set):
			invariant.Mark(s.log, invariant.Event{Step: invariant.SetKept})
			doubted = append(doubted, set)
		default:
			idle = append(idle, set)
		}
	}
	return idle, doubted, silent
}

// Abandoned reports whether no other target needs a set. All must say so, except those that were out when the map settled.
func (s *Sets) Abandoned(ctx context.Context, set ais.SetID) bool {
	needed, silent := s.askReferrers(ctx, s.opt.Map(), []ais.SetID{set}, s.opt.Self)
	return !needed[0] && len(silent) == 0
}
