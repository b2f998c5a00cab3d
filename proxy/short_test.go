package proxy

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/transport"
)

func TestLongRepliesAmongShortOnesAreRequestedOnce(t *testing.T) {
	var shortRequests atomic.Int64
	gateway, home, _ := pair(t, func(c *Config) {
		c.DoShort = func(ctx context.Context, to Home, req *fasthttp.Request, resp *fasthttp.Response) error {
			shortRequests.Add(1)
			return dial(ctx, to, req, resp)
		}
	})
	home.instead(func(ctx *fasthttp.RequestCtx) {
		ctx.SetBody(make([]byte, ctx.QueryArgs().GetUintOrZero("size")))
	})
	const long = transport.ShortBytesMax + 1
	for i, step := range []struct {
		key, span     string
		size          int
		shortRequests int64
	}{
		{"train/1.jpg", "", long, 1},
		{"train/1.json", "", 10, 1},
		{"train/2.jpg", "", long, 0},
		{"thumbnails/2.jpg", "", 10, 1},
		{"train/2.jpg", "bytes=-8", 8, 1},
		{"train/2.jpg", "bytes=0-131072", long, 0},
		{"train/2.json", "bytes=0-8388607", 10, 1},
		{"train/3.jpg", "", 10, 0},
		{"train/4.jpg", "", 10, 1},
	} {
		a := gateway.do("GET", "/b/"+step.key+"?size="+strconv.Itoa(step.size), "", "Range", step.span)
		if got := shortRequests.Swap(0); len(a.body) != step.size || got != step.shortRequests {
			t.Errorf("step %d, %+v: got %d bytes after %d short requests", i, step, len(a.body), got)
		}
	}
}
