package node

import (
	"context"
	"errors"
	"testing"

	"github.com/ais/ais/cmap/control"
)

// A sole voter elects itself as soon as Raft runs, which can be before the node has built the parts that a primary uses.
func TestElectionBeforeTheNodeIsWired(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	start(t, cfg).stop()

	n, g := unborn(cfg), newGroup(t.Context())
	defer func() {
		g.fail(context.Canceled)
		if err := errors.Join(g.wait(), n.close()); err != nil {
			t.Errorf("stopping the half-started primary: %v", err)
		}
	}()
	if err := errors.Join(n.lock(), n.openDir(g), n.startReplica(g)); err != nil {
		t.Fatal(err)
	}
	// Only a serving primary records the node's new incarnation.
	if err := n.state.Await(g.ctx, func(v *control.View) bool {
		self, ok := v.Map().Node(n.dir.Record.Node)
		return ok && self.Epoch == n.epoch()
	}); err != nil {
		t.Fatal(err)
	}
	if n.dispatch != nil { // had its duties started, they would have crashed on it
		t.Error("the node is wired already, so the test proves nothing")
	}
}
