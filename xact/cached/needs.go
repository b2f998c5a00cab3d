package cached

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/cached/readcount"
)

// Needs is what the kinds need from their node.
type Needs struct {
	Cache Cache
	Disks Disks
	// Usage returns the usage of buckets in the whole cluster, in their order.
	Usage func(ctx context.Context, buckets []*ais.Bucket) ([]ais.BucketUsage, error)
	NewID func() string
}

// Cache holds the copies of cached buckets.
type Cache interface {
	// Fetch gives a key a fresh copy at its home, and returns the bytes that it has stored.
	Fetch(ctx context.Context, b *ais.Bucket, key string) (int64, error)
	// Refresh drops the copy of a key at its home unless the backend still has that object.
	Refresh(ctx context.Context, b *ais.Bucket, key string) error
	// Reads returns the reads of a bucket that this target has served.
	Reads(b *ais.Bucket) *readcount.Table
	// Evictable reports whether one of this target's keys has a copy.
	Evictable(ctx context.Context, b *ais.Bucket, key string) (bool, error)
	// Evict deletes such a copy, and reports whether there was one.
	Evict(ctx context.Context, b *ais.Bucket, key string) (bool, error)
}

// Disks are this target's disks.
type Disks interface{ Space() []Space }

// Space is the state of a disk, in bytes.
type Space struct {
	Total, Free, Reserve int64
	Live                 int64
	Dead                 int64 // which vacuum will free
}
