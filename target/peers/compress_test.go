package peers_test

import (
	"bytes"
	"context"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/compress"
	"github.com/ais/ais/target/peers"
	"github.com/ais/ais/target/replica"
)

// replyMeter counts the bytes of replies.
type replyMeter struct {
	transport.Network
	bytes int
}

func (m *replyMeter) Call(ctx context.Context, to transport.Address, route string, request []byte) ([]byte, error) {
	reply, err := m.Network.Call(ctx, to, route, request)
	m.bytes += len(reply)
	return reply, err
}

func TestRepliesAreCompressedOnRequest(t *testing.T) {
	const peer ais.NodeID = 2
	want := record(3, ais.ExtentMax+1000)
	n := newTown(t, nil)
	n.receive(t, peer, &oracle{clerk: agree()}, nil)

	e, _ := n.endpoint(t, 4, nil)
	meter := &replyMeter{Network: e}
	c, err := peers.New(peers.Default(), meter, func(id ais.NodeID) (string, bool) { return host(id), true }, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, ctx := range []context.Context{t.Context(), compress.Request(t.Context())} {
		meter.bytes = 0
		got, err := c.FetchExtent(ctx, peer, &replica.FetchExtent{})
		if err != nil || !bytes.Equal(got.Record, want) {
			t.Fatalf("the extent did not arrive intact: %v", err)
		}
		if compressed := meter.bytes < len(want)/10; compressed != compress.Requested(ctx) {
			t.Errorf("compression requested: %t; got %d bytes for %d", compress.Requested(ctx), meter.bytes, len(want))
		}
	}
}
