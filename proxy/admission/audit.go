package admission

import (
	"bytes"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/trace"
	"github.com/ais/ais/proxy/postform"
)

// auditWaitMax is how long the reply to an administrative request waits for its line to be written.
const auditWaitMax = time.Second

// Auditing is how the requests of one configuration are logged.
type Auditing struct {
	// S3 and API describe a request, or return nil if it is not to be logged.
	S3, API  func(ctx *fasthttp.RequestCtx, all bool) *auditlog.Record
	Form     func(*fasthttp.RequestCtx, *postform.Form)
	Requests bool // log all requests, not only administrative ones
}

// Auditor logs the requests that arrive at the public port. Forwarded requests do not pass that port again, so each
// request is logged once, by the node that the client connected to. The gate adds who sent it and what was decided.
type Auditor struct {
	Node                     string
	Server                   *Server
	Administrative, Requests *auditlog.Log

	polls polls
}

// Observe implements httpserver.Config.Observe.
func (a *Auditor) Observe(ctx *fasthttp.RequestCtx, api bool) httpserver.Observation {
	h := a.Server.Load()
	r := h.Audit.describe(ctx, api, h.Audit.Requests)
	if r == nil {
		return nil
	}
	path, _ := httpserver.Target(ctx)
	r.Time, r.Node, r.RequestID = ctx.Time().UTC(), a.Node, string(httpserver.RequestID(ctx))
	r.Method, r.Path = auditlog.Clip(ctx.Method(), 16), auditlog.Clip(path, 4<<10)
	r.SourceIP, r.UserAgent = ctx.RemoteIP().String(), auditlog.Clip(ctx.UserAgent(), 256)
	if proxy := httpserver.TrustedProxy(ctx); proxy != nil {
		r.ProxyIP = proxy.String()
	}
	o := &observation{auditor: a, handlers: h, record: r, trace: httpserver.RecordOf(ctx)}
	ctx.SetUserValue(auditlog.ContextKey{}, r)
	return o
}

// Form implements proxy.Config.Form.
func (s *Server) Form(ctx *fasthttp.RequestCtx, f *postform.Form) { s.Load().Audit.Form(ctx, f) }

// observation implements httpserver.Observation.
type observation struct {
	auditor  *Auditor
	handlers *Handlers
	record   *auditlog.Record
	trace    *trace.Record
}

// Answered writes an administrative request before its client learns the result.
func (o *observation) Answered(ctx *fasthttp.RequestCtx) {
	r := o.record
	if o.trace.Status >= fasthttp.StatusBadRequest {
		r.Error = errorCode(ctx)
	}
	if r.Auth == "" {
		o.handlers.identify(ctx, r)
	}
	if !r.Administrative {
		return
	}
	o.addOutcome(time.Since(o.trace.Start))
	if written := o.auditor.Administrative.Append(r); written != nil {
		select {
		case <-written:
		case <-time.After(auditWaitMax):
		}
	}
}

// Finished queues any other request, unless it repeats a poll.
func (o *observation) Finished(receivedBytes, sentBytes int64) {
	if r := o.record; !r.Administrative && o.handlers.Audit.Requests {
		o.addOutcome(o.trace.Duration)
		r.WaitedFor = o.trace.WaitedFor()
		r.ReceivedBytes, r.SentBytes = receivedBytes, sentBytes
		if !o.auditor.polls.repeats(r) {
			o.auditor.Requests.Append(r)
		}
	}
}

func (o *observation) addOutcome(duration time.Duration) {
	o.record.DurationMS = float64(duration.Microseconds()) / 1000
	o.record.Status = o.trace.Status
	o.record.Cause = string(o.trace.Failure.Cause)
	if node := o.trace.Failure.Node; node != 0 {
		o.record.CauseNode = node.String()
	}
}

// errorCode returns the S3 code or the REST kind in an error reply. It buffers the reply of another node if that is small.
func errorCode(ctx *fasthttp.RequestCtx) string {
	const bodyBytesMax = 64 << 10
	reply := &ctx.Response
	before, after := "<Code>", "<"
	switch kind := reply.Header.ContentType(); {
	case ctx.IsHead(), reply.IsBodyStream() && (reply.Header.ContentLength() < 0 || reply.Header.ContentLength() > bodyBytesMax):
		return ""
	case bytes.HasPrefix(kind, []byte("application/json")):
		before, after = `"kind":"`, `"`
	case !bytes.HasPrefix(kind, []byte("application/xml")):
		return ""
	}
	_, code, _ := bytes.Cut(reply.Body(), []byte(before))
	code, _, _ = bytes.Cut(code, []byte(after))
	return auditlog.Clip(code, 64)
}
