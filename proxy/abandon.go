package proxy

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/program/flow"
)

const (
	// probePatience multiplies Limits.Doubt for the time in which a former home must answer a probe.
	probePatience = 3
	// probesMissedMax is how many probes in a row it may miss. An overloaded node misses some.
	probesMissedMax = 4
)

// doWatched is Gateway.do, but gives up on a node that the map has replaced and that is silent. A frozen machine keeps
// its connections open, and a client that is kept alive has no timeout of its own. The map alone does not tell:
// a node that is stopping finishes its uploads and copies after it was marked down.
func (p *passage) doWatched(a *attempt, home Home, req *fasthttp.Request, resp *fasthttp.Response) error {
	ctx, cancel := context.WithCancel(context.WithoutCancel(a.ctx))
	ended := make(chan struct{})
	timer := time.AfterFunc(probePatience*p.g.config.Limits.Doubt, func() {
		defer close(ended)
		for missed := 0; missed < probesMissedMax; {
			if p.replaced(home) && p.g.silent(ctx, home) {
				missed++
				continue
			}
			missed = 0
			if flow.Sleep(ctx, probePatience*p.g.config.Limits.Doubt) != nil {
				return
			}
		}
		a.cancel()
	})
	defer func() {
		if cancel(); !timer.Stop() {
			<-ended
		}
	}()
	return p.g.do(a.ctx, home, req, resp)
}

func (p *passage) replaced(home Home) bool {
	now, ok := decide(p.g.config.Places, &p.subject)
	return !ok || now.Node != home.Node || now.Doubtful
}

// silent reports whether a node lets a probe time out. The probe is not marked as forwarded, so a live node refuses it.
func (g *Gateway) silent(ctx context.Context, node Home) bool {
	probe, cancel := context.WithTimeout(ctx, probePatience*g.config.Limits.Doubt)
	defer cancel()
	var req fasthttp.Request
	var resp fasthttp.Response
	req.SetRequestURI("/")
	req.Header.SetHost(node.Cluster)
	resp.StreamBody = true
	err := g.config.Do(probe, node, &req, &resp)
	if err == nil {
		_ = resp.CloseBodyStream() // any reply will do
		return false
	}
	timeout, ok := errors.AsType[net.Error](err)
	return ctx.Err() == nil && (probe.Err() != nil || ok && timeout.Timeout())
}
