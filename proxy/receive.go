package proxy

import (
	"net"
	"slices"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

// Receive serves a request that another node has passed on. It is to be mounted where only nodes of the
// cluster can ask. It never passes a request on.
func (g *Gateway) Receive(ctx *fasthttp.RequestCtx) {
	header := &ctx.Request.Header
	m, err := parseMark(string(header.Peek(headerPassed)))
	if err != nil {
		ctx.Response.SetStatusCode(fasthttp.StatusBadRequest)
		return
	}
	unlessSlow := len(header.Peek(headerUnlessSlow)) > 0
	if record := beginAudit(ctx); record != nil {
		defer reportAudit(ctx, record)
	}
	if record := beginTrace(ctx); record != nil {
		defer reportTrace(ctx, record)
	}
	id := restoreRequest(ctx, m)
	p := passage{g: g, ctx: ctx, door: m.door, subject: g.subjectOf(ctx, m.door), client: clientBody{body: httpserver.RequestBody(ctx)}}
	if m.form != "" {
		p.subject = subject{bucket: g.bucketAlone(ctx), name: m.form, form: true}
	}
	guest := p.takesCopy() && !p.mine()
	switch {
	case g.config.Deputy != nil && !p.subject.named() && p.safe(): // this node is the deputy
	case !guest && !p.mine():
		g.metrics.stale.Inc()
		notServed(ctx, notServedStale)
		return
	case unlessSlow && p.slow():
		notServed(ctx, notServedSlow)
		return
	case !guest && !p.ready():
		g.metrics.unready.Inc()
		notServed(ctx, p.declined)
		return
	case m.ask:
		ctx.Response.SetStatusCode(fasthttp.StatusNoContent)
		return
	}
	if m.began != 0 && ctx.IsGet() {
		httpserver.Resume(ctx, httpserver.Resumption{Skip: m.skip, Began: time.Unix(m.began, 0)})
	}
	serve, word := g.handlers(m.door)
	httpserver.ServeForwarded(ctx, id, serve, word, g.config.Log)
	if unserved(ctx) {
		g.metrics.unready.Inc()
		ctx.Response.ResetBody()
		notServed(ctx, notServedReady)
		return
	}
	g.metrics.received.Inc()
}

// restoreRequest undoes fill, so that handlers see the request as the client sent it. It returns the request id.
func restoreRequest(ctx *fasthttp.RequestCtx, m mark) (id [16]byte) {
	header := &ctx.Request.Header
	if c := slices.Index(channels[:], string(header.Peek(headerChannel))); c >= 0 {
		httpserver.SetChannel(ctx, httpserver.Channel(c))
	}
	ctx.SetRemoteAddr(nil) // fasthttp keeps that of the connection's previous request
	if ip := net.ParseIP(string(header.Peek(headerClient))); ip != nil {
		ctx.SetRemoteAddr(&net.TCPAddr{IP: ip}) // policies ask for it
	}
	copy(id[:], header.Peek(headerRequest))
	if len(header.Peek(headerLocate)) > 0 {
		httpserver.AllowLocated(ctx)
	}
	for _, name := range [...]string{headerLocate, headerUnlessSlow, headerPassed, headerChannel, headerClient, headerRequest, "Expect"} {
		header.Del(name)
	}
	moveHeader(header, headerConnection, "Connection")
	if m.expect {
		header.Set("Expect", "100-continue")
	}
	return id
}

// mine reports whether the request is this node's to answer by the map. One about no name is served where it came:
// the gateway read it otherwise.
func (p *passage) mine() bool {
	if !p.subject.named() {
		return false
	}
	home, ok := decide(p.g.config.Places, &p.subject)
	if !ok || home.Node == p.g.config.Self {
		return ok
	}
	if !p.anyCopy() {
		return false
	}
	for _, c := range p.g.config.Places.Copies(p.subject.bucket, p.subject.name) {
		if c.Node == p.g.config.Self {
			return true
		}
	}
	return false
}

// NotReady answers a request that was passed on as Receive does where this node may not serve: the
// gateway holds it and tries again. It is for whoever mounts Receive and cannot call it yet, or
// does not know the asker yet. Any other answer goes to the client.
func NotReady(ctx *fasthttp.RequestCtx) { notServed(ctx, notServedReady) }

func notServed(ctx *fasthttp.RequestCtx, reason string) {
	ctx.Response.SetStatusCode(fasthttp.StatusServiceUnavailable)
	ctx.Response.Header.Set(headerNotServed, reason)
}
