package client

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/restwire"
)

// BucketDocument is one S3 subresource of a bucket, such as its lifecycle rules, in the form in which S3 has it.
type BucketDocument struct {
	Client      *Client
	Bucket      string
	Subresource string // its query parameter: "lifecycle", "cors", "policy" and so on
}

// Get returns nil if the document is not set.
func (d BucketDocument) Get(ctx context.Context) ([]byte, error) {
	text, err := d.send(ctx, http.MethodGet, nil)
	if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket {
		return nil, nil
	}
	return text, err
}

// Put replaces the document.
func (d BucketDocument) Put(ctx context.Context, text []byte) error {
	_, err := d.send(ctx, http.MethodPut, text)
	return err
}

// Delete removes the document.
func (d BucketDocument) Delete(ctx context.Context) error {
	_, err := d.send(ctx, http.MethodDelete, nil)
	return err
}

func (d BucketDocument) send(ctx context.Context, method string, body []byte) ([]byte, error) {
	if err := ais.CheckBucketName(d.Bucket); err != nil {
		return nil, err
	}
	signer, err := d.Client.s3Signer(ctx)
	if err != nil {
		return nil, err
	}
	k := &call{method: method, path: "/" + d.Bucket, query: url.Values{d.Subresource: {""}}, read: true, s3: signer}
	if body != nil {
		k.body, k.size = bytes.NewReader(body), int64(len(body))
	}
	resp, err := d.Client.do(ctx, k)
	if err != nil {
		return nil, err
	}
	defer closeBody(resp)
	text, err := io.ReadAll(io.LimitReader(resp.Body, restwire.ControlMax))
	if err != nil {
		return nil, ais.Errorf(ais.Unavailable, "read the reply: %w", err)
	}
	return text, nil
}

// TrySecret signs a request with another key. It reports whether the cluster has that key in service, and whether the
// secret is the key's.
func TrySecret(ctx context.Context, c *Client, accessKey, secret string) (known, same bool, _ error) {
	credential := auth.Credential{AccessKey: accessKey, Secret: secret}
	other := &Client{endpoint: c.endpoint, http: c.http, now: c.now, signer: auth.NewSigner(credential, "us-east-1"), s3: s3Signing{credential: credential}}
	signer, err := other.s3Signer(ctx)
	if err == nil && signer != other.signer { // only the region was learned
		err = other.xml(ctx, &call{method: http.MethodGet, path: "/", query: url.Values{"max-buckets": {"1"}}, s3: signer}, nil)
	}
	refusal, _ := errors.AsType[*s3Refusal](err)
	switch {
	case err == nil, refusal != nil && refusal.Code == "AccessDenied":
		return true, true, nil
	case refusal != nil && (refusal.Code == "SignatureDoesNotMatch" || refusal.Code == "InvalidAccessKeyId"):
		return refusal.Code == "SignatureDoesNotMatch", false, nil
	}
	return false, false, err
}
