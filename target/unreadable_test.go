package target

import (
	"context"
	"io"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/replica"
)

// withoutExtents are peers that have lost the store with a payload since they sent its record.
type withoutExtents struct{ Peers }

func (withoutExtents) FetchExtent(context.Context, ais.NodeID, *replica.FetchExtent) (*replica.FetchedExtent, error) {
	return nil, ais.Errorf(ais.NotFound, "the extent is not on this target")
}

func TestMissingExtentIsNoMissingObject(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		if _, err := s.nodes[2].target.Put(s.ctx, putRequest(s.b, s.key, content("large", 300<<10))); err != nil {
			t.Fatal(err)
		}
		s.fill(false)
		s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
			o.Peers = withoutExtents{o.Peers}
		}
		s.addNode()
		for range 2 { // the first read may leave the object where it is
			r, err := s.nodes[3].target.Open(s.ctx, s.b, s.key, nil)
			if err == nil {
				err = r.WriteRange(s.ctx, io.Discard, 0, r.Object().Size)
				_ = r.Close()
			}
			if !ais.IsKind(err, ais.Unavailable) {
				t.Errorf("got %v of kind %s, want it unavailable", err, ais.KindOf(err))
			}
		}
	})
}
