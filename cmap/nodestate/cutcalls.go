package nodestate

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/flow"
)

// cutAfter leaves a node that stops in good order the time to answer. It also covers the callers that chose the node
// under the map before.
const cutAfter = time.Second

// CutCallsToStopped ends the calls that wait for a node once the map says that it serves nothing, until ctx ends. A frozen
// node keeps its connections open, so a call without a deadline would wait for ever.
//
// The calls of each such node are cut once. Probes, joins and reads of former replicas are meant for nodes that are down or
// out, and still reach them: the handshake of their new connection shows whether the node runs.
func (s *State) CutCallsToStopped(ctx context.Context, network *nodenet.Network) error {
	var cuts sync.WaitGroup
	defer cuts.Wait()
	before := s.Map()
	return s.Follow(ctx, func(v *control.View) error {
		now := v.Map()
		if now == before {
			return nil
		}
		for _, n := range before.Nodes() {
			if serves(before, n.ID) && !serves(now, n.ID) {
				cuts.Go(func() { s.cutCalls(ctx, network, n.ID) })
			}
		}
		before = now
		return nil
	})
}

func (s *State) cutCalls(ctx context.Context, network *nodenet.Network, id ais.NodeID) {
	if flow.Sleep(ctx, cutAfter) != nil || serves(s.Map(), id) {
		return
	}
	if e, err := network.Endpoint(); err == nil { // without one there are no calls
		e.CutCalls(id)
	}
}

func serves(m *cmap.Map, id ais.NodeID) bool {
	n, known := m.Node(id)
	return known && !n.Still()
}
