package proxy

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/valyala/fasthttp"
)

// statusAtOnce sends a request and its body in one write.
func statusAtOnce(t *testing.T, n *node, request, body string) int {
	t.Helper()
	conn, err := net.Dial("tcp", n.public)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	_, _ = fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: h\r\nContent-Length: %d\r\n\r\n%s", request, len(body), body)
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		t.Fatal(err)
	}
	_ = resp.Body.Close()
	return resp.StatusCode
}

func TestHomeStopsBetweenAskAndUpload(t *testing.T) {
	b := newBoard()
	var calls atomic.Int32
	gateway := start(t, 1, b, func(c *Config) {
		do := c.Do
		c.Do = func(ctx context.Context, to Home, req *fasthttp.Request, resp *fasthttp.Response) error {
			if calls.Add(1) != 2 {
				return do(ctx, to, req, resp)
			}
			if !req.MayContinue() {
				_, _ = io.Copy(io.Discard, req.BodyStream())
			}
			resp.Header.Set(headerNotServed, notServedReady)
			b.set("", Home{Node: 1})
			return nil
		}
	})
	b.set("", start(t, 2, b).home())
	if got := statusAtOnce(t, gateway, "PUT /photos/cat", strings.Repeat("x", 1<<20+1)); got != http.StatusOK {
		t.Errorf("got status %d, want 200", got)
	}
}

func TestGatewayServesDeletesThatAddMarkers(t *testing.T) {
	b := newBoard()
	gateway := start(t, 1, b, func(c *Config) { c.Deletes = func(bucket string) bool { return bucket == "versioned" } })
	b.set("", start(t, 2, b).home())
	for request, want := range map[string]int{
		"DELETE /versioned/cat": 1, "DELETE /versioned/cat?x-id=DeleteObject": 1, "DELETE /plain/cat": 0, "PUT /versioned/cat": 0,
		"DELETE /versioned/cat?tagging": 0, "DELETE /versioned/cat?uploadId=1": 0, "DELETE /versioned/cat?versionId=1": 0,
	} {
		if statusAtOnce(t, gateway, request, ""); gateway.served("s3 "+request) != want {
			t.Errorf("%s: want it served %d times by the gateway", request, want)
		}
	}
}

func TestACompletionIsKeptAliveWhileItHasNoHome(t *testing.T) {
	b := newBoard()
	gateway, home := start(t, 1, b), start(t, 2, b)
	b.set("", Home{Node: 1})
	gateway.ready.Store(false)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+gateway.public+"/photos/cat?uploadId=1", strings.NewReader("<Parts/>"))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Keep-Me-Alive", "1")
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: patience}
	resp, err := client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	b.set("", home.home())
	if body, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode != http.StatusOK || !strings.Contains(string(body), "<Parts/>") {
		t.Errorf("got %d %q, %v; want 200 and the echo of the body", resp.StatusCode, body, err)
	}
}
