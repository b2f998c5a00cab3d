package client

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/ais/ais/internal/restwire"
)

// Undo has the calls for what the undo of buckets keeps.
type Undo struct{ Client *Client }

// Erase deletes a version for good, even if undo keeps it. Only an administrator may.
func (u Undo) Erase(ctx context.Context, bucket, name, version string) error {
	query := url.Values{"version": {version}, "erase": {"true"}}
	_, err := u.Client.do(ctx, &call{method: http.MethodDelete, path: objectPath(bucket, name), query: query})
	return err
}

// RemovedBuckets lists the caller's removed buckets, or for an administrator all.
func (u Undo) RemovedBuckets(ctx context.Context) ([]RemovedBucket, error) {
	var list RemovedBucketList
	err := u.Client.json(ctx, http.MethodGet, "/v1/removed-buckets", nil, nil, &list)
	return list.Buckets, err
}

// UndeleteBucket brings back a removed bucket. The error is of kind Exists if its name is taken.
func (u Undo) UndeleteBucket(ctx context.Context, name string, which BucketUndelete) (*Bucket, error) {
	b := new(Bucket)
	return b, u.Client.json(ctx, http.MethodPost, restwire.BucketPath(name)+"/undelete", nil, which, b)
}

// EraseBucket gives up a removed bucket, whose data a job then deletes. Only an administrator may.
func (u Undo) EraseBucket(ctx context.Context, name string, which BucketErase) error {
	return u.Client.json(ctx, http.MethodPost, restwire.BucketPath(name)+"/erase", nil, which, nil)
}

// Rollback starts the job that returns a bucket to a snapshot or a time, or returns it if it is running.
func (u Undo) Rollback(ctx context.Context, bucket string, r Rollback) (*Xaction, error) {
	x := new(Xaction)
	return x, u.Client.json(ctx, http.MethodPost, restwire.BucketPath(bucket)+"/rollback", nil, r, x)
}

// PreviewRollback returns one page of what a rollback would change. after is "", or Next of the previous page.
func (u Undo) PreviewRollback(ctx context.Context, bucket string, r Rollback, after string) (*RollbackPage, error) {
	query := url.Values{"prefix": {r.Prefix}, "after": {after}}
	if r.Snapshot != "" {
		query.Set("snapshot", r.Snapshot)
	}
	if !r.To.IsZero() {
		query.Set("to", r.To.UTC().Format(time.RFC3339Nano))
	}
	page := new(RollbackPage)
	return page, u.Client.json(ctx, http.MethodGet, restwire.BucketPath(bucket)+"/rollback", query, nil, page)
}
