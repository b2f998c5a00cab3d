package restapi

import (
	"github.com/valyala/fasthttp"

	contract "github.com/ais/ais/api"
)

func sendDocument(ctx *fasthttp.RequestCtx) {
	ctx.Response.Header.SetContentType("application/yaml")
	ctx.Response.SetBodyString(contract.Document())
}
