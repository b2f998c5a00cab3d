package frontend

import (
	"bytes"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/front"
)

// interimEvery is well within the read timeout of AIStore's SDK.
const interimEvery = 5 * time.Second

// KeepAliveAPI implements front.Config.KeepAliveAPI. Any request may take long, except one that only transfers or deletes
// an object. Its client's timeout must keep working.
func KeepAliveAPI(ctx *fasthttp.RequestCtx) *front.KeepAlive {
	path, query := front.Target(ctx)
	if bytes.HasPrefix(path, []byte("/v1/objects/")) {
		scansShard := bytes.Contains(query, []byte("member")) || bytes.Contains(query, []byte("arch"))
		reads := (ctx.IsGet() || ctx.IsHead()) && !scansShard
		uploads := ctx.IsPut() && front.RequestBody(ctx).Size() != 0
		if reads || uploads || ctx.IsDelete() {
			return nil
		}
	}
	return &front.KeepAlive{After: interimEvery, Interim: true}
}
