package gate

import (
	"context"

	"github.com/ais/ais"
)

// Feed reads change feeds.
type Feed interface {
	Changes(ctx context.Context, bucket ais.BucketID, cursor string, limit int) (*ais.ChangePage, error)
}

// Changes returns a page of a bucket's change feed. It needs the permissions for a listing that shows the same.
func (c *Caller) Changes(b *ais.Bucket, cursor string, limit int) (*ais.ChangePage, error) {
	actions := []string{ListBucket}
	if b.Versioning != ais.VersioningOff {
		actions = append(actions, "s3:ListBucketVersions")
	}
	if err := c.allowAll(b, actions); err != nil {
		return nil, err
	}
	return c.gate.config.Feed.Changes(c.ctx, b.ID, cursor, limit)
}
