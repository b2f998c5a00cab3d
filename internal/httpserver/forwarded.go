package httpserver

import (
	"bytes"
	"context"
	"log/slog"
	"runtime/debug"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/trace"
)

// clusterConn is the connection of a request that another node forwarded.
type clusterConn interface {
	Context() context.Context
	Draining() bool
}

type requestIDKey struct{}

// ServeForwarded runs serve for a request from another node as a Server runs its handlers: the request has an id, a panic
// fails only this request, and customer keys are wiped afterwards. id is the other node's RequestID. word may be nil.
func ServeForwarded(ctx *fasthttp.RequestCtx, id [16]byte, serve fasthttp.RequestHandler, word ErrorBody, log *slog.Logger) {
	if len(bytes.Trim(id[:], "0123456789abcdef")) == 0 { // older nodes send none
		ctx.SetUserValue(requestIDKey{}, &id)
	}
	defer func() {
		if p := recover(); p != nil {
			logPanic(log, ctx, p)
			Again(ctx)
			RecordOf(ctx).Fail(trace.Failure{Cause: trace.Internal})
			writeError(&ctx.Response, word, RequestID(ctx), fasthttp.StatusInternalServerError, "internal error")
		}
		wipeSecrets(&ctx.Request.Header, nil)
	}()
	serve(ctx)
}

func logPanic(log *slog.Logger, ctx *fasthttp.RequestCtx, p any) {
	log.Error("panic in a handler", slog.String("request", string(RequestID(ctx))),
		slog.String("method", string(ctx.Method())), slog.Any("panic", p), slog.String("stack", string(debug.Stack())))
}

// declaresLength reports whether a request arrived with a length or chunked. fasthttp shows a missing length as 0.
func declaresLength(h *fasthttp.RequestHeader) bool {
	if n := h.ContentLength(); n > 0 || n == -1 || len(h.RawHeaders()) == 0 {
		return true
	}
	for line := range bytes.Lines(h.RawHeaders()) {
		if name, _, _ := bytes.Cut(line, []byte(":")); isName(name, "content-length") {
			return true
		}
	}
	return false
}
