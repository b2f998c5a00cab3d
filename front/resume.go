package front

import (
	"time"

	"github.com/valyala/fasthttp"
)

// Resumption continues a download that another node began to serve.
type Resumption struct {
	Skip  int64     // bytes of the response body that the client has already
	Began time.Time // when the client's request arrived
}

type resumptionKey struct{}

// Resume marks a request from another node as the continuation of a download.
func Resume(ctx *fasthttp.RequestCtx, r Resumption) { ctx.SetUserValue(resumptionKey{}, r) }

// Began returns when the client's request arrived at the cluster. Its signature must have been valid then.
func Began(ctx *fasthttp.RequestCtx) time.Time {
	if r, ok := ctx.UserValue(resumptionKey{}).(Resumption); ok {
		return r.Began
	}
	return ctx.Time()
}
