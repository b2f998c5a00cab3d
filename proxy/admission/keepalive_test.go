package admission

import (
	"strings"
	"testing"

	"github.com/valyala/fasthttp"
)

func TestAllButTransfersAreKeptAlive(t *testing.T) {
	for request, want := range map[string]bool{
		"DELETE /v1/buckets/b?force=true":                    true,
		"GET /v1/buckets/b/objects?tag=a%3Db":                true,
		"GET /v1/cluster/audit?deep=true":                    true,
		"GET /v1/objects/b/k?member=a":                       true,
		"GET /v1/objects/b/k?provider=ais&archpath=a":        true,
		"PUT /v1/objects/b/k?provider=ais&append_type=flush": true,
		"PATCH /v1/objects/b/k?provider=ais {}":              true,
		"GET /v1/objects/b/k?provider=ais":                   false,
		"PUT /v1/objects/b/k content":                        false,
		"DELETE /v1/objects/b/k":                             false,
	} {
		words := append(strings.Fields(request), "")
		var ctx fasthttp.RequestCtx
		ctx.Request.Header.SetMethod(words[0])
		ctx.Request.Header.SetRequestURI(words[1])
		ctx.Request.SetBodyString(words[2])
		if k := KeepAliveAPI(&ctx); (k != nil) != want || want && !k.Interim {
			t.Errorf("%s: got %+v, want interim responses: %t", request, k, want)
		}
	}
}
