package httpserver_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

// countingTurn reports at its end how many bytes it has paced.
type countingTurn struct {
	bytes int
	ended chan int
}

func (c *countingTurn) Paced() bool                   { return true }
func (c *countingTurn) Pace(_ context.Context, n int) { c.bytes += n }
func (c *countingTurn) End()                          { c.ended <- c.bytes }

func TestATurnSeesBothBodies(t *testing.T) {
	turn := &countingTurn{ended: make(chan int, 1)}
	p := serve(t, func(c *httpserver.Config) {
		c.Share = func(_ *fasthttp.RequestCtx, api bool, _ int) (httpserver.Turn, error) {
			if api {
				return nil, errors.New("slow down")
			}
			return turn, nil
		}
	}, nil)
	c, sent := p.dial(t), strings.Repeat("x", 200_000)
	_, body, _ := c.say("PUT /b/o HTTP/1.1\r\nHost: h\r\nContent-Length: 200000\r\n\r\n" + sent).reply()
	if paced := <-turn.ended; body != "PUT /b/o "+sent || paced/1000 != 400 {
		t.Errorf("got %d bytes, and %d were paced", len(body), paced)
	}
	if status, _, _ := c.say("GET /v1/x HTTP/1.1\r\nHost: h\r\n\r\n").reply(); status != 503 || p.reached.Load() != 1 {
		t.Errorf("a refused request: got %d", status)
	}
}
