package target

import (
	"context"
	"slices"
	"testing"

	"github.com/ais/ais"
)

// forward is Options.Forward in a town.
func (w *town) forward(ctx context.Context, to ais.NodeID, r *Received) (Committed, error) {
	ctx, cancel := context.WithTimeout(ctx, writePatience)
	defer cancel()
	sent, result := *r, make(chan Committed, 1)
	sent.Inline = slices.Clone(r.Inline)
	arrived, err := w.at(ctx, to, func(ctx context.Context, t *Target) error {
		done, err := t.Commit(ctx, w.bucket[sent.Bucket-1], &sent)
		result <- done
		return err
	})
	switch {
	case !arrived:
		return Committed{}, notDone(err)
	case err != nil:
		return Committed{}, err
	}
	return <-result, nil
}

// The slot gets a new home between the arrival of a body and its commit.
func TestReceivedBodyFollowsItsSlot(t *testing.T) {
	for _, size := range []int{100, ais.InlineMax + 1} {
		runScript(t, 2, 2, func(s *script) {
			q := putRequest(s.b, s.key, content("new", size))
			seal := q.Seal
			q.Seal = func() (ais.Attributes, error) {
				s.addNode()
				return seal()
			}
			if _, err := s.nodes[2].target.Put(s.ctx, q); err != nil {
				s.t.Fatalf("put of %d bytes at the former home: %v", size, err)
			}
			s.settleMap()
			s.wantConverged("new", 3, 2)
		})
	}
}
