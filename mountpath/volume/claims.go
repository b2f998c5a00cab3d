package volume

import (
	"context"
	"sync"

	"github.com/ais/ais"
)

// placeClaims are the places in data shards that calls of Take are about to list. A place that is listed twice counts
// as dead once, and a fresh set would then seem to have garbage. The zero value is ready for use.
type placeClaims struct {
	mu    sync.Mutex
	until map[place]chan struct{} // closed when the claim ends
}

// claim waits until no other call has any of the places, and then claims all of them.
func (c *placeClaims) claim(ctx context.Context, all []taken) (release func(), err error) {
	ended := make(chan struct{})
	for other := c.try(all, ended); other != nil; other = c.try(all, ended) {
		select {
		case <-other:
		case <-ctx.Done():
			return nil, ais.Errorf(ais.Canceled, "take references: %w", ctx.Err())
		}
	}
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		for i := range all {
			delete(c.until, all[i].at)
		}
		close(ended)
	}, nil
}

// try claims all places, or none and returns the end of a claim that is in the way.
func (c *placeClaims) try(all []taken, ended chan struct{}) (other chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range all {
		if other = c.until[all[i].at]; other != nil {
			return other
		}
	}
	if c.until == nil {
		c.until = map[place]chan struct{}{}
	}
	for i := range all {
		c.until[all[i].at] = ended
	}
	return nil
}
