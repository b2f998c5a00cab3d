package httpserver_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

func keeping(k httpserver.KeepAlive) func(*httpserver.Config) {
	return func(c *httpserver.Config) {
		c.KeepAlive = func(*fasthttp.RequestCtx) *httpserver.KeepAlive { return &k }
		c.KeepAliveAPI = c.KeepAlive
	}
}

func TestInterimResponsesGoOnlyToClientsThatSkipThem(t *testing.T) {
	const sdk = "HTTP/1.1\r\nUser-Agent: ais/python/1.25.0\r\n"
	for header, want := range map[string]int{
		"HTTP/1.1\r\nKeep-Alive: interim\r\n": 12,
		sdk + "Connection: keep-alive\r\n":    12,
		sdk:                                   0,
		sdk + "Connection: keep-alive\r\nX-Forwarded-Proto: https\r\n": 0,
		"HTTP/1.1\r\nConnection: keep-alive\r\n":                       0,
		"HTTP/1.0\r\nKeep-Alive: interim\r\n":                          0,
	} {
		inBubble(t, func(t *testing.T) {
			c := servePipe(t, keeping(httpserver.KeepAlive{After: 5 * time.Second, Interim: true}), func(ctx *fasthttp.RequestCtx) {
				select {
				case <-time.After(62 * time.Second):
					ctx.SetStatusCode(http.StatusConflict)
				case <-httpserver.Attended(ctx).Done():
				}
			})
			_ = c.SetDeadline(time.Now().Add(time.Hour))
			c.say("DELETE /b " + header + "Host: h\r\n\r\n")
			got := 0
			status, _, _ := c.reply()
			for ; status == http.StatusContinue; got++ {
				status, _, _ = c.reply()
			}
			if got != want || status != http.StatusConflict {
				t.Errorf("%q: got %d interim responses and status %d, want %d and 409", header, got, status, want)
			}
		})
	}
}

func TestAHandlerLearnsThatItsClientHasGone(t *testing.T) {
	for name, k := range map[string]httpserver.KeepAlive{"silent": {Interim: true}, "padded": {}} {
		k.After = time.Millisecond
		began, ended := make(chan struct{}), make(chan error, 1)
		p := serve(t, keeping(k), func(ctx *fasthttp.RequestCtx) {
			close(began)
			<-httpserver.Attended(ctx).Done()
			ended <- httpserver.Context(ctx).Err()
		})
		c := p.dial(t).say("DELETE /b HTTP/1.1\r\nHost: h\r\n\r\n")
		<-began
		_ = c.Close()
		if err := <-ended; err != nil {
			t.Errorf("%s: the context of a change in progress has ended too: %v", name, err)
		}
	}
}
