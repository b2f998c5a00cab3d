package erasure

import (
	"context"

	"github.com/ais/ais"
)

// OpenStripe calls the method OpenStripe.
//
// Deprecated: use [Sets.OpenStripe].
func OpenStripe(ctx context.Context, s *Sets, data, parity int, bytes int64) (*StripeWriter, error) {
	return s.OpenStripe(ctx, data, parity, bytes)
}

// Referrers asks the targets which sets their stores need.
//
// Deprecated: use [Sets.Abandoned].
type Referrers struct{ Sets *Sets }

// Abandoned calls the method of Sets.
//
// Deprecated: use [Sets.Abandoned].
func (r Referrers) Abandoned(ctx context.Context, set ais.SetID) bool {
	return r.Sets.Abandoned(ctx, set)
}
