package watch

import (
	"context"

	"github.com/ais/ais"
)

// Principals that are not users.
const (
	ByAnonymous = "Anonymous" // an unsigned request
	ByCluster   = "ais"       // a job or a lifecycle rule
)

// Requester identifies a request.
type Requester struct {
	Principal string // the user's canonical id
	SourceIP  string
	RequestID string
	Node      ais.NodeID // the node that served the request; 0 is this one
}

type requesterKey struct{}

// WithRequester returns a context that carries info.
func WithRequester(ctx context.Context, info Requester) context.Context {
	return context.WithValue(ctx, requesterKey{}, info)
}

// RequesterOf returns what WithRequester has added.
func RequesterOf(ctx context.Context) (Requester, bool) {
	info, ok := ctx.Value(requesterKey{}).(Requester)
	return info, ok
}
