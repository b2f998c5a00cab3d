package client

import (
	"context"
	"net/http"

	"github.com/ais/ais/internal/restwire"
)

// Usage returns the objects, versions and bytes of a bucket, and its quota.
func (c *Client) Usage(ctx context.Context, bucket string) (*Usage, error) {
	u := new(Usage)
	return u, c.json(ctx, http.MethodGet, restwire.BucketPath(bucket)+"/usage", nil, nil, u)
}

// ListTagged is List for the current versions that have all of some tags, each written as KEY=VALUE. With tags, q must ask for
// neither a delimiter nor versions.
func (c *Client) ListTagged(ctx context.Context, bucket string, tags []string, q ListQuery) (*ObjectPage, error) {
	query := q.values()
	for _, tag := range tags {
		query.Add("tag", tag)
	}
	page := new(ObjectPage)
	return page, c.json(ctx, http.MethodGet, restwire.BucketPath(bucket)+"/objects", query, nil, page)
}
