package client

import (
	"context"
	"encoding/xml"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/restwire"
)

// Copies, batches of deletes, tags, encryption details and presigned URLs exist only in the S3 API, which the same port serves.

// s3Signing holds the signer for S3 requests. Unlike REST, the S3 API may insist on the cluster's region.
type s3Signing struct {
	credential auth.Credential

	mu     sync.Mutex
	signer *auth.Signer // nil until the region is known
}

// s3Signer returns a signer for the cluster's region. The first call learns the region from one request.
func (c *Client) s3Signer(ctx context.Context) (*auth.Signer, error) {
	if c.bearer != "" {
		return nil, ais.NounErrorf(ais.Denied, ais.NounKey, "this operation uses the S3 API, which needs an access key instead of a bearer token")
	}
	c.s3.mu.Lock()
	defer c.s3.mu.Unlock()
	if c.s3.signer != nil {
		return c.s3.signer, nil
	}
	err := c.xml(ctx, &call{method: http.MethodGet, path: "/", query: url.Values{"max-buckets": {"1"}}, s3: c.signer}, nil)
	refusal, _ := errors.AsType[*s3Refusal](err)
	switch {
	case refusal != nil && refusal.Region != "":
		c.s3.signer = auth.NewSigner(c.s3.credential, refusal.Region)
	case err == nil, refusal != nil && refusal.Code == "AccessDenied": // the signature was accepted
		c.s3.signer = c.signer
	default:
		return nil, err
	}
	return c.s3.signer, nil
}

// s3Call prepares an S3 request about an object; version "" is the current one.
func (c *Client) s3Call(ctx context.Context, method, bucket, name, version string) (*call, error) {
	if err := errors.Join(ais.CheckReadableName(bucket), ais.CheckName(name)); err != nil {
		return nil, err
	}
	signer, err := c.s3Signer(ctx)
	if err != nil {
		return nil, err
	}
	k := &call{method: method, path: s3Path(bucket, name), query: url.Values{}, header: http.Header{}, s3: signer}
	if version != "" {
		k.query.Set("versionId", version)
	}
	return k, nil
}

func s3Path(bucket, name string) string { return string(auth.AppendPath([]byte("/"), bucket+"/"+name)) }

// xml sends an S3 call and decodes the reply into out, unless out is nil.
func (c *Client) xml(ctx context.Context, k *call, out any) error {
	k.read = true
	resp, err := c.do(ctx, k)
	if err != nil {
		return err
	}
	defer closeBody(resp)
	body, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	if err == nil && out != nil {
		err = xml.Unmarshal(body, out)
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "read the reply: %w", err)
	}
	return nil
}

// s3Refusal is an S3 error document.
type s3Refusal struct{ Code, Message, Region string }

func (r *s3Refusal) Error() string { return r.Code + ": " + r.Message }

// s3Error converts an S3 error reply.
func s3Error(resp *http.Response, body []byte) error {
	status, refusal := resp.StatusCode, new(s3Refusal)
	if xml.Unmarshal(body, refusal) != nil || refusal.Message == "" {
		e := &ais.Error{Kind: restwire.KindOfStatus(status), Message: strings.ToLower(http.StatusText(status))}
		if resp.Header.Get("X-Amz-Request-Id") == "" {
			e.Err = &ForeignResponseError{Status: status}
		}
		return e
	}
	e := &ais.Error{Kind: restwire.KindOfStatus(status), Message: strings.TrimSuffix(refusal.Message, "."), Err: refusal}
	switch refusal.Code {
	case "NoSuchBucket":
		e.Noun = ais.NounBucket
	case "NoSuchKey":
		e.Noun = ais.NounObject
	case "NoSuchVersion":
		e.Noun = ais.NounVersion
	case "MethodNotAllowed": // the answer to a read of a delete marker
		e.Kind, e.Noun, e.Message = ais.NotFound, ais.NounMarker, "the version is a delete marker"
	case "InvalidObjectState":
		e.Kind, e.Noun = ais.Precondition, ais.NounArchived
	case "InvalidAccessKeyId":
		e.Message = "the access key does not exist or is disabled or expired"
	}
	return e
}
