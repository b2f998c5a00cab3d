package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

	"github.com/ais/ais/internal/restwire"
)

// Changes returns the page of a bucket's change feed after a cursor. The empty cursor starts with all that the bucket
// holds, and a limit of 0 means 1,000, which is the most. ais.IsCursorExpired recognizes the error of an expired cursor.
func (c *Client) Changes(ctx context.Context, bucket, cursor string, limit int) (*ChangePage, error) {
	query := url.Values{}
	if cursor != "" {
		query.Set("cursor", cursor)
	}
	if limit != 0 {
		query.Set("limit", strconv.Itoa(limit))
	}
	page := new(ChangePage)
	return page, c.json(ctx, http.MethodGet, restwire.BucketPath(bucket)+"/changes", query, nil, page)
}
