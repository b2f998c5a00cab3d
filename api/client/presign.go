package client

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/ais/ais"
)

// PresignMax is the longest life of a presigned URL.
const PresignMax = 7 * 24 * time.Hour

// PresignOptions says what a presigned URL allows.
type PresignOptions struct {
	Method  string        // http.MethodGet or http.MethodPut
	Life    time.Duration // from one second to PresignMax
	Version string        // for GET; "" is the version that is current when the URL is used
}

// Presign returns a URL with which anyone can download or upload one object with the permissions of the client's key.
// It contacts the cluster to learn its region, but checks neither the object nor the permissions.
func (c *Client) Presign(ctx context.Context, bucket, name string, o PresignOptions) (string, error) {
	switch {
	case o.Method != http.MethodGet && o.Method != http.MethodPut:
		return "", ais.Errorf(ais.Invalid, "cannot presign method %q: use GET or PUT", o.Method)
	case o.Life < time.Second || o.Life > PresignMax:
		return "", ais.Errorf(ais.Invalid, "a presigned URL must expire after 1 second to 7 days, not %s", o.Life)
	case o.Method == http.MethodPut && o.Version != "":
		return "", ais.Errorf(ais.Invalid, "an upload creates a new version, so a PUT URL cannot name one")
	}
	k, err := c.s3Call(ctx, o.Method, bucket, name, o.Version)
	if err != nil {
		return "", err
	}
	if c.token != "" {
		k.query.Set(securityToken, c.token)
	}
	r, _, err := c.request(ctx, k)
	if err != nil {
		return "", err
	}
	// Browsers and curl omit the default port from the Host header, which is signed.
	r.Host = strings.TrimSuffix(r.URL.Host, map[string]string{"http": ":80", "https": ":443"}[r.URL.Scheme])
	r.URL.Host = r.Host
	if err := k.s3.PresignHTTP(r, o.Life, c.now()); err != nil {
		return "", err
	}
	return r.URL.String(), nil
}
