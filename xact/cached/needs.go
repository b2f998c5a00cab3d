package cached

import (
	"context"

	"github.com/ais/ais"
)

// Needs is what the kinds need from their node.
type Needs struct {
	Copies Copies
	Disks  Disks
	// Usage returns the usage of buckets in the whole cluster, in their order.
	Usage func(ctx context.Context, buckets []*ais.Bucket) ([]ais.BucketUsage, error)
	NewID func() string
}

// Copies are the local objects of cached buckets. Times are Unix nanoseconds.
type Copies interface {
	// Fetch gives a key a fresh copy at its home, and returns the bytes that it has stored.
	Fetch(ctx context.Context, b *ais.Bucket, key string) (int64, error)
	// Refresh drops the copy of a key at its home unless the backend still has that object.
	Refresh(ctx context.Context, b *ais.Bucket, key string) error
	// Filled returns when the copy of one of this target's keys was made, or 0.
	Filled(ctx context.Context, b *ais.Bucket, key string) (int64, error)
	// Evict replaces such a copy by a placeholder if it was made at or before a time, and reports whether it did. With forget the
	// key keeps no placeholder.
	Evict(ctx context.Context, b *ais.Bucket, key string, until int64, forget bool) (bool, error)
	// Compare deletes this target's placeholders of the selected keys under a prefix, unless the backend has other content.
	Compare(ctx context.Context, b *ais.Bucket, prefix string, selected func(key string) bool) error
	// CompareLater does that for a whole bucket in the background, until it succeeds.
	CompareLater(id ais.BucketID)
}

// Disks are this target's disks.
type Disks interface{ Space() []Space }

// Space is the state of a disk, in bytes.
type Space struct {
	Total, Free, Reserve int64
	Live                 int64
	Dead                 int64 // which vacuum will free
}
