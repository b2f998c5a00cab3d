package erasure

import (
	"sync"

	"github.com/klauspost/reedsolomon"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// codes has the Reed-Solomon code of each shape that was used.
type codes struct {
	made sync.Map // [2]int to reedsolomon.Encoder
}

// code gives the code of a shape. It is made once.
func (c *codes) code(k, m int) (reedsolomon.Encoder, error) {
	if code, ok := c.made.Load([2]int{k, m}); ok {
		return code.(reedsolomon.Encoder), nil
	}
	code, err := reedsolomon.New(k, m, reedsolomon.WithMaxGoroutines(1)) // a piece takes less time than waking a thread
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "code of %d+%d: %w", k, m, err)
	}
	c.made.Store([2]int{k, m}, code)
	return code, nil
}

// reconstruct computes the pieces that have a bit in lost, and recycles the others.
func (c *codes) reconstruct(set ais.SetID, lost uint32, pieces [][]byte, size int) ([][]byte, error) {
	k, m, _ := set.Shape()
	code, err := c.code(k, m)
	if err != nil {
		return nil, err
	}
	required := make([]bool, k+m)
	for i := range required {
		required[i] = lost>>i&1 != 0 && pieces[i] == nil
		if required[i] {
			pieces[i] = bufpool.Get(size)[:0]
		}
	}
	if err := code.ReconstructSome(pieces, required); err != nil {
		return nil, ais.Errorf(ais.Internal, "coded set %s: reconstruct shards %b: %w", set, lost, err)
	}
	for i := range pieces {
		if lost>>i&1 == 0 {
			bufpool.Put(pieces[i])
			pieces[i] = nil
		}
	}
	return pieces, nil
}
