package client

import (
	"context"
	"net/http"

	"github.com/ais/ais/internal/restwire"
)

// Replication returns the state of a bucket's replication. The error is of kind NotFound if it is not replicated.
func (c *Client) Replication(ctx context.Context, bucket string) (*ReplicationStatus, error) {
	s := new(ReplicationStatus)
	return s, c.json(ctx, http.MethodGet, restwire.BucketPath(bucket)+"/replication", nil, nil, s)
}
