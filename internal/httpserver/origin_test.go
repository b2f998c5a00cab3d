package httpserver_test

import (
	"fmt"
	"net/netip"
	"sync/atomic"
	"testing"

	"github.com/ais/ais/internal/httpserver"
	"github.com/valyala/fasthttp"
)

func TestTrustedProxies(t *testing.T) {
	ranges := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("127.0.0.1/32")}
	var count atomic.Int32
	trust := func(c *httpserver.Config) { c.TrustedProxies = func() []netip.Prefix { return ranges[:count.Load()] } }
	c := serve(t, trust, func(ctx *fasthttp.RequestCtx) {
		_, _ = fmt.Fprint(ctx, ctx.RemoteIP(), " ", []string{"open", "local", "encrypted"}[httpserver.ChannelOf(ctx)])
	}).dial(t)
	check := func(headers, want string) {
		t.Helper()
		if _, got, _ := c.say("GET / HTTP/1.1\r\nHost: h\r\n" + headers + "\r\n\r\n").reply(); got != want {
			t.Errorf("%q, trusting %v: got %q, want %q", headers, ranges[:count.Load()], got, want)
		}
	}
	for headers, want := range map[string]string{
		"X-Forwarded-Proto: HTTPS":                                              "127.0.0.1 encrypted",
		"X-Forwarded-Proto: https, http\r\nX-Forwarded-For: 192.0.2.1":          "192.0.2.1 open",
		"X-Forwarded-For: 192.0.2.9, 192.0.2.1:80, 10.0.0.1":                    "192.0.2.1 local",
		"X-Forwarded-For: 192.0.2.9\r\nX-Forwarded-For: 2001:db8::1":            "2001:db8::1 local",
		"X-Forwarded-For: 10.0.0.2, ::ffff:10.0.0.1":                            "10.0.0.2 local",
		"X-Forwarded-For: 192.0.2.9, unknown":                                   "0.0.0.0 local",
		"X-Forwarded-For: 192.0.2.1\r\nForwarded: for=192.0.2.9;proto=https":    "192.0.2.1 local",
		`Forwarded: For="[2001:db8::1]:1";proto=https, for=10.0.0.1;proto=http`: "2001:db8::1 encrypted",
		`Forwarded: proto=https;for="192.0.2.9, for=192.0.2.1;proto=http`:       "192.0.2.1 open",
		`Forwarded: for=192.0.2.1;host="a,;for=192.0.2.9;\""`:                   "192.0.2.1 local",
		"Forwarded: for=192.0.2.9, proto=https":                                 "127.0.0.1 encrypted",
	} {
		count.Store(2)
		check(headers, want)
		check("Accept: */*", "127.0.0.1 local") // nothing carries over on the connection
		check(headers, want)
		count.Store(1)
		check(headers, "127.0.0.1 local")
	}
}
