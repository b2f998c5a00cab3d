package cache

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/cached/readcount"
)

// Reads returns this node's count of the reads of a bucket.
func (c *Cache) Reads(b *ais.Bucket) *readcount.Table { return &c.countersOf(b).reads }

// Evictable reports whether a key of this home has a copy that can be served.
func (c *Cache) Evictable(ctx context.Context, b *ais.Bucket, key string) (bool, error) {
	o, err := c.copyOf(ctx, b, key)
	if h := c.home.Load(); h != nil && h.bypasses(err) {
		return false, nil
	}
	return o != nil, err
}

// Evict deletes the copy of a key of this home, and reports whether there was one. It also deletes a corrupt copy or a placeholder.
func (c *Cache) Evict(ctx context.Context, b *ais.Bucket, key string) (evicted bool, err error) {
	h, err := c.own()
	if err != nil {
		return false, err
	}
	for range triesMax {
		evicted, err = h.evict(ctx, b, key)
		if !overtaken(err) {
			return evicted, err
		}
	}
	return false, ais.Errorf(ais.Unavailable, "the key keeps changing")
}

func (h *home) evict(ctx context.Context, b *ais.Bucket, key string) (evicted bool, err error) {
	o, err := h.unlimited.Stat(ctx, b, key, nil)
	switch {
	case ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket:
		return false, nil
	case ais.IsKind(err, ais.Corrupt):
		return false, h.drop(ctx, b, key, ais.Stamp{})
	case err != nil:
		return false, err
	}
	if _, marked := markOf(o); !marked {
		return false, nil
	}
	if err := h.drop(ctx, b, key, o.Modified); err != nil || isPlaceholder(o) {
		return false, err
	}
	h.cache.countersOf(b).evictedBytes.Add(o.Size)
	return true, nil
}
