package node

import (
	"context"
	"errors"
	"testing"

	"github.com/ais/ais/control"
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
	var err error
	if n.record, _, err = readRecord(cfg.Dir); err != nil {
		t.Fatal(err)
	}
	n.closers = append(n.closers, n.closeLog)
	if err := errors.Join(n.openLog(), n.identify(g.ctx), n.beginEpoch(g.ctx), n.startReplica(g)); err != nil {
		t.Fatal(err)
	}
	// Only a serving primary records the node's new incarnation.
	if err := n.await(g.ctx, func(v *control.View) bool {
		self, ok := v.Map().Node(n.record.Node)
		return ok && self.Epoch == n.epoch()
	}); err != nil {
		t.Fatal(err)
	}
	if n.dispatch != nil { // had its duties started, they would have crashed on it
		t.Error("the node is wired already, so the test proves nothing")
	}
}
