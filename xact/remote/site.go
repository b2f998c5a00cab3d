package remote

import (
	"bytes"
	"context"
	"io"
	"net/http"

	"github.com/ais/ais"
)

// No reply names the release of a cluster, and 0.4.0 to 0.6.0 exchange the same messages with another site. But every
// release serves the description of its API without a permission, and only 0.6.0 and later have sinceRelease6 in it.
const (
	documentPath  = "/v1/openapi.yaml"
	documentTitle = "\n  title: ais REST API\n"
	sinceRelease6 = "operationId: getRemoteUsers\n"
)

// CheckSite returns an error of kind Invalid if the remote is an ais cluster of a release before 0.6.0. A remote that
// does not show its release passes, because a balancer may hide the description of a supported site.
func (c *Client) CheckSite(ctx context.Context) error {
	if c.supportedSite.Load() {
		return nil
	}
	document := c.apiDocument(ctx)
	switch {
	case !bytes.Contains(document, []byte(documentTitle)):
		return nil
	case bytes.Contains(document, []byte(sinceRelease6)):
		c.supportedSite.Store(true)
		return nil
	}
	return ais.Errorf(ais.Invalid, "remote %q runs a release of ais before 0.6.0: upgrade that site to 0.6.0 and finalize, or newer", c.Name)
}

// CheckSite is Client.CheckSite for the remote of the bucket.
func (b Bucket) CheckSite(ctx context.Context) error { return b.client.CheckSite(ctx) }

// apiDocument returns nil unless the whole document arrives.
func (c *Client) apiDocument(ctx context.Context) []byte {
	reply, err := c.Do(ctx, http.MethodGet, documentPath, "", nil, 0)
	if err != nil {
		return nil
	}
	defer func() { _ = reply.Body.Close() }() // it was only read
	document, err := io.ReadAll(io.LimitReader(reply.Body, restReplyMax))
	if err != nil || reply.StatusCode != http.StatusOK || len(document) == restReplyMax {
		return nil
	}
	return document
}
