package membership

import (
	"testing"
	"testing/synctest"

	"github.com/ais/ais/internal/testing/nodetest"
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
