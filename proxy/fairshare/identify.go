package fairshare

import (
	"bytes"
	"hash/crc32"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
)

// anonymous is the name of all clients without valid credentials. No user can have it.
const anonymous = "(anonymous)"

// claimOf returns a hash of the access key or token that a request names, without verifying it.
func claimOf(ctx *fasthttp.RequestCtx) uint32 {
	claim, end := ctx.Request.Header.PeekCanonical([]byte("Authorization")), byte('/')
	if len(claim) == 0 {
		_, query := httpserver.Target(ctx)
		if claim, end = query, '%'; bytes.Contains(query, []byte("X-Amz-Credential=")) {
			_, claim, _ = bytes.Cut(query, []byte("X-Amz-Credential="))
		}
	}
	if i := bytes.IndexByte(claim, end); i >= 0 {
		claim = claim[:i]
	}
	return crc32.ChecksumIEEE(claim)
}

// identify returns the verified user of a request, so that nobody can spend another's share. It returns "" for requests that
// are never held or limited: health checks, joins, and root's administration.
func identify(v *auth.Verifier, ctx *fasthttp.RequestCtx, api bool) string {
	path, query := httpserver.Target(ctx)
	id, _, err := v.Authenticate(&auth.Request{Method: ctx.Method(), RawPath: path, RawQuery: query, Host: ctx.Request.Header.Host(),
		ContentLength: int64(ctx.Request.Header.ContentLength()), Headers: &ctx.Request.Header, Now: httpserver.Began(ctx)})
	switch {
	case err == nil && id.Root:
		if api && !movesData(path) {
			return ""
		}
		return access.RootName
	case err == nil && id.User != nil:
		return id.User.Name
	}
	if httpserver.IsProbePath(path) || string(path) == "/v1/join" {
		return ""
	}
	return anonymous
}

// movesData reports whether a path under /v1 is that of objects, their listing, or a batch of either API.
func movesData(path []byte) bool {
	return bytes.Contains(path, []byte("/objects")) || string(path) == "/v1/batch" || bytes.HasPrefix(path, []byte("/v1/ml/"))
}
