package integration

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"
)

func TestBehindNginx(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1, "--roles", "proxy")
	n := f.addTarget()
	c := startNginx(t, n).raw
	c.makeBucket(t, "proxied")
	c.put(t, "proxied", "key", []byte("text"))
	deny := `{"Effect": "Deny", "Principal": "*", "Action": ["s3:GetObject", "s3:ListBucket"],
		"Resource": ["arn:aws:s3:::proxied", "arn:aws:s3:::proxied/*"], "Condition": `
	c.must(t, call{method: "PUT", path: "/proxied", query: url.Values{"policy": {""}}, body: []byte(`{"Version": "2012-10-17", "Statement": [` +
		deny + `{"Bool": {"aws:SecureTransport": "false"}}},` + deny + `{"NotIpAddress": {"aws:SourceIp": "127.0.0.7/32"}}}]}`)})
	await := func(c *raw, want int) {
		for _, path := range []string{"/proxied", "/proxied/key", "/v1/objects/proxied/key"} {
			eventually(t, hangMax, "GET "+c.url+path, func() error {
				r, err := c.do(t.Context(), call{method: "GET", path: path})
				if err == nil && r.status != want {
					err = fmt.Errorf("got %v, want %d", r, want)
				}
				return err
			})
		}
	}
	await(c, http.StatusForbidden)
	f.set(map[string]string{"net.trusted_proxies": "192.0.2.0/24,127.0.0.1/32"})
	await(c, http.StatusOK)
	await(newRaw(n), http.StatusForbidden) // over the same connections between the nodes
	f.set(map[string]string{"net.trusted_proxies": ""})
	await(c, http.StatusForbidden)

	t.Run("curl without nginx", func(t *testing.T) {
		requireProgram(t, "curl")
		c.makeBucket(t, "photos")
		err := tool(t.Context(), nil, "curl", "--fail", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", rootKey+":"+rootSecret,
			"-T", config(t, "a cat"), n.url()+"/v1/objects/photos/cat.jpg")
		if got := c.must(t, call{method: "GET", path: "/photos/cat.jpg"}); err != nil || string(got.body) != "a cat" {
			t.Errorf("got %v, %v, want the file", got, err)
		}
	})
}
