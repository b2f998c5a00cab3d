package peers_test

import (
	"bytes"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/transporttest"
	"github.com/ais/ais/target/peers"
	"github.com/ais/ais/target/replica"
)

// A store stages all extents of a body in recycled buffers. The courier starts only after the caller has overwritten
// its buffer, so an extent that was queued by reference always arrives damaged.
func TestCallerMayReuseAnExtent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &town{memory: transporttest.NewMemory()}
		endpoint, _ := n.endpoint(t, 1, transport.NewMux())
		sender, err := peers.New(peers.Default(), endpoint, func(id ais.NodeID) (string, bool) { return host(id), true }, nil)
		if err != nil {
			t.Fatal(err)
		}
		peer := newShelf()
		n.receive(t, 2, peer, nil)

		write := ais.WriteID{15: 1}
		sizes := []int{ais.ExtentMax, 100, 40_000, ais.ExtentMax}
		for i, size := range sizes {
			x := extent(1, i+1, size)
			if err := sender.Extent(t.Context(), 2, x); err != nil {
				t.Fatal(err)
			}
			clear(x.Record)
			*x = replica.Extent{}
		}
		running(t, sender.Run)
		if err := sender.Extent(t.Context(), 2, last(extent(1, 0, 0))); err != nil {
			t.Fatal(err)
		}

		got := peer.of(write)
		if len(got) != len(sizes)+1 {
			t.Fatalf("got %d extents, want %d", len(got), len(sizes)+1)
		}
		for i, size := range sizes {
			if !bytes.Equal(got[i].Record, record(i+1, size)) {
				t.Errorf("extent %d of %d bytes arrived changed", i, size)
			}
		}
	})
}
