package restapi_test

import (
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/proxy/aistore"
	"github.com/ais/ais/proxy/restapi"
)

// TestAIStoreClaimsNoRoute sends every route with names and values that look like AIStore's.
func TestAIStoreClaimsNoRoute(t *testing.T) {
	t.Parallel()
	for _, route := range restapi.Routes() {
		method, pattern, _ := strings.Cut(route, " ")
		for _, word := range []string{"ml", "daemon", "health", "provider", "what", "action"} {
			segments := strings.Split(pattern, "/")
			for i, s := range segments {
				if strings.HasPrefix(s, "{") {
					segments[i] = word
				}
			}
			body := `{"name": "action", "provider": "ais", "parameters": {"action": "list"}}`
			if strings.HasSuffix(pattern, "{name}") {
				body = `{"action": "list"}` // the content of an object
			}
			var ctx fasthttp.RequestCtx
			ctx.Request.Header.SetMethod(method)
			ctx.Request.Header.SetRequestURI(strings.Join(segments, "/") + "?prefix=" + word + "&after=%26provider%3Dais")
			ctx.Request.SetBodyString(body)
			if aistore.Claims(&ctx) {
				t.Errorf("%s %s is taken for a request of AIStore", method, ctx.Request.Header.RequestURI())
			}
		}
	}
}
