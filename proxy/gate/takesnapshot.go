package gate

import (
	"context"

	"github.com/ais/ais"
)

const (
	createSnapshot = "ais:CreateSnapshot"
	deleteSnapshot = "ais:DeleteSnapshot"
)

// Snapshots takes and removes the snapshots of buckets.
type Snapshots interface {
	Take(ctx context.Context, b *ais.Bucket, name string) (ais.Snapshot, error)
	Remove(ctx context.Context, b *ais.Bucket, name string) error
}

// Snapshots returns the snapshots of a bucket, oldest first. The slice belongs to the bucket.
func (c *Caller) Snapshots(b *ais.Bucket) ([]ais.Snapshot, error) {
	if err := c.AllowDescribe(b); err != nil {
		return nil, err
	}
	return b.Snapshots, nil
}

// TakeSnapshot takes a snapshot of a bucket.
func (c *Caller) TakeSnapshot(b *ais.Bucket, name string) (ais.Snapshot, error) {
	if err := c.Allow(createSnapshot, Resource{Bucket: b}); err != nil {
		return ais.Snapshot{}, err
	}
	if err := ais.CheckSnapshotName(b.Name, name); err != nil {
		return ais.Snapshot{}, err
	}
	if b.Versioning != ais.VersioningEnabled && !b.Cached() { // Take says why a cached bucket has none
		return ais.Snapshot{}, ais.NounErrorf(ais.Invalid, ais.NounSnapshot,
			"snapshots need versioning: run 'ais bucket props %[1]s undo=7d', which frees old versions after that time, or 'ais bucket props %[1]s versioning=enabled'", b.Name)
	}
	return c.gate.config.Snapshots.Take(c.ctx, b, name)
}

// RemoveSnapshot removes a snapshot of a bucket.
func (c *Caller) RemoveSnapshot(b *ais.Bucket, name string) error {
	if err := c.allowRemoveSnapshot(b); err != nil {
		return err
	}
	return c.gate.config.Snapshots.Remove(c.ctx, b, name)
}

func (c *Caller) allowRemoveSnapshot(b *ais.Bucket) error {
	if err := c.Allow(deleteSnapshot, Resource{Bucket: b}); err != nil {
		return err
	}
	if b.Undo() > 0 && c.Admin() != nil { // a removal cannot be undone
		return ais.NounErrorf(ais.Denied, ais.NounKey, "bucket %q has undo, so only a root key or the policy admin may remove its snapshots", b.Name)
	}
	return nil
}
