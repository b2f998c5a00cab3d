package s3

import (
	"bytes"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
)

// serveMetrics answers a scrape of one of MinIO's paths.
func (h *Handler) serveMetrics(ctx *fasthttp.RequestCtx) {
	httpserver.SetOperation(ctx, "Metrics")
	if err := h.admitScrape(ctx); err != nil {
		httpserver.SetFailure(ctx, err)
		ctx.Error(err.Error()+"\n", fasthttp.StatusForbidden)
		return
	}
	h.config.Metrics(ctx)
}

func (h *Handler) admitScrape(ctx *fasthttp.RequestCtx) error {
	if h.config.PublicMetrics {
		return nil
	}
	scheme, token, _ := bytes.Cut(ctx.Request.Header.Peek("Authorization"), []byte(" "))
	if !bytes.EqualFold(scheme, []byte("Bearer")) {
		return ais.Errorf(ais.Denied, "the metrics need a bearer token: create one with 'ais key token' or 'mc admin prometheus generate'")
	}
	facts := scrapeFacts{ctx: ctx, now: time.Now()}
	var err error
	if facts.identity, err = h.config.VerifyScrapeToken(bytes.TrimSpace(token), facts.now); err != nil {
		return err
	}
	caller := h.gate.NewCaller()
	caller.Begin(ctx, facts.identity, facts, facts.now)
	return caller.May(gate.ViewCluster)
}

// scrapeFacts implements gate.Facts.
type scrapeFacts struct {
	ctx      *fasthttp.RequestCtx
	identity auth.Identity
	now      time.Time
}

func (f scrapeFacts) Fact(key string) []string { return gate.HTTPFact(f.ctx, &f.identity, f.now, key) }
