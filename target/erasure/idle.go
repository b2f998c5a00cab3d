package erasure

import (
	"slices"
	"sync"
	"time"

	"github.com/ais/ais/internal/transport"
)

// A stream stays open for the next shard, because a TLS handshake costs as much CPU as sending a small one.
const (
	// idleMost is how many idle streams a sender keeps, and about how many a holder does. They count in writesMost and
	// arrivalsMost.
	idleMost = 64
	// A holder ends a stream after idleLimit without an order. A sender uses none that has been idle for half as long.
	idleLimit = 6 * time.Second
)

// destination is where a stream leads.
type destination struct {
	address transport.Address
	route   string
}

// idleStreams is the streams whose holders wait for another order. The zero value is ready, and safe for concurrent use.
type idleStreams struct {
	mu  sync.Mutex
	all []idleStream // the oldest first
}

type idleStream struct {
	transport.Stream
	to    destination
	since time.Time
}

// take returns the newest stream to a destination, or nil.
func (p *idleStreams) take(to destination) transport.Stream {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, idle := range slices.Backward(p.all) {
		if idle.to == to && time.Since(idle.since) < idleLimit/2 {
			p.all = slices.Delete(p.all, i, i+1)
			return idle.Stream
		}
	}
	return nil
}

// put adds a stream, and closes the oldest if there are too many.
func (p *idleStreams) put(to destination, st transport.Stream) {
	var oldest transport.Stream
	p.mu.Lock()
	if len(p.all) == idleMost {
		oldest = p.all[0].Stream
		p.all = slices.Delete(p.all, 0, 1)
	}
	p.all = append(p.all, idleStream{Stream: st, to: to, since: time.Now()})
	p.mu.Unlock()
	if oldest != nil {
		_ = oldest.Close() // nothing is in transit
	}
}
