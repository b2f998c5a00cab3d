package membership

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/discovery"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/test/nodetest"
)

func TestHintsFindANewNodeButNotAnOldIncarnation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := nodetest.New(t, 2)
		self, peer := c.Nodes[0], c.Nodes[1].Peer.Node
		m := &Member{State: self.State, Config: Config{Network: self.Network}}

		const joinedMeanwhile = 9
		m.hintAddress(joinedMeanwhile, 1, "new:8001")
		if host, _ := self.Network.Find(joinedMeanwhile); host != "new:8001" {
			t.Errorf("a node that the map lacks is at %q, want new:8001", host)
		}

		known, _ := self.State.Map().Node(peer)
		m.hintAddress(peer, known.Epoch-1, "old:8001")
		if host, _ := self.Network.Find(peer); host == "old:8001" {
			t.Error("an earlier incarnation has replaced the address in the map")
		}
	})
}

func TestStrangerIsHeardOnlyIfItWasFoundAndThereIsNoLease(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		self := nodetest.New(t, 2).Nodes[0]
		found, other := transport.Peer{Node: 8}, transport.Peer{Node: 9}
		m := &Member{State: self.State, finder: &discovery.Finder{
			Missing: func() bool { return true },
			Found:   func(discovery.Status) {},
			Ask: func(context.Context) []discovery.Answer {
				return []discovery.Answer{{Status: discovery.Status{Node: found.Node, Phase: discovery.Member}}}
			},
		}}
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		if err := m.finder.Run(ctx); err != nil {
			t.Fatal(err)
		}

		if err := m.CheckSender(found); !ais.IsKind(err, ais.Denied) {
			t.Errorf("with a lease: got %v, want a refusal", err)
		}
		self.Expire()
		if err := m.CheckSender(found); err != nil {
			t.Errorf("without a lease: got %v, want nil", err)
		}
		if err := m.CheckSender(other); !ais.IsKind(err, ais.Denied) {
			t.Errorf("a node that was not found: got %v, want a refusal", err)
		}
	})
}
