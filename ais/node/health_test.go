package node

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

// unsignedStatus sends a GET with the given Host and header fields, and returns its status.
func unsignedStatus(t *testing.T, address, path, host string, header http.Header) int {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+address+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Host, r.Header, r.Close = host, header, true
	reply, err := (&http.Client{Transport: &http.Transport{}}).Do(r)
	if err != nil {
		t.Fatal(err)
	}
	_ = reply.Body.Close()
	return reply.StatusCode
}

func TestHealthChecksAndMetricsToken(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	cfg.MetricsToken = "token-of-some-length"
	n := start(t, cfg)
	defer n.stop()
	if _, err := n.client.ChangeConfig(t.Context(), api.SettingsChange{"s3.domain": new("s3.test")}); err != nil {
		t.Fatal(err)
	}
	n.cluster("serving /_readyz of a bucket's host as a key", func(*api.Cluster) bool {
		return unsignedStatus(t, cfg.Listen, "/_readyz", "photos.s3.test", nil) != 200
	})
	for _, path := range []string{"/_healthz", "/_readyz"} {
		n.cluster("answering "+path, func(*api.Cluster) bool { return unsignedStatus(t, cfg.Listen, path, "s3.test", nil) == 200 })
	}
	// The admin port treats a request for a DNS name as remote.
	if got := unsignedStatus(t, cfg.Admin, "/metrics", "node.test", nil); got != 403 {
		t.Errorf("/metrics without the token: got %d, want 403", got)
	}
	if got := unsignedStatus(t, cfg.Admin, "/metrics", "node.test", http.Header{"Authorization": {"Bearer " + cfg.MetricsToken}}); got != 200 {
		t.Errorf("/metrics with the token: got %d, want 200", got)
	}
}

func TestNotReadyWhileShuttingDown(t *testing.T) {
	n := start(t, testConfig(t, t.TempDir()))
	defer n.stop()
	// A request whose body never arrives keeps the node draining.
	conn, err := net.Dial("tcp", n.cfg.Listen)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	if _, err := io.WriteString(conn, "POST /v1/join HTTP/1.1\r\nHost: node\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Read(make([]byte, 64)); err != nil { // 100 Continue
		t.Fatal(err)
	}
	n.cancel()
	if status, body := n.admin("/readyz"); status != 503 || !strings.Contains(body, "shutting down") {
		t.Errorf("/readyz: got %d %s, want 503", status, body)
	}
	if status, _ := n.admin("/healthz"); status != 200 {
		t.Errorf("/healthz: got %d, want 200", status)
	}
}
