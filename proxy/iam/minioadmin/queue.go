package minioadmin

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/minioenvelope"
)

// queuedMax is how many requests a queue holds. One more is refused.
const queuedMax = 64

// queue runs one key derivation at a time, because each takes 64 MiB and tens of milliseconds.
type queue struct{ admitted, running chan struct{} }

func newQueue() queue {
	return queue{admitted: make(chan struct{}, queuedMax), running: make(chan struct{}, 1)}
}

func (q queue) derive(ctx context.Context, secret string, salt []byte, a minioenvelope.Algorithm) (*minioenvelope.Envelope, error) {
	select {
	case q.admitted <- struct{}{}:
		defer func() { <-q.admitted }()
	default:
		return nil, ais.Errorf(ais.Unavailable, "too many encrypted admin requests are waiting: try again")
	}
	select {
	case q.running <- struct{}{}:
		defer func() { <-q.running }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return minioenvelope.New(secret, salt, a)
}
