package cache

import (
	"context"

	"github.com/ais/ais"
)

// This node must be the home of the keys that the methods in this file get. Times are Unix nanoseconds.

// Filled returns when the copy of a key was fetched or written, or 0 if none can be served.
func (c *Cache) Filled(ctx context.Context, b *ais.Bucket, key string) (int64, error) {
	_, m, err := c.copyOf(ctx, b, key)
	if h := c.home.Load(); h != nil && h.bypasses(err) {
		return 0, nil
	}
	return m.filled, err
}

// Evict deletes the copy of a key if it was filled at or before a time, and reports whether it did. It leaves a placeholder for
// Compare. With forget it leaves nothing, and so ends a conflict.
func (c *Cache) Evict(ctx context.Context, b *ais.Bucket, key string, until int64, forget bool) (evicted bool, err error) {
	h, err := c.own()
	if err != nil {
		return false, err
	}
	if forget { // a running fill would pass the conflict on
		unlock, err := h.keys.lock(ctx, keyID{b.ID, key})
		if err != nil {
			return false, err
		}
		defer unlock()
	}
	err = h.records.change(ctx, b, key, func(record *ais.Object) (err error) {
		switch m, marked := markOf(record); {
		case !marked || m.filled > until:
			return nil
		case forget:
			err = h.records.remove(ctx, b, record)
		default:
			_, err = h.records.retire(ctx, b, record)
		}
		if evicted = err == nil && !isPlaceholder(record); evicted {
			c.countersOf(b).evictedBytes.Add(record.Size)
		}
		return err
	})
	return evicted, err
}
