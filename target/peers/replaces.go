package peers

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target/replica"
)

// Successor is implemented by a Receiver that also answers Courier.Replaces.
type Successor interface {
	Replaces(ctx context.Context, from ais.NodeID, q *replica.Words) (*replica.Worded, error)
}

var replacesCall = rpc.Method[replacesRequest, replacesReply]{Path: "/courier/replaces", Rule: heavyRule, Malformed: ais.Unavailable}

// Replaces asks for a node's words on those slots whose former replicas it no longer needs. Only their Map and Home are
// set.
func (c *Courier) Replaces(ctx context.Context, to ais.NodeID, q *replica.Words) (*replica.Worded, error) {
	reply, err := replacesCall.Call(ctx, rpc.CallerFunc(c.callVersioned), to, replacesRequest{Map: q.Map, Copies: q.Copies, Slots: q.Slots.AppendTo(nil)})
	if err != nil {
		return nil, err
	}
	out := &replica.Worded{Empty: &ais.SlotSet{}}
	for _, s := range reply.Slots {
		out.Words = append(out.Words, replica.SlotWord{Slot: s.Slot, Word: replica.Word{Map: s.Map, Home: s.Home}})
	}
	return out, nil
}

func replacesRoute(s Successor) rpc.Route {
	return replacesCall.Handle(func(ctx context.Context, from ais.NodeID, q replacesRequest) (reply replacesReply, _ error) {
		slots, err := ais.ReadSlotSet(q.Slots)
		if err != nil {
			return reply, err
		}
		answer, err := s.Replaces(ctx, from, &replica.Words{Map: q.Map, Copies: q.Copies, Slots: slots})
		if err != nil {
			return reply, err
		}
		for _, w := range answer.Words {
			reply.Slots = append(reply.Slots, replacedSlot{Slot: w.Slot, Map: w.Word.Map, Home: w.Word.Home})
		}
		return reply, nil
	})
}
