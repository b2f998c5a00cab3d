package requester

import (
	"context"

	"github.com/ais/ais"
)

// Principals that are not users.
const (
	Anonymous = "Anonymous" // an unsigned request
	Cluster   = "ais"       // a job or a lifecycle rule
)

// Info identifies a request.
type Info struct {
	Principal string // the user's canonical id
	SourceIP  string
	RequestID string
	Node      ais.NodeID // the node that served the request; 0 is this one
}

type key struct{}

// With returns a context that carries info.
func With(ctx context.Context, info Info) context.Context { return context.WithValue(ctx, key{}, info) }

// From returns what With has added.
func From(ctx context.Context) (Info, bool) {
	info, ok := ctx.Value(key{}).(Info)
	return info, ok
}
