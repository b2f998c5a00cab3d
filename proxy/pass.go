package proxy

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/trace"
	"github.com/ais/ais/internal/transport"
)

// clientBody is the body of the client's request as Do reads it.
type clientBody struct {
	body    *httpserver.Body
	attempt *attempt
}

func (b *clientBody) Read(p []byte) (int, error) {
	b.attempt.timer.Stop() // the public port times the client
	defer b.attempt.alive()
	n, err := b.body.Read(p)
	if err != nil && ais.IsKind(err, ais.Invalid) {
		err = io.ErrUnexpectedEOF // the home gets a malformed body as a truncated one, and words the refusal
	}
	return n, err
}

// Interrupt lets Do return an early answer without waiting for the client's next bytes.
func (b *clientBody) Interrupt() (resume func()) { return b.body.Interrupt() }

// passOn has the request answered by a home. It reports whether there is an answer, if only a refusal;
// false: nothing of the request is used up, and it may be tried again.
func (p *passage) passOn(home Home) (answered bool) {
	if p.asksFirst(home) {
		if good, err := p.ask(home); !good {
			p.blame(home, err)
			return p.refusedBusy(err)
		}
	}
	if p.receives() && p.here() {
		return true
	}
	a := p.attempt(httpserver.Context(p.ctx))
	p.client.attempt = a
	p.record().Forward(home.Node)
	req, resp := fasthttp.AcquireRequest(), acquireAnswer()
	p.fill(req, false)
	if body := p.smallBody(); body != nil {
		defer bufpool.Put(body)
		req.SetBodyRaw(body)
	} else if p.client.body.Size() != 0 {
		req.SetBodyStream(&p.client, int(p.client.body.Size()))
		// The home decides whether the client is asked for the body. It may also have begun to stop since it was asked,
		// so a body that cannot be sent twice waits until the home reads it.
		if !p.keepsAll() || !p.bodyBegins() {
			req.Header.Set("Expect", "100-continue")
		}
	}
	err := p.doWatched(a, home, p.safe() && p.subject.named(), req, resp)
	a.answered()
	fasthttp.ReleaseRequest(req)
	if err != nil {
		a.end()
		fasthttp.ReleaseResponse(resp)
		return p.failed(home, err)
	}
	answer := &reply{from: home, resp: resp, cancel: a.end, metrics: p.g.metrics}
	if err := p.check(home, resp); err != nil {
		p.declined = string(resp.Header.Peek(headerNotServed))
		p.blame(home, err)
		answer.drop()
		return p.usedUp()
	}
	if !p.followLocation(answer) {
		return p.usedUp()
	}
	p.g.metrics.passed.Inc()
	p.give(answer)
	return true
}

// acquireAnswer is for an answer that becomes the client's: it streams, and names of headers stay as they are, since clients tell user
// metadata by them.
func acquireAnswer() *fasthttp.Response {
	resp := fasthttp.AcquireResponse()
	resp.StreamBody = true
	resp.Header.DisableNormalizing()
	return resp
}

// check looks whether what came from a node is an answer to the request, and notes how the node did.
func (p *passage) check(home Home, resp *fasthttp.Response) error {
	if reason := resp.Header.Peek(headerNotServed); len(reason) > 0 {
		p.g.noted(home.Node, false)
		return ais.Errorf(ais.StaleMap, "node %s refused the forwarded request: %s", home.Node, reason)
	}
	if resp.Header.ContentLength() < -1 && !p.ctx.IsHead() && !bodyless(resp) {
		// Its end could not be told from that of the connection: no node answers so.
		p.g.noted(home.Node, false)
		return ais.Errorf(ais.Unavailable, "node %s sent a body without a length", home.Node)
	}
	p.g.noted(home.Node, true)
	return nil
}

// asksFirst reports whether a home is asked before the request is sent: where the request could not be
// sent again, and there is reason to fear that it must be.
func (p *passage) asksFirst(home Home) bool {
	size := p.client.body.Size()
	if size == 0 && p.safe() {
		return false
	}
	limits := &p.g.config.Limits
	long := size < 0 || size > limits.AskBytes || size > int64(limits.KeepBytes) && !p.keepsAll()
	unsure := home.Doubtful || p.g.doubted(home.Node) || p.g.silences.of(home.Node) > 0
	return long || unsure
}

// ask asks a home whether it would serve the request.
func (p *passage) ask(home Home) (good bool, err error) {
	a := p.attempt(httpserver.Context(p.ctx))
	defer a.end()
	req, resp := fasthttp.AcquireRequest(), fasthttp.AcquireResponse()
	defer fasthttp.ReleaseRequest(req)
	defer fasthttp.ReleaseResponse(resp)
	p.fill(req, true)
	req.Header.SetContentLength(0)
	resp.StreamBody = true
	p.g.metrics.asked.Inc()
	if err := p.doWatched(a, home, true, req, resp); err != nil {
		p.g.noteError(home.Node, err)
		return false, err
	}
	good = resp.StatusCode() == fasthttp.StatusNoContent
	_ = resp.CloseBodyStream()
	if !good {
		p.declined = string(resp.Header.Peek(headerNotServed))
		p.g.noted(home.Node, false)
	}
	return good, nil
}

// failed deals with a request that Do could not bring to an answer.
func (p *passage) failed(home Home, err error) (answered bool) {
	if err := p.client.body.Err(); err != nil {
		p.refuseBody(err)
		return true
	}
	p.blame(home, err)
	if p.refusedBusy(err) {
		return true
	}
	p.g.noted(home.Node, false)
	if (p.safe() || neverServed(err)) && p.client.body.Rewind() {
		return false
	}
	p.g.config.Log.Debug("cannot forward a request", "node", home.Node.String(), "err", err)
	p.g.refuse(p.ctx, p.door, fasthttp.StatusServiceUnavailable, messageNobody)
	return true
}

// refusedBusy answers at once if a limit on forwarded requests caused err, and reports whether it did.
func (p *passage) refusedBusy(err error) bool {
	if !errors.Is(err, transport.ErrBusy) {
		return false
	}
	p.record().Fail(trace.Failure{Cause: trace.Overloaded, Err: err})
	p.g.refuse(p.ctx, p.door, fasthttp.StatusServiceUnavailable, transport.ErrBusy.Error())
	return true
}

// refuseBody answers a request whose body the client did not finish.
func (p *passage) refuseBody(err error) {
	status := fasthttp.StatusBadRequest
	switch ais.KindOf(err) {
	case ais.Unavailable:
		status = fasthttp.StatusServiceUnavailable
	case ais.Canceled:
		status = fasthttp.StatusRequestTimeout
	}
	p.record().Fail(trace.Failure{Cause: trace.Canceled, Err: err})
	p.g.refuse(p.ctx, p.door, status, err.Error())
	if status == fasthttp.StatusRequestTimeout && p.door == doorS3 {
		p.ctx.SetStatusCode(fasthttp.StatusBadRequest) // the status of S3's RequestTimeout
	}
	p.ctx.SetConnectionClose()
}

// usedUp refuses a request whose body is gone, which the client must send again.
func (p *passage) usedUp() bool {
	if p.client.body.Rewind() {
		return false
	}
	p.g.refuse(p.ctx, p.door, fasthttp.StatusServiceUnavailable, p.whyUnserved())
	return true
}

// safe reports whether it does no harm to have the request served twice.
func (p *passage) safe() bool { return p.ctx.IsGet() || p.ctx.IsHead() }

// neverServed reports whether a failed Do surely did not reach a handler.
func neverServed(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return true
	}
	switch ais.KindOf(err) {
	case ais.Unavailable, ais.Canceled, ais.Internal:
		return false
	}
	return true
}

// hopByHop are the headers of a connection, not of a message (RFC 9110 §7.6.1).
func hopByHop() [9]string {
	return [...]string{"Connection", "Keep-Alive", "Proxy-Connection", "Proxy-Authenticate", "Proxy-Authorization", "Te", "Trailer",
		"Transfer-Encoding", "Upgrade"}
}

func dropHopByHop(h *fasthttp.ResponseHeader) {
	for name := range bytes.SplitSeq(bytes.Clone(h.Peek("Connection")), []byte{','}) {
		if name := strings.TrimSpace(string(name)); name != "" && !strings.EqualFold(name, "close") {
			h.Del(name)
		}
	}
	for _, name := range hopByHop() {
		h.Del(name)
	}
}

// fill makes req the client's request, but for its body.
func (p *passage) fill(req *fasthttp.Request, ask bool) {
	from, to := &p.ctx.Request.Header, &req.Header
	path, query := httpserver.Target(p.ctx)
	from.CopyTo(to)
	to.SetNoDefaultContentType(true) // an object without a type stays without
	moveHeader(to, "Connection", headerConnection)
	if !p.client.body.Declared() {
		to.Del("Content-Length") // fasthttp has made it up
	}
	to.ResetConnectionClose()
	to.SetProtocol("HTTP/1.1")
	target := path
	if len(query) > 0 {
		target = append(append(bytes.Clone(path), '?'), query...)
	}
	to.SetRequestURIBytes(target)
	m := mark{door: p.door, ask: ask, expect: len(from.Peek("Expect")) > 0}
	if p.subject.form {
		m.form = p.subject.name
	}
	to.Del("Expect")
	to.Del(headerUnlessSlow)
	to.Set(headerPassed, m.String())
	p.offerLocate(to)
	to.Set(headerChannel, channels[httpserver.ChannelOf(p.ctx)])
	askForTrace(p.ctx, to)
	askForAudit(p.ctx, to)
	to.Set(headerClient, p.ctx.RemoteIP().String())
}

// bodyless reports whether a status has no body.
func bodyless(resp *fasthttp.Response) bool {
	return resp.StatusCode() == fasthttp.StatusNoContent || resp.StatusCode() == fasthttp.StatusNotModified
}

// reply is the answer of a home, as the body of the reply to the client. fasthttp closes it in the end,
// also where the client goes away, which ends it at the home.
type reply struct {
	from    Home
	resp    *fasthttp.Response
	cancel  func()
	metrics *metrics
	left    int         // bytes to come; -1: only the end will tell
	located io.WriterTo // the body, if this node reads it from shards
}

// give makes the answer of the home the reply.
func (p *passage) give(r *reply) {
	to := &p.ctx.Response
	closing := to.ConnectionClose()
	p.takeTrace(r)
	takeAudit(p.ctx, &r.resp.Header)
	r.resp.Header.CopyTo(&to.Header)
	to.Header.SetNoDefaultContentType(true)
	dropHopByHop(&to.Header)
	to.Header.ResetConnectionClose()
	if closing {
		p.ctx.SetConnectionClose()
	}
	if len(to.Header.Peek("X-Amz-Request-Id")) > 0 {
		to.Header.SetBytesV("X-Amz-Request-Id", httpserver.RequestID(p.ctx)) // that of the log here
	}
	size := r.resp.Header.ContentLength()
	if p.ctx.IsHead() || bodyless(r.resp) {
		to.SkipBody = true
		if size >= 0 {
			to.Header.SetContentLength(size)
		}
		r.drop()
		return
	}
	if r.left = size; p.resumable(r) {
		httpserver.Relay(p.ctx, &download{ctx: httpserver.Context(p.ctx), p: *p, source: r, size: size}, size)
		return
	}
	to.ImmediateHeaderFlush = size < 0 // the first event of a stream may be far off
	to.SetBodyStream(r, size)
}

func (r *reply) Read(p []byte) (int, error) {
	n, err := r.resp.BodyStream().Read(p)
	if r.left >= 0 {
		if r.left -= n; err == io.EOF && r.left > 0 {
			err = io.ErrUnexpectedEOF
		}
	}
	if err != nil && err != io.EOF {
		r.metrics.cut.Inc()
		err = fmt.Errorf("proxy: the home's reply: %w", err)
	}
	return n, err
}

func (r *reply) Close() error {
	r.drop()
	return nil
}

// drop lets go of the home's answer, read or not.
func (r *reply) drop() {
	if r.resp == nil {
		return
	}
	_ = r.resp.CloseBodyStream() // what it could say has been said by Read
	r.cancel()
	fasthttp.ReleaseResponse(r.resp)
	r.resp = nil
}
