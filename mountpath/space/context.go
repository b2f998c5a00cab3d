package space

import "context"

type priorityKey struct{}

// Raise returns a context whose writes have at least the priority p. It is for work that passes through the code of
// ordinary writes, such as finishing a write that some replicas already have.
func Raise(ctx context.Context, p Priority) context.Context {
	return context.WithValue(ctx, priorityKey{}, max(p, PriorityOf(ctx)))
}

// PriorityOf returns the priority that Raise has set, or Client.
func PriorityOf(ctx context.Context) Priority {
	p, _ := ctx.Value(priorityKey{}).(Priority)
	return p
}
