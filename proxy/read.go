package proxy

import (
	"context"
	"errors"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/hedge"
	"github.com/ais/ais/internal/httpserver"
)

// A gateway that has further replicas to ask sends headerUnlessSlow. A node whose disk is slow then answers notServedSlow.
const (
	headerUnlessSlow = "Ais-Unless-Slow"
	notServedSlow    = "slow-disk"
)

var errSlowDisk = errors.New("the replica is on a slow disk")

// read has a read answered: by its home, or by a copy where the home does not answer promptly. A copy that is
// this node answers at once, but does not keep a client of the REST API from the home. A replica on a slow disk
// answers only if no other does.
func (p *passage) read(home Home) bool {
	self := p.g.config.Self
	if home.Node == self && !p.slow() && p.ready() && p.here() {
		return true
	}
	if home.Node != self && p.redirect(home) {
		return true
	}
	copies := p.g.config.Places.Copies(p.subject.bucket, p.subject.name)
	others := make([]Home, 0, 1+len(copies))
	if home.Node != self {
		others = append(others, home)
	}
	for _, c := range copies {
		switch {
		case c.Node != self:
			others = append(others, c)
		case !p.slow() && p.ready() && p.here():
			return true
		}
	}
	replica := len(others) == len(copies)
	return p.readElsewhere(others) || replica && p.slow() && p.ready() && p.here()
}

func (p *passage) slow() bool {
	return p.g.config.Slow != nil && p.g.config.Slow(p.subject.bucket, p.subject.name)
}

func (p *passage) readElsewhere(others []Home) bool {
	switch len(others) {
	case 0:
		return false
	case 1:
		return p.passOn(others[0])
	}
	if p.g.askedLast(others[0].Node) {
		others = append(others[1:], others[0])
	}
	return p.passToAny(others)
}

// passToAny has a read answered by the first of several nodes that does.
func (p *passage) passToAny(nodes []Home) bool {
	p.record().Forward(nodes[0].Node)  // if another answers, the request has waited for this one first
	whole := fasthttp.AcquireRequest() // the copies are made of this one: the client's can be read by one goroutine only
	defer fasthttp.ReleaseRequest(whole)
	p.fill(whole, false)
	whole.Header.Set(headerUnlessSlow, "1")
	answer, errs := p.race(httpserver.Context(p.ctx), nodes, whole)
	if errors.Is(errors.Join(errs...), errSlowDisk) {
		whole.Header.Del(headerUnlessSlow)
		answer, errs = p.race(httpserver.Context(p.ctx), nodes, whole)
	}
	for _, i := range answer.Late {
		p.g.late(nodes[i].Node)
	}
	if errs != nil {
		p.blame(nodes[0], errs[0])
		return p.refusedBusy(errors.Join(errs...))
	}
	if answer.From != 0 {
		p.g.metrics.elsewhere.Inc()
	}
	if !p.followLocation(answer.Value) {
		return false
	}
	p.g.metrics.passed.Inc()
	p.give(answer.Value)
	return true
}

// race sends a request to the nodes in turn, until one answers.
func (p *passage) race(ctx context.Context, nodes []Home, whole *fasthttp.Request) (hedge.Answer[*reply], []error) {
	try := func(ctx context.Context, i int) (*reply, error) { return p.passOne(ctx, nodes[i], whole) }
	answer, errs := hedge.FirstWithin(ctx, len(nodes), p.g.config.Limits.Patience, p.g.config.Limits.Answer, try, (*reply).drop)
	if errs == nil {
		answer.Value.cancel = answer.Release
	} else if ctx.Err() == nil {
		for _, i := range answer.Late {
			p.g.noteError(nodes[i].Node, errs[i])
		}
	}
	return answer, errs
}

// passOne sends the request to one of several nodes. It is called by several goroutines at once. The race ends ctx.
func (p *passage) passOne(ctx context.Context, to Home, whole *fasthttp.Request) (*reply, error) {
	req, resp := fasthttp.AcquireRequest(), acquireAnswer()
	defer fasthttp.ReleaseRequest(req)
	whole.Header.CopyTo(&req.Header)
	a := &attempt{}
	a.ctx, a.cancel = context.WithCancel(ctx)
	if err := p.doWatched(a, to, true, req, resp); err != nil {
		fasthttp.ReleaseResponse(resp)
		if ctx.Err() == nil { // else another has answered
			p.g.noteError(to.Node, err)
		}
		return nil, err
	}
	r := &reply{from: to, resp: resp, cancel: func() {}, metrics: p.g.metrics}
	if string(resp.Header.Peek(headerNotServed)) == notServedSlow { // no doubt about the node, which has other disks
		r.drop()
		return nil, errSlowDisk
	}
	if err := p.check(to, resp); err != nil {
		r.drop()
		return nil, err
	}
	return r, nil
}
