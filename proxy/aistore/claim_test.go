package aistore

import (
	"io"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

// newRequest parses "METHOD TARGET [BODY]".
func newRequest(line string, headers ...string) (ctx *fasthttp.RequestCtx, body string) {
	words := append(strings.SplitN(line, " ", 3), "")
	ctx = new(fasthttp.RequestCtx)
	ctx.Request.Header.SetMethod(words[0])
	ctx.Request.Header.SetRequestURI(words[1])
	ctx.Request.Header.SetHost("ais.test:8443")
	ctx.Request.SetBodyString(words[2])
	for i := 0; i < len(headers); i += 2 {
		ctx.Request.Header.Set(headers[i], headers[i+1])
	}
	return ctx, words[2]
}

func TestClaims(t *testing.T) {
	t.Parallel()
	long := strings.Repeat(" ", 3*peekBytes)
	for line, want := range map[string]bool{
		"GET /v1/objects/b/k?provider=ais":                          true,
		"GET /v1/buckets?provider=":                                 true,
		"GET /v1/cluster?what=status":                               true,
		"GET /v1/ml/moss":                                           true,
		"GET /v1/health":                                            true,
		"GET /v1/etl":                                               true,
		`GET /v1/buckets {"action":"list"}`:                         true,
		`PUT /v1/cluster {"value":{"a":[1]},"action":"start"}`:      true,
		`DELETE /v1/buckets/b {"action":"destroy-bck"` + long + `}`: true,

		`PUT /v1/objects/b/k {"action":"list"}`:                false,
		"GET /v1/objects/b/k%3Fprovider=ais":                   false,
		"GET /v1/objects/health/ml":                            false,
		"GET /v1/buckets/b/objects?prefix=provider&after=what": false,
		"GET /v1/buckets/daemon":                               false,
		"DELETE /v1/buckets/b {}":                              false,
		`POST /v1/buckets {"action":"create-bck"}`:             false,
		`PATCH /v1/buckets/b {"name":"action"}`:                false,
		`PATCH /v1/buckets/b {"archive":{"action":1}}`:         false,
		`PATCH /v1/buckets/b {` + long + `"name":"c"}`:         false,
		`PATCH /v1/buckets/b {"name":`:                         false,
		`PUT /v1/policies/p {"action":"s3:*"}`:                 false,
		`POST /v1/login {"provider":"corp"}`:                   false,
		"GET /v1/openapi.yaml?provider=ais":                    false,
		"GET /v1/cluster":                                      false,
	} {
		ctx, body := newRequest(line)
		if first, second := Claims(ctx), Claims(ctx); first != want || second != want {
			t.Errorf("%.80s: got %t and then %t, want %t", line, first, second, want)
		}
		if got, err := io.ReadAll(httpserver.RequestBody(ctx)); err != nil || string(got) != body {
			t.Errorf("%.80s: the handler then reads %d bytes, %v; want %d", line, len(got), err, len(body))
		}
	}
}

func TestRedirectUploads(t *testing.T) {
	t.Parallel()
	const upload, proto = "PUT /v1/objects/b/a%20b?provider=ais", "X-Forwarded-Proto"
	for _, c := range []struct {
		line    string
		headers []string
		want    string
	}{
		{upload, []string{proto, "https"}, "https://ais.test:8443/v1/objects/b/a%20b?provider=ais&redirected=true"},
		{upload, []string{"Forwarded", "for=192.0.2.1;proto=https"}, "https://ais.test:8443/v1/objects/b/a%20b?provider=ais&redirected=true"},
		{upload, []string{proto, "http"}, ""},
		{upload, []string{proto, "https", "User-Agent", "curl/8.5.0"}, ""},
		{upload, []string{proto, "https", "Authorization", "AWS4-HMAC-SHA256 Credential=x"}, ""},
		{upload + "&redirected=true", []string{proto, "https"}, ""},
		{"PUT /v1/objects/b/k", []string{proto, "https"}, ""},
		{"GET /v1/objects/b/k?provider=ais", []string{proto, "https"}, ""},
	} {
		ctx, _ := newRequest(c.line, c.headers...)
		served := false
		RedirectUploads(func(*fasthttp.RequestCtx) { served = true })(ctx)
		if got := string(ctx.Response.Header.Peek("Location")); got != c.want || served != (c.want == "") {
			t.Errorf("%s %q: got Location %q, served %t; want %q", c.line, c.headers, got, served, c.want)
		}
	}
}
