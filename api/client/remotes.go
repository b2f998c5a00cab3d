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

// SiteLink controls the carrying of users and bucket settings to one remote.
type SiteLink struct {
	Client *Client
	Remote string
}

// Status reports whether the settings reach the remote.
func (l SiteLink) Status(ctx context.Context) (*SiteSettings, error) {
	s := new(SiteSettings)
	return s, l.Client.json(ctx, http.MethodGet, l.path(), nil, nil, s)
}

// Start turns the link on. It starts a comparison, and does not wait for it.
func (l SiteLink) Start(ctx context.Context, r SiteSettingsRequest) (*SiteSettings, error) {
	s := new(SiteSettings)
	return s, l.Client.json(ctx, http.MethodPut, l.path(), nil, r, s)
}

// Stop turns the link off. The remote keeps what it has received.
func (l SiteLink) Stop(ctx context.Context) error {
	return l.Client.json(ctx, http.MethodDelete, l.path(), nil, nil, nil)
}

func (l SiteLink) path() string { return "/v1/remotes/" + url.PathEscape(l.Remote) + "/settings" }

// RemoteServer reads a remote through the cluster, with the remote's keys.
type RemoteServer struct {
	Client *Client
	Remote string
}

// Buckets returns the names of its buckets.
func (s RemoteServer) Buckets(ctx context.Context) (*RemoteBucketList, error) {
	out := new(RemoteBucketList)
	return out, s.get(ctx, "/buckets", nil, out)
}

// Bucket returns the settings of one of its buckets.
func (s RemoteServer) Bucket(ctx context.Context, name string) (*RemoteBucket, error) {
	out := new(RemoteBucket)
	return out, s.get(ctx, "/buckets/"+url.PathEscape(name), nil, out)
}

// Versions returns a page of what an import would copy. The cursor of the first page is "".
func (s RemoteServer) Versions(ctx context.Context, bucket, cursor string) (*RemoteVersionPage, error) {
	out, query := new(RemoteVersionPage), url.Values{}
	if cursor != "" {
		query.Set("cursor", cursor)
	}
	return out, s.get(ctx, "/buckets/"+url.PathEscape(bucket)+"/versions", query, out)
}

// Users returns the IAM export of a MinIO server. It needs a root key.
func (s RemoteServer) Users(ctx context.Context) (*RemoteUsers, error) {
	out := new(RemoteUsers)
	return out, s.get(ctx, "/users", nil, out)
}

// ImportLedger returns what imports from the server have noted. Until an upgrade is finalized, the error is of kind Precondition.
func (s RemoteServer) ImportLedger(ctx context.Context) (*ImportLedger, error) {
	out := new(ImportLedger)
	return out, s.get(ctx, "/ledger", nil, out)
}

// ChangeImportLedger replaces some entries of the ledger. An empty value removes one.
func (s RemoteServer) ChangeImportLedger(ctx context.Context, change ImportLedger) error {
	return s.Client.json(ctx, http.MethodPatch, "/v1/remotes/"+url.PathEscape(s.Remote)+"/ledger", nil, change, new(ImportLedger))
}

func (s RemoteServer) get(ctx context.Context, path string, query url.Values, out any) error {
	return s.Client.json(ctx, http.MethodGet, "/v1/remotes/"+url.PathEscape(s.Remote)+path, query, nil, out)
}
