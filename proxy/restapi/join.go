package restapi

import (
	"cmp"
	"context"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/httpserver"
)

// joinPath takes, like the document and the sign-in, requests without an access key.
const joinPath = "/v1/join"

// joinMax bounds a message of the handshake, in bytes.
const joinMax = 64 << 10

// join hands a message of the handshake on, and sends what comes back.
//
// Nodes also use the handshake to ask each other for their status, several times a minute while one is down. So a message
// is administrative only if it is refused, or if the Joiner marks its record as a request to be admitted.
func (h *Handler) join(ctx *fasthttp.RequestCtx) error {
	httpserver.SetOperation(ctx, "POST "+joinPath)
	body, err := httpserver.ReadAll(ctx, joinMax)
	if err != nil {
		return err
	}
	record := cmp.Or(auditlog.From(ctx), &auditlog.Record{})
	record.Administrative = false
	audited := context.WithValue(httpserver.Context(ctx), auditlog.ContextKey{}, record)
	status, reply := h.config.Joiner.Join(audited, ctx.Time(), ctx.RemoteAddr().String(), body)
	if status != fasthttp.StatusOK {
		record.Administrative = true
	}
	setErrorHeaders(status, ctx.Response.Header.Set)
	ctx.SetStatusCode(status)
	ctx.Response.Header.SetContentType("application/octet-stream")
	ctx.Response.SetBodyRaw(reply)
	return nil
}
