package httpserver

import (
	"net/netip"
	"testing"

	"github.com/valyala/fasthttp"
)

func TestForwardingHeadersAllocateNothing(t *testing.T) {
	trusted := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}
	for name, value := range map[string]string{"X-Forwarded-For": "192.0.2.1, 10.0.0.1", "Forwarded": `for="[2001:db8::1]";proto=https`} {
		var h fasthttp.RequestHeader
		h.Set(name, value)
		if n := testing.AllocsPerRun(1000, func() { reportedClient(&h, trusted[0].Addr(), trusted) }); n != 0 {
			t.Errorf("%s: got %v allocations, want 0", name, n)
		}
	}
}
