package courier

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/replica"
)

// Successor is implemented by a Receiver that also answers Courier.Replaces.
type Successor interface {
	Replaces(ctx context.Context, from ais.NodeID, q *replica.Words) (*replica.Worded, error)
}

var replacesCall = rpc.Method[*replica.Words, *replica.Worded]{Path: "/courier/replaces", Rule: heavyRule,
	Request: layout(replica.DecodeWords), Reply: layout(replica.DecodeWorded), Malformed: ais.Unavailable}

// Replaces asks for a node's words on those slots whose former replicas it no longer needs. A node of an older release
// answers NotFound.
func (c *Courier) Replaces(ctx context.Context, to ais.NodeID, q *replica.Words) (*replica.Worded, error) {
	return replacesCall.Call(ctx, caller{c}, to, q)
}
