package client

import (
	"context"
	"net/http"
	"net/url"
)

// Members lists the files inside a tar, tar.gz or zip object. An empty version is the current one. GetOptions.Member
// reads one of them.
func Members(ctx context.Context, c *Client, bucket, key, version string) ([]Member, error) {
	query := url.Values{"members": {"true"}}
	if version != "" {
		query.Set("version", version)
	}
	var list MemberList
	err := c.json(ctx, http.MethodGet, objectPath(bucket, key), query, nil, &list)
	return list.Members, err
}
