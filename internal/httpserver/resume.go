package httpserver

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

type beganKey struct{}

// SetBegan corrects the time at which a request arrived, if the machine's clock is off by more than a second.
func SetBegan(ctx *fasthttp.RequestCtx, now time.Time) {
	if now.Round(0).Sub(ctx.Time()).Abs() > time.Second {
		ctx.SetUserValue(beganKey{}, now)
	}
}

// Began returns when the client's request arrived at the cluster. Its signature must have been valid then.
func Began(ctx *fasthttp.RequestCtx) time.Time {
	if r, ok := ctx.UserValue(resumptionKey{}).(Resumption); ok {
		return r.Began
	}
	if corrected, ok := ctx.UserValue(beganKey{}).(time.Time); ok {
		return corrected
	}
	return ctx.Time()
}
