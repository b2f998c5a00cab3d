package client

import (
	"context"
	"net/http"
)

// Usage returns the objects, versions and bytes of a bucket, and its quota.
func (c *Client) Usage(ctx context.Context, bucket string) (*Usage, error) {
	u := new(Usage)
	return u, c.json(ctx, http.MethodGet, bucketPath(bucket)+"/usage", nil, nil, u)
}
