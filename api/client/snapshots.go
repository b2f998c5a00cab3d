package client

import (
	"context"
	"net/http"
	"net/url"
)

// BucketSnapshots returns the snapshots of a bucket, oldest first.
func (c *Client) BucketSnapshots(ctx context.Context, bucket string) ([]BucketSnapshot, error) {
	var list BucketSnapshotList
	err := c.json(ctx, http.MethodGet, bucketPath(bucket)+"/snapshots", nil, nil, &list)
	return list.Snapshots, err
}

// CreateBucketSnapshot takes a snapshot of a versioned bucket. The calls that read objects take BUCKET@NAME as a bucket.
func (c *Client) CreateBucketSnapshot(ctx context.Context, bucket, name string) (*BucketSnapshot, error) {
	s := new(BucketSnapshot)
	return s, c.json(ctx, http.MethodPost, bucketPath(bucket)+"/snapshots", nil, BucketSnapshotCreate{Name: name}, s)
}

// DeleteBucketSnapshot removes a snapshot of a bucket.
func (c *Client) DeleteBucketSnapshot(ctx context.Context, bucket, name string) error {
	return c.json(ctx, http.MethodDelete, bucketPath(bucket)+"/snapshots/"+url.PathEscape(name), nil, nil, nil)
}
