package client

import (
	"context"
	"net/http"
	"net/url"
)

// Remotes returns all remotes by name.
func (c *Client) Remotes(ctx context.Context) ([]Remote, error) {
	var out RemoteList
	err := c.json(ctx, http.MethodGet, "/v1/remotes", nil, nil, &out)
	return out.Remotes, err
}

// CreateRemote defines a remote. The cluster first checks that the remote accepts the keys.
func (c *Client) CreateRemote(ctx context.Context, create RemoteCreate) (*Remote, error) {
	r := new(Remote)
	return r, c.json(ctx, http.MethodPost, "/v1/remotes", nil, create, r)
}

// DeleteRemote removes a remote that no bucket or job uses.
func (c *Client) DeleteRemote(ctx context.Context, name string) error {
	return c.json(ctx, http.MethodDelete, "/v1/remotes/"+url.PathEscape(name), nil, nil, nil)
}
