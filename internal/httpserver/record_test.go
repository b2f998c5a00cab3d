package httpserver_test

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/trace"
)

func TestRecordTellsTheClientsTimeFromTheNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const step = 100 * time.Millisecond
		records := make(chan trace.Record, 1)
		c := servePipe(t, func(c *httpserver.Config) {
			c.Finished = func(r *trace.Record) { records <- *r }
		}, func(ctx *fasthttp.RequestCtx) {
			if _, err := io.Copy(io.Discard, httpserver.RequestBody(ctx)); err != nil {
				t.Error(err)
			}
			<-time.After(step)
		})
		c.say("PUT /b/o HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\n\r\n")
		<-time.After(2 * step)
		c.say("x")
		<-time.After(4 * step)
		c.reply()
		if r := <-records; r.Waits.Client != 5*step || r.ServiceTime() != step {
			t.Errorf("got %+v, want %v for the client and %v for the node", r, 5*step, step)
		}
	})
}
