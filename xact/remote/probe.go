package remote

import (
	"context"
	"errors"
	"net/http"
	"strings"
)

// Probe checks that the bucket exists, and that its keys with a prefix can be listed.
func (b Bucket) Probe(ctx context.Context, prefix string) error {
	for _, err := range b.List(ctx, Query{Prefix: prefix, PageSize: 1, Details: true}) {
		return err
	}
	return nil
}

// probe checks that the client reaches an S3 service that accepts its keys.
func (c *Client) probe(ctx context.Context) error {
	r := request{Method: http.MethodGet}
	err := c.Bucket("").call(ctx, r, decode("BucketsResult", new(struct{})))
	f, failed := errors.AsType[*failure](err)
	switch {
	case VerdictOf(err) == None:
		return err
	case !failed, errors.As(err, new(exchangeError)):
	case judge(&r, f).finding == denial(&r):
		return nil
	case strings.Contains(f.Message, "API port"):
		return invalid("%s is the port of MinIO's console: give its S3 port", c.address)
	case c.sessions.anonymous && (f.Code != "" && f.status < 500 || f.status/100 == 3): // Amazon redirects to its web site
		return nil
	case f.status == http.StatusProxyAuthRequired:
	case f.Code == "" && f.status != 0 && f.status < 500:
		return invalid("%s does not answer like an S3 service: check the scheme and the port", c.address)
	}
	return invalid("%w", err)
}
