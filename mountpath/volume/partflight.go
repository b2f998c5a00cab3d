package volume

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
)

// A client sends the parts of an upload at the same time, and all have the same key. If each kept the latch until its
// record was on all replicas, no two would share a sync. No part depends on another, and of two with one number the newer
// stamp wins in any order. So a part passes the latch on once it is stamped, and only other writes wait until it has ended.

// partFlights are the parts that have passed their latch on. The zero value is ready for use. mu is a leaf.
type partFlights struct {
	all  atomic.Int64 // spares other writes the lock
	mu   sync.Mutex
	keys map[latchKey]*partFlight
}

type partFlight struct {
	parts int
	ended chan struct{}
}

// begin is called under the latch of the key.
func (p *partFlights) begin(k latchKey) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.keys == nil {
		p.keys = map[latchKey]*partFlight{}
	}
	if p.keys[k] == nil {
		p.keys[k] = &partFlight{ended: make(chan struct{})}
	}
	p.keys[k].parts++
	p.all.Add(1)
}

func (p *partFlights) end(k latchKey) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all.Add(-1)
	f := p.keys[k]
	f.parts--
	if f.parts == 0 {
		close(f.ended)
		delete(p.keys, k)
	}
}

// of returns a channel that is closed when the parts of a key have ended, or nil if there are none.
func (p *partFlights) of(k latchKey) <-chan struct{} {
	if p.all.Load() == 0 {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	f := p.keys[k]
	if f == nil {
		return nil
	}
	return f.ended
}

// await is called under the latch of the key, so no further part begins.
func (p *partFlights) await(ctx context.Context, k latchKey) error {
	ended := p.of(k)
	if ended == nil {
		return nil
	}
	select {
	case <-ended:
		return nil
	case <-ctx.Done():
		return ais.Errorf(ais.Canceled, "waiting for another write of the key: %w", ctx.Err())
	}
}

// BeginPart is Begin for PreparePart alone. It does not wait for the parts that have called Pass.
func (s *Store) BeginPart(ctx context.Context, bucket ais.BucketID, name string) (*Tx, error) {
	return s.begin(ctx, bucket, name)
}

// BesideParts reports whether parts of the key are still being written. That is never so after Begin.
func (t *Tx) BesideParts() bool { return t.s.parts.of(latchKey{t.bucket, t.name}) != nil }

// Pass lets further parts of the key begin while the prepared one is written. Only End may follow, which Begin waits for.
func (t *Tx) Pass() {
	key := latchKey{t.bucket, t.name}
	t.passed = true
	t.s.parts.begin(key)
	t.s.latches.unlock(key)
}
