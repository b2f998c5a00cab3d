package integration

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/ais/ais/internal/testport"
)

// nginxMain wraps the server block of docs/internals/proxy.md, so that nginx runs as one process within its own directory.
const nginxMain = `daemon off; master_process off; pid pid; events {}
http {
	access_log off; client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
	%s
}`

// startNginx puts nginx with TLS in front of a node, and returns a client that reaches it from 127.0.0.7.
func startNginx(t *testing.T, n *node) *raw {
	server := httptest.NewTLSServer(nil) // for its certificate
	server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	pemFile := func(kind string, b []byte) string {
		return config(t, string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: b})))
	}
	address := fmt.Sprint("127.0.0.1:", testport.Take(t, 1))
	site := between(sourceText(t, "..", "docs", "internals", "proxy.md"), "```nginx", "```")
	for documented, actual := range map[string]string{"listen 443": "listen " + address, "10.0.0.1:8080": n.address(),
		"/etc/ssl/s3.crt": pemFile("CERTIFICATE", server.Certificate().Raw), "/etc/ssl/s3.key": pemFile("PRIVATE KEY", key)} {
		if !strings.Contains(site, documented) {
			t.Fatalf("the nginx configuration in docs/internals/proxy.md lacks %q", documented)
		}
		site = strings.ReplaceAll(site, documented, actual)
	}
	cmd := exec.CommandContext(t.Context(), requireProgram(t, "nginx"), "-e", "stderr", "-p", t.TempDir(), "-c", config(t, fmt.Sprintf(nginxMain, site)))
	cmd.Stderr, cmd.SysProcAttr = t.Output(), &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	c := newRaw(n)
	c.url = "https://" + address
	transport := c.client.Transport.(*http.Transport)
	transport.TLSClientConfig = server.Client().Transport.(*http.Transport).TLSClientConfig
	transport.DialContext = (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 7)}}).DialContext
	eventually(t, hangMax, "nginx answers", func() error {
		_, err := c.do(t.Context(), call{method: "GET", path: "/"})
		return err
	})
	return c
}

func TestBehindNginx(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1, "--roles", "proxy")
	n := f.addTarget()
	c := startNginx(t, n)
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
