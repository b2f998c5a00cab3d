package miniodrive

import (
	"slices"
	"sync"

	"github.com/ais/ais/internal/lru"
)

const (
	cachedBatchesMax = 12
	cachedStepsMin   = 2048 // a smaller folder is cheap to read again
	cachedObjectsMax = 2 * metadataMax
)

// cache keeps each page of a listing from reading a large folder again, and each read of a version from decoding all others.
type cache struct {
	objects *lru.Cache[string, *Object]

	mu      sync.Mutex
	batches []*batch // at most one of a folder; the least recently used first
}

// Cached returns a view of the drive that assumes that no file changes. It is closed with d.
func (d *Drive) Cached() *Drive {
	view := *d
	view.cache = &cache{objects: lru.New[string, *Object](cachedObjectsMax)}
	return &view
}

// batch returns a batch that covers a step, or nil. c may be nil.
func (c *cache) batch(folder string, s step) *batch {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, b := range c.batches {
		if b.folder == folder && b.covers(s) {
			c.putLast(b)
			return b
		}
	}
	return nil
}

func (c *cache) addBatch(b *batch) {
	if c == nil || len(b.steps) < cachedStepsMin {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.putLast(b)
}

func (c *cache) putLast(b *batch) {
	c.batches = slices.DeleteFunc(c.batches, func(other *batch) bool { return other.folder == b.folder })
	c.batches = append(c.batches, b)
	if len(c.batches) > cachedBatchesMax {
		c.batches = slices.Delete(c.batches, 0, 1)
	}
}
