package peers_test

import (
	"context"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/compress"
	"github.com/ais/ais/target/peers"
	"github.com/ais/ais/target/precopy"
	"github.com/ais/ais/target/replica"
)

// classEcho returns the class of a request as its extent.
type classEcho struct {
	peers.Receiver
	precopy.Source
}

func (classEcho) FetchExtent(ctx context.Context, _ ais.NodeID, _ *replica.FetchExtent) (*replica.FetchedExtent, error) {
	return &replica.FetchedExtent{Record: []byte{byte(disktime.Of(ctx))}}, nil
}

func (classEcho) ReadPage(ctx context.Context, _ ais.NodeID, _ precopy.Read) (precopy.Page, error) {
	return precopy.Page{Extents: [][]byte{{byte(disktime.Of(ctx))}}}, nil
}

func TestOnlyNewerPeersGetTheClassOfARead(t *testing.T) {
	const newer, older ais.NodeID = 2, 3
	n := newTown(t, nil)
	n.receive(t, newer, classEcho{}, nil)
	mux := transport.NewMux()
	mux.Handle(peers.RouteFetchExtent, transport.Rule{}, func(_ context.Context, _ transport.Peer, request []byte) ([]byte, error) {
		_, err := replica.DecodeFetchExtent(request)
		return (&replica.FetchedExtent{Record: []byte{byte(disktime.Client)}}).AppendTo(nil), err
	})
	n.endpoint(t, older, mux)
	e, _ := n.endpoint(t, 4, nil)
	c, err := peers.New(peers.Default(), e, func(id ais.NodeID) (string, bool) { return host(id), true }, nil)
	if err != nil {
		t.Fatal(err)
	}
	plain := disktime.With(t.Context(), disktime.Move)
	for _, ctx := range []context.Context{plain, compress.Request(plain)} {
		for id, want := range map[ais.NodeID]disktime.Class{newer: disktime.Move, older: disktime.Client} {
			if got, err := c.FetchExtent(ctx, id, &replica.FetchExtent{}); err != nil || got.Record[0] != byte(want) {
				t.Errorf("node %d: got %v, %v, want class %d", id, got, err, want)
			}
		}
		if page, err := c.ReadPage(ctx, newer, precopy.Read{}); err != nil || page.Extents[0][0] != byte(disktime.Move) {
			t.Errorf("got a page of class %v, %v, want %d", page.Extents, err, disktime.Move)
		}
		if _, err := c.LocateLogs(ctx, older, precopy.Locate{}); !ais.IsKind(err, ais.NotFound) {
			t.Errorf("an older release: got %v, want NotFound", err)
		}
	}
}
