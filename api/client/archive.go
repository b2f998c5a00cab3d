package client

import (
	"context"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"

	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/restwire"
)

// ObjectVersion names a version of an object. An empty Version is the current one.
type ObjectVersion struct{ Bucket, Name, Version string }

func (v ObjectVersion) call(method string, query url.Values) *call {
	maps.Copy(query, versionQuery(v.Version))
	return &call{method: method, path: string(auth.AppendPath([]byte("/v1/archive/"+url.PathEscape(v.Bucket)+"/"), v.Name)),
		query: query, read: true, header: http.Header{}}
}

func archived(ctx context.Context, c *Client, k *call) (*ArchivedObject, error) {
	resp, err := c.do(ctx, k)
	if err != nil {
		return nil, err
	}
	o := new(ArchivedObject)
	return o, decodeReply(resp, o)
}

// ListArchive returns one page of the versions in an archive state, or with "" in any. It ignores q.Delimiter and q.Versions.
func (c *Client) ListArchive(ctx context.Context, bucket, state string, q ListQuery) (*ArchivePage, error) {
	q.Delimiter, q.Versions = "", false
	query, page := q.values(), new(ArchivePage)
	if state != "" {
		query.Set("state", state)
	}
	return page, c.json(ctx, http.MethodGet, restwire.BucketPath(bucket)+"/archive", query, nil, page)
}

// ArchiveState returns the archive state of a version.
func (c *Client) ArchiveState(ctx context.Context, v ObjectVersion) (*ArchivedObject, error) {
	return archived(ctx, c, v.call(http.MethodGet, url.Values{}))
}

// RequestArchive queues a version for the archive. An empty class is GLACIER.
func (c *Client) RequestArchive(ctx context.Context, v ObjectVersion, class string) (*ArchivedObject, error) {
	query := url.Values{"step": {"request"}}
	if class != "" {
		query.Set("class", class)
	}
	return archived(ctx, c, v.call(http.MethodPut, query))
}

// Restore queues an archived version for staging, or extends its restore.
func (c *Client) Restore(ctx context.Context, v ObjectVersion, days int) (*ArchivedObject, error) {
	return archived(ctx, c, v.call(http.MethodPut, url.Values{"step": {"restore"}, "days": {strconv.Itoa(days)}}))
}

// CancelRestore withdraws a restore that has not finished. The version stays archived.
func (c *Client) CancelRestore(ctx context.Context, v ObjectVersion) (*ArchivedObject, error) {
	return archived(ctx, c, v.call(http.MethodPut, url.Values{"step": {"cancel"}}))
}

// ReadStored opens the bytes that an agent archives. An encrypted object stays encrypted. The caller closes the reader.
func (c *Client) ReadStored(ctx context.Context, v ObjectVersion) (io.ReadCloser, error) {
	resp, err := c.do(ctx, v.call(http.MethodGet, url.Values{"content": {"true"}}))
	if err != nil {
		return nil, err
	}
	return resp.Body, nil
}

// ConfirmCopy records an agent's copy. sha256 is the hash of the copy as the agent read it back, in hexadecimal.
func (c *Client) ConfirmCopy(ctx context.Context, v ObjectVersion, locator, sha256 string) (*ArchivedObject, error) {
	return archived(ctx, c, v.call(http.MethodPut, url.Values{"step": {"copied"}, "locator": {locator}, "sha256": {sha256}}))
}

// Release drops the content of a version whose confirmed copy has this locator.
func (c *Client) Release(ctx context.Context, v ObjectVersion, locator string) (*ArchivedObject, error) {
	return archived(ctx, c, v.call(http.MethodPut, url.Values{"step": {"release"}, "locator": {locator}}))
}

// Stage gives a released version the bytes back that ReadStored returned. It does not close content.
func (c *Client) Stage(ctx context.Context, v ObjectVersion, content io.Reader, size int64) (*ArchivedObject, error) {
	k := v.call(http.MethodPut, url.Values{"step": {"stage"}})
	if _, ok := content.(io.Seeker); !ok {
		k.query.Set("redirect", "false") // the body cannot be sent twice
	}
	k.body, k.size = content, size
	return archived(ctx, c, k)
}

// FailRestore records that an agent cannot read the copy with this locator.
func (c *Client) FailRestore(ctx context.Context, v ObjectVersion, locator, reason string) (*ArchivedObject, error) {
	return archived(ctx, c, v.call(http.MethodPut, url.Values{"step": {"fail"}, "locator": {locator}, "reason": {reason}}))
}
