package restapi

import (
	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

// joinPath takes, like the document and the sign-in, requests without an access key.
const joinPath = "/v1/join"

// joinMax bounds a message of the handshake, in bytes.
const joinMax = 64 << 10

// join hands a message of the handshake on, and sends what comes back.
func (h *Handler) join(ctx *fasthttp.RequestCtx) error {
	httpserver.SetOperation(ctx, "POST "+joinPath)
	body, err := httpserver.ReadAll(ctx, joinMax)
	if err != nil {
		return err
	}
	status, reply := h.config.Joiner.Join(httpserver.Context(ctx), ctx.Time(), ctx.RemoteAddr().String(), body)
	setErrorHeaders(status, ctx.Response.Header.Set)
	ctx.SetStatusCode(status)
	ctx.Response.Header.SetContentType("application/octet-stream")
	ctx.Response.SetBodyRaw(reply)
	return nil
}
