package admission

import (
	"bytes"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

// interimEvery is well within the read timeout of AIStore's SDK.
const interimEvery = 5 * time.Second

// KeepAliveAPI implements httpserver.Config.KeepAliveAPI. Any request may take long, except one that only transfers or deletes
// an object. Its client's timeout must keep working.
func KeepAliveAPI(ctx *fasthttp.RequestCtx) *httpserver.KeepAlive {
	path, query := httpserver.Target(ctx)
	if bytes.HasPrefix(path, []byte("/v1/objects/")) {
		scansShard := bytes.Contains(query, []byte("member")) || bytes.Contains(query, []byte("arch"))
		reads := (ctx.IsGet() || ctx.IsHead()) && !scansShard
		uploads := ctx.IsPut() && httpserver.RequestBody(ctx).Size() != 0
		if reads || uploads || ctx.IsDelete() {
			return nil
		}
	}
	return &httpserver.KeepAlive{After: interimEvery, Interim: true}
}
