package node

import (
	"context"
	"net"
	"testing"

	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/internal/transport"
)

// Each node of a cluster holds one stream to the primary. A route admits 256 by default.
func TestThePrimaryAcceptsMoreThan256ConsensusStreams(t *testing.T) {
	const streams = 300
	r := start(t, testConfig(t, t.TempDir()))
	defer r.stop()
	s := discarded()
	dir := nodedir.Dir{Config: r.cfg.dir(s.machine(), s.Log)}
	id, err := dir.LoadIdentity()
	if err != nil {
		t.Fatal(err)
	}
	peer, err := transport.New(*id, transport.Options{Config: transport.Default()})
	if err != nil {
		t.Fatal(err)
	}
	ln, err := net.Listen("tcp", freePort(t))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- peer.Run(ctx, ln) }()
	defer func() {
		cancel() // closes the streams
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	for i := range streams {
		if _, err := peer.Open(ctx, transport.Address{Host: r.cfg.Cluster}, consensus.RouteMessages); err != nil {
			t.Fatalf("stream %d: %v", i+1, err)
		}
	}
}
