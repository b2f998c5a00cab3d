package admission

import (
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
)

// Describe implements httpserver.Config.Describe, for a request that was refused early or that no node has served.
func (s *Server) Describe(ctx *fasthttp.RequestCtx, api bool) {
	h := s.Load()
	described := h.Audit.describe(ctx, api, true)
	h.identify(ctx, described)
	r := httpserver.RecordOf(ctx)
	r.Operation = strings.TrimSuffix(described.Operation, "/{bucket}/{name}") // as the handlers of objects name it
	r.SetBucket(described.Bucket)
	r.SetUser(described.User)
}

func (a *Auditing) describe(ctx *fasthttp.RequestCtx, api, all bool) *auditlog.Record {
	if api {
		return a.API(ctx, all)
	}
	return a.S3(ctx, all)
}

// identify verifies the credentials of a request that no gate has reported.
func (h *Handlers) identify(ctx *fasthttp.RequestCtx, r *auditlog.Record) {
	path, query := httpserver.Target(ctx)
	id, _, err := h.Verifier.Authenticate(&auth.Request{Method: ctx.Method(), RawPath: path, RawQuery: query,
		Host: ctx.Request.Header.Host(), ContentLength: httpserver.RequestBody(ctx).Size(), Headers: &ctx.Request.Header, Now: httpserver.Began(ctx)})
	gate.Identify(r, id, err)
}
