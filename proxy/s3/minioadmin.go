package s3

import (
	"cmp"
	"crypto/sha256"
	"io"
	"net/url"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/iam"
	"github.com/ais/ais/proxy/iam/minioadmin"
)

// minioAdminBodyMax bounds a call of MinIO's admin API. It has room for the longest policy with generous indentation.
const minioAdminBodyMax = 256 << 10

// servesMinIOAdmin reports whether a request is a call of MinIO's admin API that this handler answers.
func (h *Handler) servesMinIOAdmin(ctx *fasthttp.RequestCtx) bool {
	return minioadmin.Serves(ctx) && h.meansMinIO(ctx)
}

// serveMinIOAdmin passes a call on once its sender is known.
func (r *request) serveMinIOAdmin() {
	httpserver.SetOperation(r.ctx, "MinIOAdmin")
	call, err := r.readMinIOAdmin()
	if err != nil {
		httpserver.SetFailure(r.ctx, err)
		f := failureOf(err)
		a := &answers[f.code]
		minioadmin.SendError(r.ctx, a.status, a.name, cmp.Or(f.message, a.message))
		return
	}
	r.h.config.MinIOAdmin(call)
}

func (r *request) readMinIOAdmin() (call minioadmin.Call, err error) {
	header := &r.ctx.Request.Header
	body, err := io.ReadAll(io.LimitReader(httpserver.RequestBody(r.ctx), minioAdminBodyMax+1))
	if err != nil {
		return call, err
	}
	if len(body) > minioAdminBodyMax {
		return call, failWith(codeEntityTooLarge, "The request has more than 256 KiB.")
	}
	r.identity, r.payload, err = r.h.config.Verifier.Authenticate(&auth.Request{Method: header.Method(), RawPath: r.path, RawQuery: r.query,
		Host: header.Host(), ContentLength: httpserver.RequestBody(r.ctx).Size(), Headers: header, Now: r.now(), Body: body})
	gate.Identify(auditlog.From(r.ctx), r.identity, err)
	switch {
	case err != nil:
		return call, r.refused(err)
	case r.identity.Kind != auth.Header || r.identity.Version2 || r.identity.User == nil: // other signatures leave out the body or the query
		return call, failWith(codeAccessDenied, "Access Denied. Sign admin requests with SigV4 in the Authorization header.")
	case r.payload.Chunked():
		return call, failWith(codeInvalidRequest, "The value of x-amz-content-sha256 header is invalid.")
	case r.payload.Mode == auth.PayloadHashed && sha256.Sum256(body) != r.payload.SHA256:
		return call, fail(codeContentSHA256Mismatch)
	}
	query, err := url.ParseQuery(string(r.query))
	if err != nil {
		return call, failWith(codeInvalidRequest, "The query is malformed.")
	}
	r.caller.Begin(r.ctx, r.identity, connectionFacts{r}, r.now())
	return minioadmin.Call{Call: iam.Call{HTTP: r.ctx, Form: query, Identity: r.identity, Caller: r.caller}, Body: body}, nil
}

// connectionFacts implements gate.Facts for a request that has no operation of S3.
type connectionFacts struct{ r *request }

func (f connectionFacts) Fact(key string) []string {
	return gate.HTTPFact(f.r.ctx, &f.r.identity, f.r.now(), key)
}
