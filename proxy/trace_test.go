package proxy

import (
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/trace"
)

func TestRecordOfAForwardedRequest(t *testing.T) {
	b := newBoard()
	gateway := start(t, 1, b, func(c *Config) { c.Limits.Hold = 10 * time.Millisecond })
	home := start(t, 2, b)
	b.set("key", home.home())
	put := func(want trace.Cause) *trace.Record {
		t.Helper()
		gateway.record.Store(nil)
		if a := gateway.do("PUT", "/photos/key", "text"); a.header.Get(headerTrace) != "" {
			t.Errorf("the client got the home's report: %v", a.header)
		}
		eventually(t, "the request has finished", func() bool { return gateway.record.Load() != nil })
		r := gateway.record.Load()
		if r.Failure.Cause != want || r.Failure.Node != home.id || r.Peer != home.id || r.Bucket != "photos" || !r.Client.IsLoopback() {
			t.Errorf("got %+v, want the cause %s at the home", r, want)
		}
		return r
	}

	home.instead(func(ctx *fasthttp.RequestCtx) {
		httpserver.SetOperation(ctx, "PutObject")
		httpserver.RecordOf(ctx).SetUser("ann")
		httpserver.SetFailure(ctx, ais.Errorf(ais.Exhausted, "disk full"))
		ctx.SetStatusCode(fasthttp.StatusInsufficientStorage)
	})
	if r := put(trace.NoSpace); r.Operation != "PutObject" || r.User != "ann" || r.Route != trace.Forwarded || r.Failure.Detail() != "disk full" {
		t.Errorf("got %+v, want what the home knows", r)
	}
	home.ready.Store(false)
	put(trace.NotReady)
	home.shut()
	put(trace.Unreachable) // the home is in doubt by now, so it is only asked
}

func TestOlderGatewayGetsNoReport(t *testing.T) {
	var ctx fasthttp.RequestCtx
	ctx.Request.Header.Set(headerRequest, "0123456789abcdef"+auditSuffix)
	if beginTrace(&ctx) != nil {
		t.Error("the home reports to a gateway that would show the report to its client")
	}
}
