package s3

import (
	"bytes"
	"slices"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
)

// ServeProbe answers unsigned health checks, and reports whether the request was one: /_healthz and /_readyz, which no
// bucket can be named, and MinIO's, which `mc ready` and existing load balancers use. The public objects of a bucket
// named minio take precedence. It also refuses the calls of MinIO's other APIs that Serve does not answer.
func (h *Handler) ServeProbe(ctx *fasthttp.RequestCtx) bool {
	path, query := httpserver.Target(ctx)
	if ready := string(path) == "/_readyz"; (ready || string(path) == "/_healthz") && h.readsNoBucketHost(ctx) {
		httpserver.SetOperation(ctx, "Health")
		if ready && !h.config.NodeReady() {
			ctx.SetStatusCode(fasthttp.StatusServiceUnavailable)
			ctx.Response.Header.Set(headerRetryAfter, retryAfter)
		}
		return true
	}
	if call, ok := bytes.CutPrefix(path, []byte("/minio/")); ok && h.refuseMinIO(ctx, string(call)) {
		return true
	}
	name, ok := bytes.CutPrefix(path, []byte("/minio/health/"))
	if !ok || !h.isProbe(ctx, string(name), query) {
		return false
	}
	httpserver.SetOperation(ctx, "Health")
	switch {
	case bytes.Contains(query, []byte("maintenance=true")):
		ctx.SetStatusCode(fasthttp.StatusNotImplemented)
	case string(name) != "live" && !h.config.Ready(httpserver.Context(ctx), string(name) != "ready"):
		ctx.SetStatusCode(fasthttp.StatusServiceUnavailable)
		ctx.Response.Header.Set(headerRetryAfter, retryAfter)
	}
	return true
}

// readsNoBucketHost reports whether a request is a GET or HEAD whose Host names no bucket, so that its path is not a key.
func (h *Handler) readsNoBucketHost(ctx *fasthttp.RequestCtx) bool {
	host := ctx.Request.Header.Host()
	return (ctx.IsGet() || ctx.IsHead()) && bucketOfHost(host, h.config.Domains)+bucketOfHost(host, h.config.SiteDomains) == ""
}

func (h *Handler) isProbe(ctx *fasthttp.RequestCtx, name string, query []byte) bool {
	header := &ctx.Request.Header
	if !slices.Contains([]string{"live", "ready", "cluster", "cluster/read"}, name) || !h.readsNoBucketHost(ctx) ||
		len(header.Peek("Authorization")) > 0 || bytes.Contains(query, []byte("Signature=")) {
		return false
	}
	b, err := h.gate.Bucket("minio")
	if err != nil {
		return true
	}
	anonymous := h.gate.NewCaller()
	anonymous.Reset(httpserver.Context(ctx), auth.Identity{}, gate.Recorded{}, time.Now())
	_, err = anonymous.Stat(gate.GetObject, gate.Resource{Bucket: b, Key: "health/" + name, Remote: true})
	return err != nil
}
