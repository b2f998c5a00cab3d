package coded

import (
	"context"
	"math/bits"
	"slices"

	"github.com/ais/ais"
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
	var places []ais.NodeID // where the shards belong, and so most likely are
	for _, id := range s.whereOf(set).nodes {
		if id != 0 && !slices.Contains(places, id) {
			places = append(places, id)
		}
	}
	answers := make([]uint32, len(places))
	_ = atOnce(len(places), func(i int) error { // who does not answer has nothing for good
		all, err := s.have(ctx, places[i], []ais.SetID{set})
		if err == nil {
			answers[i] = all[0].staying
		}
		return err
	})
	staying := uint32(0)
	for _, has := range answers {
		staying |= has
	}
	if bits.OnesCount32(staying) < least {
		staying = 0
		for _, had := range s.survey(ctx, s.opt.Map(), []ais.SetID{set}).had {
			staying |= had[0].staying
		}
	}
	if n := bits.OnesCount32(staying); n < least {
		return ais.Errorf(ais.Unavailable, "coded set %s: %d of its %d shards are durably stored, want %d", set, n, k+m, least)
	}
	return nil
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
