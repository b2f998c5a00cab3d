package aistore

import (
	"bytes"
	"fmt"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

// redirectedParameter marks an upload that has followed the redirect, and so has its body.
const redirectedParameter = "redirected"

// RedirectUploads answers an upload over HTTPS with a 307 to the same URL plus a marker, and passes all else to next.
//
// Over HTTPS the Python SDK first sends each upload without its body, and sends the body only after a redirect. Serving
// the first request would hang, or store an empty object.
func RedirectUploads(next fasthttp.RequestHandler) fasthttp.RequestHandler {
	return func(ctx *fasthttp.RequestCtx) {
		if !ctx.IsPut() || !expectsRedirect(ctx) {
			next(ctx)
			return
		}
		path, query := httpserver.Target(ctx)
		httpserver.SetOperation(ctx, "redirect")
		ctx.SetStatusCode(fasthttp.StatusTemporaryRedirect)
		ctx.Response.Header.Set("Location", fmt.Sprintf("https://%s%s?%s&%s=true", ctx.Request.Header.Host(), path, query, redirectedParameter))
	}
}

func expectsRedirect(ctx *fasthttp.RequestCtx) bool {
	path, query := httpserver.Target(ctx)
	if !bytes.HasPrefix(path, []byte("/v1/objects/")) || !hasParameter(query, "provider") || hasParameter(query, redirectedParameter) {
		return false
	}
	// The marker would break a signature. Without -L, curl takes a 307 for success.
	signed := bytes.HasPrefix(ctx.Request.Header.Peek("Authorization"), []byte("AWS")) || hasParameter(query, "X-Amz-Signature")
	return scheme(ctx) == "https" && !signed && !bytes.HasPrefix(ctx.UserAgent(), []byte("curl/"))
}

// scheme returns the scheme that the client used. It believes any reverse proxy, because the result goes only to that client.
func scheme(ctx *fasthttp.RequestCtx) string {
	header := &ctx.Request.Header
	if httpserver.ChannelOf(ctx) == httpserver.ChannelEncrypted || bytes.HasPrefix(header.Peek(fasthttp.HeaderXForwardedProto), []byte("https")) ||
		bytes.Contains(header.Peek(fasthttp.HeaderForwarded), []byte("proto=https")) {
		return "https"
	}
	return "http"
}
