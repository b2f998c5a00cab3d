package nodestate_test

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/test/nodetest"
)

func TestNoCallWaitsForANodeThatIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, ctx := nodetest.New(t, 3), t.Context()
		hang, probe := rpc.Method[rpc.None, rpc.None]{Path: "/hang"}, rpc.Method[rpc.None, rpc.None]{Path: "/probe"}
		thaw := make(chan struct{})
		for _, n := range c.Nodes {
			n.State.Handle(n.Mux,
				hang.Handle(func(context.Context, ais.NodeID, rpc.None) (rpc.None, error) { <-thaw; return rpc.None{}, nil }),
				probe.Handle(func(context.Context, ais.NodeID, rpc.None) (rpc.None, error) { return rpc.None{}, nil }))
		}
		c.Start()
		self := c.Nodes[0]
		var running sync.WaitGroup
		t.Cleanup(running.Wait)
		running.Go(func() { _ = self.State.CutCallsToStopped(ctx, self.Network) }) // it ends with the test
		via := self.Network.ByID()
		if _, err := via.CallInto(ctx, 2, probe.Path, nil, nil); err != nil { // this opens a trunk
			t.Fatal(err)
		}
		synctest.Wait()

		toDown, toAlive := make(chan error, 2), make(chan error, 1)
		running.Go(func() { _, err := via.Call(ctx, 2, hang.Path, nil); toDown <- err })
		running.Go(func() { _, err := via.CallInto(ctx, 2, hang.Path, nil, nil); toDown <- err })
		running.Go(func() { _, err := via.Call(ctx, 3, hang.Path, nil); toAlive <- err })
		synctest.Wait()
		c.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 2, State: cmap.Down}}})
		if err := flow.Sleep(ctx, 2*time.Second); err != nil {
			t.Error(err)
		}
		if len(toDown) != 2 {
			t.Errorf("%d of 2 calls to the node that is down have ended", len(toDown))
		}
		close(thaw)
		for range 2 {
			if err := <-toDown; !ais.IsKind(err, ais.Unavailable) {
				t.Errorf("a call to the node that is down: got %v, want kind Unavailable", err)
			}
		}
		if err := <-toAlive; err != nil {
			t.Errorf("a call to another node: %v", err)
		}
		if _, err := probe.Call(ctx, via, 2, rpc.None{}); err != nil {
			t.Errorf("a new call to the node, which runs although it is marked down: %v", err)
		}
	})
}
