package client

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"time"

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

// An edit that another write overtakes begins again after a pause. One of the rivals wins each round.
const (
	editTries    = 200
	editPauseMax = 100 * time.Millisecond
)

// Get returns nil if the document is not set.
func (d BucketDocument) Get(ctx context.Context) ([]byte, error) {
	text, _, err := d.Read(ctx)
	return text, err
}

// Read is Get, and also returns the ETag for IfMatch. That is empty for a subresource that has none.
func (d BucketDocument) Read(ctx context.Context) (text []byte, etag string, err error) {
	k := &call{method: http.MethodGet}
	text, err = d.send(ctx, k, nil)
	if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket {
		return nil, k.etag, nil
	}
	return text, k.etag, err
}

// Put replaces the document.
func (d BucketDocument) Put(ctx context.Context, text []byte) error {
	_, err := d.send(ctx, &call{method: http.MethodPut}, text)
	return err
}

// Delete removes the document.
func (d BucketDocument) Delete(ctx context.Context) error {
	_, err := d.send(ctx, &call{method: http.MethodDelete}, nil)
	return err
}

// Edit replaces the document by what edit makes of it, and undoes no other write: it calls edit again if one came between.
// An empty text stands for no document.
func (d BucketDocument) Edit(ctx context.Context, edit func(old []byte) ([]byte, error)) error {
	for try := 1; ; try++ {
		err := d.editOnce(ctx, edit)
		if !IsConflict(err) || try == editTries {
			return err
		}
		if err := sleep(ctx, rand.N(editPauseMax)); err != nil {
			return err
		}
	}
}

func (d BucketDocument) editOnce(ctx context.Context, edit func([]byte) ([]byte, error)) error {
	old, etag, err := d.Read(ctx)
	if err != nil {
		return err
	}
	text, err := edit(old)
	if err != nil {
		return err
	}
	d.Client = IfMatch(d.Client, etag)
	if len(text) == 0 {
		return d.Delete(ctx)
	}
	return d.Put(ctx, text)
}

// send completes a call that has only its method.
func (d BucketDocument) send(ctx context.Context, k *call, body []byte) ([]byte, error) {
	if err := ais.CheckBucketName(d.Bucket); err != nil {
		return nil, err
	}
	signer, err := d.Client.s3Signer(ctx)
	if err != nil {
		return nil, err
	}
	*k = call{method: k.method, path: "/" + d.Bucket, query: url.Values{d.Subresource: {""}}, read: true, s3: signer}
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
