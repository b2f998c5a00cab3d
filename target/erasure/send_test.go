package erasure

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/shard"
)

// tamperer is a network that counts its streams, and may change their frames.
type tamperer struct {
	transport.Network
	opened  atomic.Int32
	corrupt atomic.Bool // a bit of each body flips
}

func (n *town) tamper(id ais.NodeID) *tamperer {
	network := &tamperer{Network: n.nodes[id].opt.Network}
	n.nodes[id].opt.Network = network
	return network
}

func (n *tamperer) Open(ctx context.Context, to transport.Address, route string) (transport.Stream, error) {
	n.opened.Add(1)
	st, err := n.Network.Open(ctx, to, route)
	return tamperedStream{st, n}, err
}

type tamperedStream struct {
	transport.Stream
	network *tamperer
}

func (s tamperedStream) Send(ctx context.Context, header, payload []byte) error {
	if len(payload) >= shard.Align && s.network.corrupt.Load() {
		payload = slices.Clone(payload)
		payload[100] ^= 1
	}
	return s.Stream.Send(ctx, header, payload)
}

func TestShardsShareStreams(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 3, 1)
		network := n.tamper(worker)
		data := bodies(1, 2, shard.Align)
		encode := func(when string, wantOpened int32) {
			t.Helper()
			n.check(n.encode(worker, 2, 1, data), data)
			if got := network.opened.Swap(0); got != wantOpened {
				t.Errorf("%s: %d streams were opened, want %d", when, got, wantOpened)
			}
		}
		encode("at first", 3)
		encode("again", 0)

		n.nodes[2].stop()
		n.start(2)
		encode("after a holder's restart", 1)

		<-time.After(2 * idleLimit)
		if idle := n.nodes[3].idleServed.Load(); idle != 0 {
			t.Errorf("a holder still serves %d idle streams", idle)
		}
		encode("after a pause", 3)
	})
}

func TestAShardThatChangesInTransitIsRefused(t *testing.T) {
	for _, transfer := range []string{"move", "rebuild"} {
		t.Run(transfer, func(t *testing.T) {
			n := newTown(t, 4, 1)
			var networks []*tamperer
			for id := range n.nodes {
				networks = append(networks, n.tamper(id))
			}
			data := bodies(1, 2, testSize)
			set := n.encode(1, 2, 1, data)
			holders := n.cluster.Load().Holders(set)
			i := slices.IndexFunc(holders, func(id ais.NodeID) bool { return id != 1 }) // node 1 needs the set
			v := set.Volume(i)
			wantCopies := 1
			if transfer == "move" {
				n.become(n.cluster.Load().SetStates([]cmap.StateChange{{ID: holders[i], State: cmap.Decommission}}))
			} else {
				shelf, _ := n.nodes[holders[i]].shelfOf(v)
				if err := shelf.Folder.Remove(v); err != nil {
					t.Fatal(err)
				}
				wantCopies = 0
			}
			for _, network := range networks {
				network.corrupt.Store(true)
			}
			n.tendAll(2)
			if copies, atHolder := n.has(v); copies != wantCopies || atHolder {
				t.Fatalf("got %d copies, at the holder: %t; want %d, and none at the holder", copies, atHolder, wantCopies)
			}

			for _, network := range networks {
				network.corrupt.Store(false)
			}
			n.tendAll(4)
			n.check(set, data)
		})
	}
}
