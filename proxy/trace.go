package proxy

import (
	"bytes"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/trace"
)

// The gateway counts a request, but the home parses and authenticates it, and so reports on it in the reply.
const (
	// traceWord follows the id in headerRequest. An older gateway omits it, and would pass headerTrace to its client.
	traceWord   = " trace"
	headerTrace = "Ais-Trace"
)

// askForTrace gives the home the id of the request, and asks for its report.
func askForTrace(ctx *fasthttp.RequestCtx, to *fasthttp.RequestHeader) {
	to.Set(headerRequest, string(httpserver.RequestID(ctx))+traceWord)
}

// beginTrace gives a forwarded request a record if its gateway has asked for a report. Otherwise it returns nil.
func beginTrace(ctx *fasthttp.RequestCtx) *trace.Record {
	if !bytes.Contains(ctx.Request.Header.Peek(headerRequest), []byte(traceWord)) {
		return nil
	}
	record := &trace.Record{}
	httpserver.AttachRecord(ctx, record)
	return record
}

// reportTrace puts the report into the reply.
func reportTrace(ctx *fasthttp.RequestCtx, record *trace.Record) {
	record.Answer(ctx.Response.StatusCode())
	ctx.Response.Header.Set(headerTrace, record.Report())
}

// takeTrace moves the home's report from its reply into the request's record.
func (p *passage) takeTrace(r *reply) {
	p.record().Merge(r.from.Node, string(r.resp.Header.Peek(headerTrace)))
	r.resp.Header.Del(headerTrace)
}

func (p *passage) record() *trace.Record { return httpserver.RecordOf(p.ctx) }

// blame records that a node has not served the request. Without an error, it has declined.
func (p *passage) blame(node Home, err error) {
	cause := trace.Unreachable
	if err == nil || ais.IsKind(err, ais.StaleMap) {
		cause = trace.NotReady
	}
	p.record().Fail(trace.Failure{Cause: cause, Node: node.Node, Err: err})
}
