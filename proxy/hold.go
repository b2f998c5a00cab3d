package proxy

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/trace"
)

// passage is one request about objects on its way to whoever answers it.
type passage struct {
	g       *Gateway
	ctx     *fasthttp.RequestCtx
	door    door
	subject subject
	client  clientBody

	began time.Time     // of holding; zero if it was not held
	held  time.Duration // from began to the last attempt
	slot  chan struct{} // where it has its place while it is held
	pause time.Duration

	declined string // why a home has not served the last attempt: a value of headerNotServed, or empty

	shares int // of Gateway.keep, for the body

	locateFailed bool // the bytes must come from the serving node
}

const (
	messageNobody = "the node that serves this request is temporarily unreachable"
	messageBusy   = "too many requests are waiting for an unreachable node"
	messageDisks  = "the bucket has too few disks for a write in service; 'ais show cluster' has the next step"
)

// run takes the request to its end. It goes round only while its body can be read from the beginning.
func (p *passage) run() {
	defer p.release()
	p.record().SetBucket(p.subject.bucket)
	p.keepBody()
	for {
		p.takeCompletion()
		changed := p.g.config.Places.Changed() // before the look, so that no change is missed
		if p.try() {
			return
		}
		if message := p.hold(changed); message != "" {
			p.g.refuse(p.ctx, p.door, fasthttp.StatusServiceUnavailable, message)
			return
		}
		p.held = time.Since(p.began)
	}
}

// try reports whether the request has been answered.
func (p *passage) try() bool {
	p.declined = ""
	home, ok := decide(p.g.config.Places, &p.subject)
	if !ok {
		p.record().Fail(trace.Failure{Cause: trace.Unavailable})
		return false
	}
	if p.anyCopy() {
		return p.read(home)
	}
	if p.copyAtSource(home) {
		return true
	}
	if home.Node == p.g.config.Self {
		return p.ready() && p.here()
	}
	return p.redirect(home) || p.addsMarker() && p.here() || p.passOn(home)
}

// addsMarker reports whether the request is a DeleteObject that this node should serve itself. If the home of a
// forwarded one died, the client would have to repeat it, and might add a second delete marker.
func (p *passage) addsMarker() bool {
	if p.door != doorS3 || !p.ctx.IsDelete() || p.g.config.Deletes == nil || len(p.ctx.Request.Header.Peek("If-Match")) > 0 {
		return false
	}
	_, query := httpserver.Target(p.ctx)
	for name := range parameters(query) {
		if name == "versionId" || name == "uploadId" || name == "tagging" {
			return false
		}
	}
	return p.g.config.Deletes(p.subject.bucket)
}

// receives reports whether the request is an upload that this node should take itself, which saves its body one hop.
func (p *passage) receives() bool {
	return p.door == doorS3 && p.ctx.IsPut() && !p.subject.copies && p.receivesAt(p.g.config.Self, p.client.body.Size())
}

func (p *passage) receivesAt(node ais.NodeID, size int64) bool {
	return p.g.config.Receives != nil && p.g.config.Receives(node, p.subject.bucket, p.subject.name, size)
}

// anyCopy reports whether a copy may answer.
func (p *passage) anyCopy() bool { return p.safe() && p.client.body.Size() == 0 && !p.subject.atHome }

func (p *passage) ready() bool {
	err := p.g.config.Ready(p.subject.bucket, p.subject.name, !p.anyCopy())
	if err == nil {
		return true
	}
	p.record().Fail(trace.Failure{Cause: trace.NotReady, Err: err})
	p.declined = notServedReady
	if ais.NounOf(err) == ais.NounCopies {
		p.declined = notServedDisks
	}
	return false
}

// here has the request served by this node, and reports whether that has answered it: the map may have changed, or
// the name may be written, since it was found ready.
func (p *passage) here() bool {
	p.g.local(p.ctx, p.door)
	if !unserved(p.ctx) || !p.client.body.Rewind() {
		return true
	}
	httpserver.Again(p.ctx)
	return false
}

// unserved reports whether a request that was served here was refused before anything was done: then it can
// be served elsewhere, or later. What changes something is unserved only by a kind that says so; what just
// reads, whenever it was refused for now. Where only an operator can help the client is told at once.
func unserved(ctx *fasthttp.RequestCtx) bool {
	err := httpserver.Failure(ctx)
	if err == nil || ais.NounOf(err) == ais.NounLost || ais.NounOf(err) == ais.NounBackend {
		return false
	}
	kind := ais.KindOf(err)
	return kind == ais.StaleMap || kind == ais.Unavailable && (ctx.IsGet() || ctx.IsHead())
}

// hold waits before the next attempt; a message says why there is none.
func (p *passage) hold(changed <-chan struct{}) string {
	limits := &p.g.config.Limits
	if p.began.IsZero() {
		p.slot = p.g.others
		if p.signed() {
			p.slot = p.g.slots
		}
		select {
		case p.slot <- struct{}{}:
		default:
			return messageBusy
		}
		p.began, p.pause = time.Now(), limits.Retry
		p.g.metrics.held.Inc()
		p.g.metrics.holding.Inc()
	}
	left := limits.Hold - time.Since(p.began)
	if left <= 0 {
		return p.whyUnserved()
	}
	pause := p.pause/2 + rand.N(p.pause/2+1) // so that those that wait do not come all at once
	p.pause = min(2*p.pause, limits.Longer)
	timer := time.NewTimer(min(pause, left))
	defer timer.Stop()
	defer p.record().Hold(time.Now())
	select {
	case <-timer.C:
	case <-changed:
	case <-httpserver.Context(p.ctx).Done():
		return messageNobody
	}
	return ""
}

// whyUnserved is the message of a request that gets no further attempt.
func (p *passage) whyUnserved() string {
	if p.declined == notServedDisks {
		return messageDisks
	}
	return messageNobody
}

// release ends holding, and gives back what was taken.
func (p *passage) release() {
	p.forgetBody()
	if !p.began.IsZero() {
		<-p.slot
		p.g.metrics.holding.Dec()
		p.g.metrics.holds.Observe(p.held.Seconds())
	}
}

func (p *passage) signed() bool {
	identity, _, err := p.authenticate()
	return err == nil && identity.Kind != auth.Anonymous
}

func (p *passage) authenticate() (auth.Identity, auth.Payload, error) {
	path, query := httpserver.Target(p.ctx)
	return p.g.config.Verifier().Authenticate(&auth.Request{
		Method:        p.ctx.Method(),
		RawPath:       path,
		RawQuery:      query,
		Host:          p.ctx.Request.Header.Host(),
		ContentLength: p.client.body.Size(),
		Headers:       &p.ctx.Request.Header,
		Now:           httpserver.Began(p.ctx),
	})
}

// attempt bounds one call of Do: its ctx ends with the server, by cancel, or when there was neither a byte
// of the body nor an answer for so long.
type attempt struct {
	ctx    context.Context
	cancel context.CancelFunc
	timer  *time.Timer
	answer time.Duration
}

// copyPatience multiplies Limits.Answer for a server-side copy, during which the home sends nothing. One of S3 has at
// most ais.PartMax bytes, and one below /v1 ais.ObjectMax.
var copyPatience = [...]time.Duration{doorS3: 15, doorAPI: 720}

func (p *passage) attempt(ctx context.Context) *attempt {
	a := &attempt{answer: p.g.config.Limits.Answer}
	if p.subject.copies {
		a.answer *= copyPatience[p.door]
	}
	a.ctx, a.cancel = context.WithCancel(ctx)
	a.timer = time.AfterFunc(a.answer, a.cancel)
	return a
}

func (a *attempt) alive()    { a.timer.Reset(a.answer) }
func (a *attempt) answered() { a.timer.Stop() }

func (a *attempt) end() {
	a.timer.Stop()
	a.cancel()
}
