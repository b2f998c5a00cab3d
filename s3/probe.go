package s3

import (
	"bytes"
	"slices"
	"time"

	"github.com/ais/ais/auth"
	"github.com/ais/ais/front"
	"github.com/ais/ais/internal/gate"
	"github.com/valyala/fasthttp"
)

// ServeProbe answers MinIO's unsigned health checks, which `mc ready` and existing load balancers use, and reports
// whether the request was one. The public objects of a bucket named minio take precedence.
func (h *Handler) ServeProbe(ctx *fasthttp.RequestCtx) bool {
	path, query := front.Target(ctx)
	name, ok := bytes.CutPrefix(path, []byte("/minio/health/"))
	if !ok || h.config.Ready == nil || !h.isProbe(ctx, string(name), query) {
		return false
	}
	front.SetOperation(ctx, "Health")
	switch {
	case bytes.Contains(query, []byte("maintenance=true")):
		ctx.SetStatusCode(fasthttp.StatusNotImplemented)
	case string(name) != "live" && !h.config.Ready(front.Context(ctx), string(name) != "ready"):
		ctx.SetStatusCode(fasthttp.StatusServiceUnavailable)
		ctx.Response.Header.Set(headerRetryAfter, retryAfter)
	}
	return true
}

func (h *Handler) isProbe(ctx *fasthttp.RequestCtx, name string, query []byte) bool {
	header := &ctx.Request.Header
	if !slices.Contains([]string{"live", "ready", "cluster", "cluster/read"}, name) || !ctx.IsGet() && !ctx.IsHead() ||
		len(header.Peek("Authorization")) > 0 || bytes.Contains(query, []byte("Signature=")) ||
		bucketOfHost(header.Host(), h.config.Domains)+bucketOfHost(header.Host(), h.config.SiteDomains) != "" {
		return false
	}
	b, err := h.gate.Bucket("minio")
	if err != nil {
		return true
	}
	anonymous := h.gate.NewCaller()
	anonymous.Reset(front.Context(ctx), auth.Identity{}, gate.Recorded{}, time.Now())
	_, err = anonymous.Stat(gate.GetObject, gate.Resource{Bucket: b, Key: "health/" + name, Remote: true})
	return err != nil
}
