package erasure

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/target/erasure/spread"
)

// InterimSet is NewSet for data that cannot wait for a missing node or disk. Other nodes may have to stand in for some
// of the set's holders, and it may have fewer data shards. Only with weaker may it survive fewer zones or nodes than
// usual. The error is of kind Precondition.
func (s *Sets) InterimSet(ctx context.Context, data, parity int, weaker bool) (ais.SetID, error) {
	draw := func(data int) ais.SetID { return s.NewSet(data, parity) }
	m := s.opt.Map()
	wanted := draw(data)
	found := s.stockForNew(ctx, m, wanted, 0, forEncoding)
	return spread.Interim(m, wanted, found.of(0, 0), weaker, draw)
}
