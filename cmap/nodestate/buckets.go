package nodestate

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
)

// Buckets returns all buckets.
func (s *State) Buckets() []*ais.Bucket { return s.View().Buckets() }

// BucketByID finds a bucket.
func (s *State) BucketByID(id ais.BucketID) (*ais.Bucket, bool) { return s.View().BucketByID(id) }

// Bucket finds a bucket that another node has seen at a revision. The error is StaleMap if this node has not
// applied that revision yet, and NotFound if the bucket has been deleted.
func (s *State) Bucket(id ais.BucketID, revision ais.ControlIndex) (*ais.Bucket, error) {
	view := s.View()
	b, ok := view.BucketByID(id)
	switch {
	case ok && b.Revision >= revision:
		return b, nil
	case view.Index() < revision:
		return nil, ais.Errorf(ais.StaleMap, "node %s is at control index %d, but bucket %d was changed at %d", s.self, view.Index(), id, revision)
	}
	return nil, bucketGone()
}

func bucketGone() error {
	return ais.NounErrorf(ais.NotFound, ais.NounBucket, "the bucket no longer exists")
}

// BucketOpen returns nil if a bucket accepts writes.
func (s *State) BucketOpen(id ais.BucketID) error {
	b, ok := s.BucketByID(id)
	if !ok || control.IsRestorable(b) {
		return bucketGone()
	}
	if b.Deleting {
		return ais.NounErrorf(ais.Unavailable, ais.NounBucket, "bucket %q is being deleted", b.Name)
	}
	return nil
}

// FreezeMax is how long the writes of a bucket wait for a snapshot. It covers the failover of a silent node.
const FreezeMax = 15 * time.Second

// AwaitThaw waits for the end of the freeze that b has.
func (s *State) AwaitThaw(ctx context.Context, b *ais.Bucket) error {
	ctx, cancel := context.WithTimeout(ctx, FreezeMax)
	defer cancel()
	err := s.Await(ctx, func(v *control.View) bool {
		now, ok := v.BucketByID(b.ID)
		return !ok || now.Freeze == nil
	})
	if err != nil {
		return ais.NounErrorf(ais.Unavailable, ais.NounSnapshot, "a snapshot of bucket %q is being taken", b.Name)
	}
	return s.BucketOpen(b.ID)
}

// Copies returns how many copies a bucket keeps.
func (s *State) Copies(b *ais.Bucket) int { return s.View().Copies(b) }

// CopiesOf is Copies by id. A deleted bucket has the cluster's default.
func (s *State) CopiesOf(id ais.BucketID) int {
	view := s.View()
	b, ok := view.BucketByID(id)
	if !ok {
		b = &ais.Bucket{}
	}
	return view.Copies(b)
}

// Compressed reports whether new content of a bucket is to be compressed.
func (s *State) Compressed(id ais.BucketID) bool {
	b, ok := s.View().BucketByID(id)
	return ok && b.Compression == ais.CompressionZstd
}

// Withholds reports whether the objects of a bucket that only a returning disk has are kept. Nothing could read the
// chunks of a block device from there.
func (s *State) Withholds(id ais.BucketID) bool {
	view := s.View()
	b, ok := view.BucketByID(id)
	return ok && view.Level() >= feature.WithheldObjects && !control.IsErased(b) && !control.IsDeviceBucket(b.Name)
}

// Applying records the view whose map the target is about to get, which may be before View returns it. An older view
// than the last is ignored. It returns the newest that it has recorded.
func (s *State) Applying(v *control.View) *control.View {
	for old := s.applying.Load(); old == nil || old.Index() < v.Index(); old = s.applying.Load() {
		s.applying.CompareAndSwap(old, v)
	}
	return s.applying.Load()
}

// Applied returns the newest view, which is never older than the map of this node's target.
func (s *State) Applied() *control.View {
	view := s.View()
	if v := s.applying.Load(); v != nil && v.Index() > view.Index() {
		return v
	}
	return view
}

// CopyHistories returns the changes of copy counts in the view of Applying, so they are never older than the target's
// map. Applying must have been called.
func (s *State) CopyHistories() map[ais.BucketID]*ais.CopyHistory {
	return s.applying.Load().CopyHistories()
}

// PlainCopyCounts returns the copy counts of the buckets that have no history, in the same view as CopyHistories.
func (s *State) PlainCopyCounts() uint32 { return s.applying.Load().PlainCopyCounts() }
