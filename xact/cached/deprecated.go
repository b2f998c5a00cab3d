package cached

import (
	"context"
	"math"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/cached/readcount"
)

// ParameterForget is accepted by evict, and changes nothing.
//
// Deprecated: an eviction leaves nothing to forget.
const ParameterForget = "forget"

// Copies are the local objects of cached buckets. Times are Unix nanoseconds.
//
// Deprecated: use Cache.
type Copies interface {
	Fetch(ctx context.Context, b *ais.Bucket, key string) (int64, error)
	Refresh(ctx context.Context, b *ais.Bucket, key string) error
	// Filled returns when the copy of one of this target's keys was made, or 0.
	Filled(ctx context.Context, b *ais.Bucket, key string) (int64, error)
	// Evict deletes such a copy if it was made at or before a time, and reports whether it did. forget is always set.
	Evict(ctx context.Context, b *ais.Bucket, key string, until int64, forget bool) (bool, error)
	// Compare is not called.
	Compare(ctx context.Context, b *ais.Bucket, prefix string, selected func(key string) bool) error
	// CompareLater is not called.
	CompareLater(id ais.BucketID)
}

// withReleased lets the deprecated field stand in for Cache.
func (n Needs) withReleased() Needs {
	if n.Cache == nil {
		n.Cache = releasedCopies{n.Copies}
	}
	return n
}

type releasedCopies struct{ Copies }

func (c releasedCopies) Evict(ctx context.Context, b *ais.Bucket, key string) (bool, error) {
	return c.Copies.Evict(ctx, b, key, math.MaxInt64, true)
}

func (c releasedCopies) Evictable(ctx context.Context, b *ais.Bucket, key string) (bool, error) {
	filled, err := c.Filled(ctx, b, key)
	return filled != 0, err
}

// Reads returns an empty table, so that no copy is hot.
func (releasedCopies) Reads(*ais.Bucket) *readcount.Table { return new(readcount.Table) }
