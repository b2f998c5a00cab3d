package minioadmin

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/minioenvelope"
)

// queuedMax is how many requests a queue holds. One more is refused.
const queuedMax = 64

// queue passes one request at a time to the deriver, so a request in another queue waits for at most one of these.
type queue struct {
	admitted, running chan struct{}
	deriver           deriver
}

func newQueue(d deriver) queue {
	return queue{admitted: make(chan struct{}, queuedMax), running: make(chan struct{}, 1), deriver: d}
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
	return q.deriver.derive(ctx, secret, salt, a)
}

// deriver runs one Argon2 at a time, because each takes 64 MiB that are in no share of the budget.
type deriver struct{ running chan struct{} }

func newDeriver() deriver { return deriver{running: make(chan struct{}, 1)} }

func (d deriver) derive(ctx context.Context, secret string, salt []byte, a minioenvelope.Algorithm) (*minioenvelope.Envelope, error) {
	if a == minioenvelope.PBKDF2AES {
		return minioenvelope.New(secret, salt, a)
	}
	select {
	case d.running <- struct{}{}:
		defer func() { <-d.running }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return minioenvelope.New(secret, salt, a)
}
