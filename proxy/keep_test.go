package proxy

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
)

func (n *node) sharesUsed() int {
	n.gateway.keep.mu.Lock()
	defer n.gateway.keep.mu.Unlock()
	return n.gateway.keep.used
}

func keptBodyGoesToTheNextHome(t *testing.T) {
	gateway, home, next, b := trio(t)
	next.instead(func(ctx *fasthttp.RequestCtx) { _, _ = io.Copy(ctx, httpserver.RequestBody(ctx)) })
	var body strings.Builder
	for i := range 1 << 17 {
		fmt.Fprintf(&body, "%8d", i)
	}
	for _, read := range []int64{0, 200 << 10, 1 << 20} {
		b.set("", home.home())
		gateway.gateway.noted(home.id, true)
		home.instead(func(ctx *fasthttp.RequestCtx) {
			_, _ = io.CopyN(io.Discard, httpserver.RequestBody(ctx), read)
			b.set("", next.home())
			httpserver.SetFailure(ctx, ais.Errorf(ais.StaleMap, "the map has changed"))
		})
		a := gateway.do("PUT", "/bbb/n", body.String())
		if a.status != 200 || a.body != body.String() {
			t.Errorf("refused after %d bytes: got %d, %v and %d bytes, want the body back", read, a.status, a.err, len(a.body))
		}
	}
	if got := gateway.counted("asked"); got != 0 {
		t.Errorf("a home was asked first %v times, want never", got)
	}
}

func TestLongBodiesLeaveHalfOfTheBudget(t *testing.T) {
	gateway, home, _ := pair(t, func(c *Config) { c.Limits.Kept = 8 })
	free := home.stuck()
	body := strings.Repeat("x", 300<<10)
	whole := later(gateway, "PUT", "/bbb/1", body)
	eventually(t, "the first has arrived", func() bool { return home.served("") == 1 })
	begun := later(gateway, "PUT", "/bbb/2", body)
	eventually(t, "both have arrived", func() bool { return home.served("") == 2 })
	if gateway.sharesUsed() != 4+1 || gateway.counted("asked") != 1 {
		t.Errorf("got %d shares and %v questions, want 5 and 1", gateway.sharesUsed(), gateway.counted("asked"))
	}
	free()
	from(t, "kept whole", await(t, whole), home)
	from(t, "kept in part", await(t, begun), home)
	if got := gateway.sharesUsed(); got != 0 {
		t.Errorf("%d shares are still in use", got)
	}
}

func TestKeptBodyIsReceivedWithoutAQuestion(t *testing.T) {
	gateway, home, _ := pair(t, func(c *Config) { c.Receives = func(ais.NodeID, string, string, int64) bool { return true } })
	from(t, "kept whole", gateway.do("PUT", "/bbb/n", strings.Repeat("x", 1<<20)), gateway)
	from(t, "too long to keep", gateway.do("PUT", "/bbb/n", strings.Repeat("x", 1<<20+1)), gateway)
	if gateway.counted("asked") != 1 || home.served("") != 0 {
		t.Errorf("the home was asked %v times and served %d requests, want 1 and 0", gateway.counted("asked"), home.served(""))
	}
}
