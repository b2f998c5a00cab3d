package httpserver_test

import (
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

func TestProbesPassEveryLimit(t *testing.T) {
	for name, limit := range map[string]func(*httpserver.Config){
		"requests":    func(c *httpserver.Config) { c.Requests = 1 },
		"connections": func(c *httpserver.Config) { c.Connections = 1 },
		"memory":      func(c *httpserver.Config) { c.Admit = func(inFlight int64) bool { return inFlight < 2 } },
	} {
		t.Run(name, func(t *testing.T) {
			entered, release := make(chan struct{}), make(chan struct{})
			defer close(release)
			p := serve(t, func(c *httpserver.Config) { c.Domains = []string{"s3.test"}; limit(c) }, func(ctx *fasthttp.RequestCtx) {
				if path, _ := httpserver.Target(ctx); string(path) == "/slow" {
					close(entered)
					<-release
				}
			})
			p.dial(t).say("GET /slow HTTP/1.1\r\nHost: h\r\n\r\n")
			<-entered
			for request, want := range map[string]int{
				"GET /minio/health/live HTTP/1.1\r\nHost: h":                       200,
				"GET /minio/health/cluster?maintenance=false HTTP/1.1\r\nHost: h":  200,
				"GET /_healthz HTTP/1.1\r\nHost: h":                                200,
				"GET /_readyz HTTP/1.0":                                            200,
				"GET /v1/health HTTP/1.1\r\nHost: h":                               200,
				"GET /bucket/key HTTP/1.1\r\nHost: h":                              503,
				"GET /_healthz HTTP/1.1\r\nHost: bucket.s3.test":                   503,
				"DELETE /minio/health/live HTTP/1.1\r\nHost: h":                    503,
				"GET /minio/health/live HTTP/1.1\r\nHost: h\r\nAuthorization: AWS": 503,
			} {
				c := p.dial(t)
				if status, _, _ := c.say(request + "\r\n\r\n").reply(); status != want {
					t.Errorf("%q: got %d, want %d", request, status, want)
				}
				if err := c.Close(); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
