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

func TestOnlyNewerPeersCompressReplies(t *testing.T) {
	const newer, older ais.NodeID = 2, 3
	want := record(3, ais.ExtentMax+1000)
	n, mux := newTown(t, nil), transport.NewMux()
	n.receive(t, newer, &oracle{clerk: agree()}, nil)
	mux.Handle(peers.RouteFetchExtent, transport.Rule{}, func(_ context.Context, _ transport.Peer, request []byte) ([]byte, error) {
		_, err := replica.DecodeFetchExtent(request)
		return (&replica.FetchedExtent{Record: want}).AppendTo(nil), err
	})
	n.endpoint(t, older, mux)

	e, _ := n.endpoint(t, 4, nil)
	meter := &replyMeter{Network: e}
	c, err := peers.New(peers.Default(), meter, func(id ais.NodeID) (string, bool) { return host(id), true }, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range []ais.NodeID{newer, older} {
		meter.bytes = 0
		got, err := c.FetchExtent(compress.Request(t.Context()), id, &replica.FetchExtent{})
		if err != nil || !bytes.Equal(got.Record, want) {
			t.Fatalf("node %d: the extent did not arrive intact: %v", id, err)
		}
		if compressed := meter.bytes < len(want)/10; compressed != (id == newer) {
			t.Errorf("node %d sent %d bytes for %d", id, meter.bytes, len(want))
		}
	}
}
