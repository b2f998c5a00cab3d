package httpserver

import (
	"bytes"
	"context"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/trace"
)

// requestState is what is known of the request in hand beside what fasthttp knows.
type requestState struct {
	trace.Record
	active   bool
	door     door
	origin   origin
	blocked  time.Duration // since Start, when the current wait for the client began
	observed Observation
	failure  error // of the dialect; nil if it did not refuse
	turn     Turn
	paced    bool // by turn
	early    *earlyReply
	replied  bool // by early: what fasthttp writes is dropped
}

// door is the front that answers a request.
type door uint8

const (
	doorS3 door = iota
	doorAPI
	doors
)

func (d door) String() string { return [doors]string{"s3", "api"}[d] }

// requestBits is the width of the part of a request id that counts.
const requestBits = 40

// hideFraming shows fasthttp a request without a body, so that it reads none, and without its target,
// so that it does not parse what may not be a URI to it (an object may be named `a://b`). serve puts
// both back before a handler sees the request.
func hideFraming(h *fasthttp.RequestHeader) (config fasthttp.RequestConfig) {
	h.SetRequestURI("/")
	if n := h.ContentLength(); n > 0 || n == -1 {
		h.SetContentLength(0)
		h.Del("Expect") // with no body fasthttp must not say 100 Continue
	} else if len(h.Peek("Expect")) > 0 {
		h.Del("Expect")
	}
	return config
}

// serve is fasthttp's handler.
func (s *Server) serve(ctx *fasthttp.RequestCtx) {
	c := ctx.Conn().(*conn)
	s.begin(c, ctx.Time())
	defer s.settle(ctx, c)
	f := &c.frame
	if f.size != 0 {
		ctx.Request.Header.SetContentLength(int(f.size))
	}
	if f.expect {
		ctx.Request.Header.Set("Expect", "100-continue")
	}
	ctx.Request.SetRequestURIBytes(f.target)
	if f.unusual {
		ctx.Request.Header.Del("Trailer") // trailers are dropped, and fasthttp sets aside the headers that this one names
		keepSent(&ctx.Request.Header)
	}
	if f.close || c.overLimit || s.draining.Load() {
		ctx.SetConnectionClose()
	}
	r := &c.request
	if trusted := s.config.TrustedProxies; trusted != nil {
		r.origin.resolve(c.Conn, &ctx.Request.Header, trusted())
	}
	if s.config.Now != nil {
		SetBegan(ctx, s.config.Now())
	}
	r.door = s.doorOf(f.target, ctx.Request.Header.Host())
	if s.config.Observe != nil {
		r.observed = s.config.Observe(ctx, r.door == doorAPI)
	}
	limited := !s.isProbe(ctx, f)
	switch {
	case f.refusal != 0:
		s.errorReply(&ctx.Response, c, f.refusal, f.complain)
	case limited && (c.overLimit || s.inFlight.Load() > int64(s.config.Requests)):
		r.Fail(trace.Failure{Cause: trace.Overloaded})
		s.errorReply(&ctx.Response, c, fasthttp.StatusServiceUnavailable, "too many requests in flight")
	case limited && s.config.Admit != nil && !s.config.Admit(s.inFlight.Load()):
		r.Fail(trace.Failure{Cause: trace.Overloaded})
		s.errorReply(&ctx.Response, c, fasthttp.StatusServiceUnavailable, "too many requests in flight for the node's memory budget")
	case limited && s.config.Share != nil && !s.takeTurn(ctx, c):
	case r.door == doorAPI:
		if s.config.KeepAliveAPI != nil {
			c.keepAlive(&ctx.Request.Header, s.config.KeepAliveAPI(ctx))
		}
		s.handlers.API(ctx)
	default:
		if s.config.KeepAlive != nil {
			c.keepAlive(&ctx.Request.Header, s.config.KeepAlive(ctx))
		}
		s.handlers.S3(ctx)
	}
}

// begin opens the account of a request.
func (s *Server) begin(c *conn, now time.Time) {
	c.served = true
	s.inFlight.Add(1)
	r := &c.request
	*r = requestState{active: true}
	r.Start = now
	n := s.ids | s.lastID.Add(1)&(1<<requestBits-1)
	for i := range r.ID {
		r.ID[i] = "0123456789abcdef"[n>>(60-4*i)&15]
	}
}

// settle ends the handler's part: a panic becomes an error of this request alone, and a connection on
// which unwanted bytes may follow is closed after the reply.
func (s *Server) settle(ctx *fasthttp.RequestCtx, c *conn) {
	if p := recover(); p != nil {
		s.metrics.panics.Add(1)
		logPanic(s.log, ctx, p)
		c.request.Fail(trace.Failure{Cause: trace.Internal})
		ctx.Response.Reset() // closes what was to be sent
		ctx.Response.Header.SetNoDefaultContentType(true)
		s.errorReply(&ctx.Response, c, fasthttp.StatusInternalServerError, "internal error")
		ctx.SetConnectionClose()
	}
	if !c.body.complete() && (c.expects() || c.body.left > discardMax || c.body.err != nil) {
		c.linger = true
		ctx.SetConnectionClose()
	}
	if c.body.size == 0 {
		// A body of no bytes is complete without a word, and RFC 9110 §10.1.1 lets the server leave it
		// out; but botocore takes the final reply that comes in its place for that of its next
		// request, too, and hangs until its timeout. A failed write fails the reply as well.
		_ = c.sayContinue()
	}
	s.completeRecord(ctx, c)
	if o := c.request.observed; o != nil {
		o.Answered(ctx)
	}
	if e := c.request.early; e != nil {
		c.request.early = nil // discarding the body must not arm it
		e.finish(&ctx.Response)
	}
	if !c.request.replied {
		c.holdHeader(&ctx.Response)
	}
	if c.buf != nil {
		wipeSecrets(&ctx.Request.Header, (*c.buf)[:c.r])
	} else {
		wipeSecrets(&ctx.Request.Header, nil)
	}
}

// finish closes the account of the request in hand, if there is one, after its reply has left.
func (s *Server) finish(c *conn) {
	r := &c.request
	if !r.active {
		return
	}
	r.active = false
	s.inFlight.Add(-1)
	r.Duration = time.Since(r.Start)
	s.metrics.count(r)
	if s.config.Finished != nil {
		s.config.Finished(&r.Record)
	}
	if r.turn != nil {
		r.turn.End()
		r.turn, r.paced = nil, false
	}
	if r.observed != nil {
		r.observed.Finished(r.ReceivedBytes, r.SentBytes)
		r.observed = nil
	}
}

// malformed answers what fasthttp could not parse.
func (s *Server) malformed(ctx *fasthttp.RequestCtx, _ error) {
	c := ctx.Conn().(*conn)
	s.begin(c, time.Now())
	c.linger = true
	s.errorReply(&ctx.Response, c, fasthttp.StatusBadRequest, "malformed request")
	c.request.Status = fasthttp.StatusBadRequest
}

// errorReply words an error in the dialect of the request's door.
func (s *Server) errorReply(reply *fasthttp.Response, c *conn, status int, message string) {
	word := s.handlers.S3Error
	if c.request.door == doorAPI {
		word = s.handlers.APIError
	}
	writeError(reply, word, c.request.ID[:], status, message)
}

func writeError(reply *fasthttp.Response, word ErrorBody, id []byte, status int, message string) {
	reply.SetStatusCode(status)
	reply.Header.SetBytesV("X-Amz-Request-Id", id)
	if status == fasthttp.StatusServiceUnavailable {
		reply.Header.Set("Retry-After", "1")
	}
	if word == nil {
		reply.Header.SetContentType("text/plain")
		reply.SetBodyString(message + "\n")
		return
	}
	contentType, body := word(status, message, string(id))
	reply.Header.SetContentType(contentType)
	reply.SetBodyRaw(body)
}

// doorOf decides who answers. Paths under /v1 are REST: no bucket can be named "v1", for a bucket name
// has at least three characters. But where the host is that of a bucket the path is an object's name,
// whatever it is.
func (s *Server) doorOf(target, host []byte) door {
	path, _ := splitTarget(target)
	if len(path) < 3 || string(path[:3]) != "/v1" || len(path) > 3 && path[3] != '/' || s.isBucketHost(host) {
		return doorS3
	}
	return doorAPI
}

// isBucketHost reports whether a Host header names a bucket.
func (s *Server) isBucketHost(host []byte) bool {
	domains := s.config.Domains
	if s.config.CurrentDomains != nil {
		domains = s.config.CurrentDomains()
	}
	for _, d := range domains {
		host := hostName(string(host))
		if cut := len(host) - len(d); cut > 1 && host[cut-1] == '.' && strings.EqualFold(host[cut:], d) {
			return true
		}
	}
	return false
}

// hostName is a Host header without its port.
func hostName(host string) string {
	if i := strings.LastIndexByte(host, ':'); i >= 0 && strings.IndexByte(host[i:], ']') < 0 {
		return host[:i]
	}
	return host
}

// Target is the path and the query of the request as the client sent them, byte for byte: nothing
// is decoded, merged or resolved. They are valid until the handler returns.
func Target(ctx *fasthttp.RequestCtx) (path, query []byte) {
	return splitTarget(ctx.Request.Header.RequestURI())
}

func splitTarget(target []byte) (path, query []byte) {
	if len(target) > 0 && target[0] != '/' {
		// Absolute form: what a proxy is asked for (RFC 9112 §3.2.2).
		if i := bytes.Index(target, []byte("://")); i > 0 {
			target = target[i+3:]
			if i = bytes.IndexAny(target, "/?"); i < 0 {
				return []byte("/"), nil
			}
			if target[i] == '?' {
				return []byte("/"), target[i+1:]
			}
			target = target[i:]
		}
	}
	path, query, _ = bytes.Cut(target, []byte{'?'})
	return path, query
}

// RequestID names the request: 16 hexadecimal digits, unique while the process lives and most likely
// beyond. The slice is valid until the handler returns.
func RequestID(ctx *fasthttp.RequestCtx) []byte {
	if c, ok := ctx.Conn().(*conn); ok {
		return c.request.ID[:]
	}
	if id, ok := ctx.UserValue(requestIDKey{}).(*[16]byte); ok {
		return id[:]
	}
	return []byte("0000000000000000")
}

// Context is what the store is called with on behalf of the request. It ends when the server cuts
// what is still in flight at the end of a drain. Unlike the RequestCtx it may be kept.
func Context(ctx *fasthttp.RequestCtx) context.Context {
	if c, ok := ctx.Conn().(*conn); ok {
		return c.server.base
	}
	if c, ok := ctx.Conn().(clusterConn); ok {
		return c.Context()
	}
	return ctx
}

// Draining reports whether the server takes no more requests: a reply that would go on for long should end.
func Draining(ctx *fasthttp.RequestCtx) bool {
	if c, ok := ctx.Conn().(clusterConn); ok {
		return c.Draining()
	}
	c, ok := ctx.Conn().(*conn)
	return ok && c.server.draining.Load()
}

// SetOperation says under which name the request is counted. Names must be constants: a dialect has
// a fixed set of them.
func SetOperation(ctx *fasthttp.RequestCtx, name string) {
	if r := RecordOf(ctx); r != nil {
		r.Operation = name
		r.Route = trace.Local
	}
}
