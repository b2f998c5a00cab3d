package cache

import (
	"context"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// fillsMax bounds the fills of a node. Further misses pass through unstored.
const fillsMax = 256

// keys lets one fill or one write at a time store a key.
type keys struct {
	mu    sync.Mutex
	held  map[keyID]*holder
	fills int
}

type keyID struct {
	bucket ais.BucketID
	name   string
}

type holder struct {
	fill *fill // nil for a write
	done chan struct{}
}

// lock takes a key for a write. It waits for other writes, and makes a fill give up its copy.
func (k *keys) lock(ctx context.Context, id keyID) (unlock func(), err error) {
	for {
		k.mu.Lock()
		other := k.held[id]
		if other == nil {
			defer k.mu.Unlock()
			return k.hold(id, nil), nil
		}
		k.mu.Unlock()
		if other.fill != nil {
			other.fill.abandon()
		}
		if !flow.Wait(ctx, other.done) {
			return nil, canceled(ctx)
		}
	}
}

// claim takes a key for a fill. If another fill has the key it returns that one. If it returns neither, the object cannot be stored now.
func (k *keys) claim(id keyID, f *fill) (running *fill, unlock func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if other := k.held[id]; other != nil {
		return other.fill, nil
	}
	if k.fills == fillsMax {
		return nil, nil
	}
	return nil, k.hold(id, f)
}

// filling returns the fill of a key, or nil.
func (k *keys) filling(id keyID) *fill {
	k.mu.Lock()
	defer k.mu.Unlock()
	if h := k.held[id]; h != nil {
		return h.fill
	}
	return nil
}

// hold needs mu.
func (k *keys) hold(id keyID, f *fill) (unlock func()) {
	if k.held == nil {
		k.held = map[keyID]*holder{}
	}
	h, fills := &holder{f, make(chan struct{})}, 0
	if f != nil {
		fills = 1
	}
	k.held[id], k.fills = h, k.fills+fills
	return func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		delete(k.held, id)
		k.fills -= fills
		close(h.done)
	}
}

func canceled(ctx context.Context) error { return ais.Errorf(ais.Canceled, "%w", context.Cause(ctx)) }
