package restorecheck

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

// recallCall returns a Recollection of the calling node.
var recallCall = rpc.Method[rpc.None, Recollection]{Path: "/node/recall", Codec: rpc.JSON}

const recallMax = time.Second // the wait for peers at a start

// Recall asks the nodes at some addresses about this one. Those that are down are omitted.
func Recall(ctx context.Context, hosts []string, at func(host string) rpc.Caller) []Recollection {
	ctx, cancel := context.WithTimeout(ctx, recallMax)
	defer cancel()
	replies := flow.Map(len(hosts), flow.Unlimited, func(i int) []Recollection {
		r, err := recallCall.Call(ctx, at(hosts[i]), 0, rpc.None{})
		if err != nil {
			return nil
		}
		return []Recollection{r}
	})
	return slices.Concat(replies...)
}

// Probe asks one peer as Recall does.
func Probe(ctx context.Context, peer rpc.Caller) (Recollection, error) {
	return recallCall.Call(ctx, peer, 0, rpc.None{})
}

// RecallRoute answers Recall. state returns this node's map, its control index and the voters.
func (c *Checker) RecallRoute(state func() (*cmap.Map, ais.ControlIndex, []ais.SeatID)) rpc.Route {
	return recallCall.Handle(func(_ context.Context, from ais.NodeID, _ rpc.None) (Recollection, error) {
		m, index, voters := state()
		r := Recollection{Generation: m.Generation(), Index: index, Voters: voters}
		if caller, ok := m.Node(from); ok {
			r.Epoch = caller.Epoch
			r.Seat = caller.Seat
		}
		return r, nil
	})
}
