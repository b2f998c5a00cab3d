package shardservice

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/target/erasure"
	"github.com/ais/ais/xact/pack"
)

// openStripe begins a set for so many bytes of a body of some size. With pools, a missing node or disk is no reason to
// replicate the body, unless its set would be weaker and the main pool has room for it.
func (s *Service) openStripe(ctx context.Context, policy ais.Policy, bytes, size int64) (*erasure.StripeWriter, error) {
	w, err := s.Sets.OpenStripe(ctx, policy.Data, policy.Parity, bytes)
	var set ais.SetID
	switch {
	case err == nil:
		return w, nil
	case s.pooled():
		set, err = s.Sets.InterimSet(ctx, policy.Data, policy.Parity, s.mainPool().fillsWith(size))
	default:
		set, err = pack.Interim(s.Sets.InterimSet).AfterLoss(ctx, s.State.Map(), policy, err)
	}
	if err != nil {
		return nil, err
	}
	return s.Sets.OpenStripeOf(ctx, set, bytes)
}
