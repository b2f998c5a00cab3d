package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

	"github.com/ais/ais/internal/restwire"
)

// BucketSnapshots returns the snapshots of a bucket, oldest first.
func (c *Client) BucketSnapshots(ctx context.Context, bucket string) ([]BucketSnapshot, error) {
	var list BucketSnapshotList
	err := c.json(ctx, http.MethodGet, restwire.BucketPath(bucket)+"/snapshots", nil, nil, &list)
	return list.Snapshots, err
}

// CreateBucketSnapshot takes a snapshot of a versioned bucket. The calls that read objects take BUCKET@NAME as a bucket.
func (c *Client) CreateBucketSnapshot(ctx context.Context, bucket, name string) (*BucketSnapshot, error) {
	s := new(BucketSnapshot)
	return s, c.json(ctx, http.MethodPost, restwire.BucketPath(bucket)+"/snapshots", nil, BucketSnapshotCreate{Name: name}, s)
}

// DeleteBucketSnapshot removes a snapshot of a bucket.
func (c *Client) DeleteBucketSnapshot(ctx context.Context, bucket, name string) error {
	return c.json(ctx, http.MethodDelete, restwire.BucketPath(bucket)+"/snapshots/"+url.PathEscape(name), nil, nil, nil)
}

// AddRetained adds the next page of a bucket's versions to sum. Begin with the zero Retained, and repeat while its Next
// is set. With sizes it reads all versions, and otherwise only those of the keys that were overwritten or deleted.
func (c *Client) AddRetained(ctx context.Context, bucket string, sizes bool, sum *Retained) error {
	query := url.Values{"after": {sum.Next}, "sizes": {strconv.FormatBool(sizes)}}
	var page Retained
	if err := c.json(ctx, http.MethodGet, restwire.BucketPath(bucket)+"/retained", query, nil, &page); err != nil {
		return err
	}
	sum.NoncurrentBytes += page.NoncurrentBytes
	sum.UndoBytes += page.UndoBytes
	sum.SnapshotBytes += page.SnapshotBytes
	sum.Next = page.Next
	if sum.Snapshots == nil {
		sum.Snapshots = map[string]SnapshotSpace{}
	}
	for name, more := range page.Snapshots {
		s := sum.Snapshots[name]
		s.Size += more.Size
		s.NoncurrentBytes += more.NoncurrentBytes
		s.ExclusiveBytes += more.ExclusiveBytes
		sum.Snapshots[name] = s
	}
	return nil
}
