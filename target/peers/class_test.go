package peers_test

import (
	"context"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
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

func TestPeersGetTheClassOfARead(t *testing.T) {
	const peer ais.NodeID = 2
	n := newTown(t, nil)
	n.receive(t, peer, classEcho{}, nil)
	e, _ := n.endpoint(t, 4, nil)
	c, err := peers.New(peers.Default(), e, func(id ais.NodeID) (string, bool) { return host(id), true }, nil)
	if err != nil {
		t.Fatal(err)
	}
	plain := disktime.With(t.Context(), disktime.Move)
	for _, ctx := range []context.Context{plain, compress.Request(plain)} {
		if got, err := c.FetchExtent(ctx, peer, &replica.FetchExtent{}); err != nil || got.Record[0] != byte(disktime.Move) {
			t.Errorf("got %v, %v, want class %d", got, err, disktime.Move)
		}
		if page, err := c.ReadPage(ctx, peer, precopy.Read{}); err != nil || page.Extents[0][0] != byte(disktime.Move) {
			t.Errorf("got a page of class %v, %v, want %d", page.Extents, err, disktime.Move)
		}
	}
}
