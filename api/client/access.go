package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/ais/ais/internal/restwire"
)

// AccessQuery asks whether a user has a permission.
type AccessQuery struct {
	User    string // a name, an access key, or "*" for an anonymous caller
	Action  string
	Bucket  string
	Key     string     // for a listing, its prefix
	Context url.Values // values of condition keys
}

// CheckAccess evaluates a request without sending it. A denial is no error.
func (c *Client) CheckAccess(ctx context.Context, q AccessQuery) (*AccessCheck, error) {
	query := url.Values{}
	for name, value := range map[string]string{"user": q.User, "action": q.Action, "bucket": q.Bucket, "key": q.Key, "context": q.Context.Encode()} {
		if value != "" {
			query.Set(name, value)
		}
	}
	out := new(AccessCheck)
	return out, c.json(ctx, http.MethodGet, "/v1/access", query, nil, out)
}

// Grants returns the grants in the policy of a bucket.
func (c *Client) Grants(ctx context.Context, bucket string) ([]Grant, error) {
	var out GrantList
	err := c.json(ctx, http.MethodGet, restwire.BucketPath(bucket)+"/grants", nil, nil, &out)
	return out.Grants, err
}

// Allow adds a grant to the policy of a bucket.
func (c *Client) Allow(ctx context.Context, bucket string, g Grant) (*GrantResult, error) {
	out := new(GrantResult)
	return out, c.json(ctx, http.MethodPost, restwire.BucketPath(bucket)+"/grants", nil, g, out)
}

// Revoke takes the rights of g from its holder's grants at and below its prefix.
func (c *Client) Revoke(ctx context.Context, bucket string, g Grant) (*GrantResult, error) {
	out := new(GrantResult)
	return out, c.json(ctx, http.MethodPost, restwire.BucketPath(bucket)+"/grants/revoke", nil, g, out)
}

// PublicAccess returns what a bucket allows to callers without a key.
func (c *Client) PublicAccess(ctx context.Context, bucket string) (*PublicAccess, error) {
	out := new(PublicAccess)
	return out, c.json(ctx, http.MethodGet, restwire.BucketPath(bucket)+"/public", nil, nil, out)
}

// ChangePublicAccess edits the bucket's policy on the server. A prefix is private only if the result has nothing in Remaining.
func (c *Client) ChangePublicAccess(ctx context.Context, bucket string, change PublicChange) (*PublicAccess, error) {
	out := new(PublicAccess)
	return out, c.json(ctx, http.MethodPut, restwire.BucketPath(bucket)+"/public", nil, change, out)
}
