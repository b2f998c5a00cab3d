package httpserver

import (
	"net"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/trace"
)

type recordKey struct{}

// RecordOf returns the record of a request. One that did not come through a Server has none before AttachRecord.
func RecordOf(ctx *fasthttp.RequestCtx) *trace.Record {
	if c, ok := ctx.Conn().(*conn); ok {
		return &c.request.Record
	}
	r, _ := ctx.UserValue(recordKey{}).(*trace.Record)
	return r
}

// AttachRecord gives a record to a request that another node has forwarded.
func AttachRecord(ctx *fasthttp.RequestCtx, r *trace.Record) { ctx.SetUserValue(recordKey{}, r) }

// completeRecord adds what is known once the handler has returned.
func (s *Server) completeRecord(ctx *fasthttp.RequestCtx, c *conn) {
	r := &c.request
	r.Answer(ctx.Response.StatusCode())
	if client, ok := c.RemoteAddr().(*net.TCPAddr); ok {
		r.Client = client.AddrPort().Addr().Unmap()
	}
	if r.Operation == "" && c.frame.refusal == 0 && s.config.Describe != nil {
		s.config.Describe(ctx, r.door == doorAPI)
	}
}

// timeClient adds up the waits for the client, as the connection goes from one kind of wait to the next.
func (r *requestState) timeClient(from, to waitKind) {
	if !r.active || from.transfers() == to.transfers() {
		return
	}
	now := time.Since(r.Start)
	if to.transfers() {
		r.blocked = now
	} else {
		r.Waits.Client += now - r.blocked
	}
}

func (k waitKind) transfers() bool { return k == waitBody || k == waitWrite }
