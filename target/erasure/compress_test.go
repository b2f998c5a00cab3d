package erasure

import (
	"bytes"
	"context"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/transport"
)

// wiretap counts the payload that a node sends on streams and gets in replies.
type wiretap struct {
	transport.Network
	bytes *atomic.Int64
}

func (w wiretap) Call(ctx context.Context, to transport.Address, route string, request []byte) ([]byte, error) {
	reply, err := w.Network.Call(ctx, to, route, request)
	w.bytes.Add(int64(len(reply)))
	return reply, err
}

func (w wiretap) Open(ctx context.Context, to transport.Address, route string) (transport.Stream, error) {
	st, err := w.Network.Open(ctx, to, route)
	return tappedStream{st, w}, err
}

type tappedStream struct {
	transport.Stream
	tap wiretap
}

func (s tappedStream) Send(ctx context.Context, header, payload []byte) error {
	s.tap.bytes.Add(int64(len(payload)))
	return s.Stream.Send(ctx, header, payload)
}

func TestMovedAndRebuiltShardsAreCompressed(t *testing.T) {
	const size = windowMost + testSize
	text := [][]byte{bytes.Repeat([]byte("ab"), size/2), bytes.Repeat([]byte("cd"), size/2)}
	for _, c := range []struct {
		name       string
		on, shrink bool
		data       [][]byte
	}{
		{"on", true, true, text},
		{"off", false, false, text},
		{"incompressible", true, false, bodies(1, 2, size)},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := newTown(t, 5, 1)
			set := n.encode(1, 2, 1, c.data)
			var wire atomic.Int64
			for _, one := range n.nodes {
				one.opt.Network, one.opt.Compress = wiretap{one.opt.Network, &wire}, func() bool { return c.on }
			}
			replaceHolder := func(step string, lose bool) {
				holders := n.cluster.Load().Holders(set)
				i := 0
				if holders[i] == 1 { // the home stays
					i++
				}
				if lose {
					if err := (*n.nodes[holders[i]].shelves.Load())[0].Folder.Remove(set.Volume(i)); err != nil {
						t.Fatal(err)
					}
				}
				n.become(n.cluster.Load().SetStates([]cmap.StateChange{{ID: holders[i], State: cmap.Decommission}}))
				wire.Store(0)
				n.tendAll(3)
				if got := wire.Load(); c.shrink && got > size/10 || !c.shrink && got < size {
					t.Errorf("%s of a shard of %d bytes took %d on the network", step, size, got)
				}
				n.check(set, c.data)
			}
			replaceHolder("the move", false)
			replaceHolder("the rebuild", true)
		})
	}
}

func TestACompressedOrderKeepsTheReceiversError(t *testing.T) {
	n := newTown(t, 3, 1)
	set := n.encode(1, 2, 1, bodies(1, 2, testSize))
	out, err := n.nodes[worker].openThere(t.Context(), n.cluster.Load().Holders(set)[0], order{set.Volume(0), testSize, forEncoding}, true)
	if err == nil {
		defer out.Abort()
		err = out.Finish(t.Context())
	}
	if !ais.IsKind(err, ais.Exists) {
		t.Errorf("writing a shard twice: got %v, want kind Exists", err)
	}
}
