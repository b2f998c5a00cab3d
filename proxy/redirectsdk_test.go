package proxy

import (
	"net/netip"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
)

const sdkRead = "/v1/objects/bbb/a%20b?provider=ais&archpath="

// sdkPair also returns what the gateway takes for its own address.
func sdkPair(t *testing.T) (gateway, home *node, address *atomic.Pointer[string]) {
	address = new(atomic.Pointer[string])
	gateway, home, _ = pair(t, func(c *Config) { c.SDKAddress = func() string { return *address.Load() } })
	address.Store(&gateway.public)
	return gateway, home, address
}

func readAsSDK(n *node, header ...string) answer {
	return n.do("GET", sdkRead, "", append([]string{"User-Agent", "ais/python/1.25.0"}, header...)...)
}

// follow follows a redirect to a node, without credentials.
func follow(t *testing.T, a answer, to *node) answer {
	t.Helper()
	at, err := url.Parse(a.header.Get("Location"))
	if err != nil || a.status != 307 || at.Host != to.public {
		t.Fatalf("got %d to %v, %v; want 307 to %s", a.status, at, err, to.public)
	}
	return to.send(to.request("GET", at.RequestURI(), ""))
}

func wantFrom(t *testing.T, what string, a answer, home *node) {
	t.Helper()
	if a.status != 200 || a.header.Get("X-Node") != home.id.String() {
		t.Errorf("%s: got %d from %q, want the home's answer", what, a.status, a.header.Get("X-Node"))
	}
}

func TestSDKIsRedirectedAfterATrial(t *testing.T) {
	gateway, home, _ := sdkPair(t)
	wantFrom(t, "the trial", follow(t, follow(t, readAsSDK(gateway), home), gateway), home)
	got := follow(t, readAsSDK(gateway), home)
	wantFrom(t, "the next read", got, home)
	if !strings.Contains(got.body, "identity ticket "+testCredential.AccessKey+" <nil>") || gateway.counted("passed") != 1 {
		t.Errorf("got %.200s after %v forwarded reads, want a valid ticket and only the trial forwarded", got.body, gateway.counted("passed"))
	}
}

func TestSDKThatCannotReachTheHomeIsForwarded(t *testing.T) {
	gateway, home, _ := sdkPair(t)
	if got := readAsSDK(gateway); got.status != 307 {
		t.Fatalf("got %d, want a trial", got.status)
	}
	wantFrom(t, "the repeated read", readAsSDK(gateway), home)

	forged := "&" + TrialParameter + "=" + home.id.String() + "@" + gateway.public
	gateway.do("GET", sdkRead+forged, "")
	if got := home.send(home.request("GET", sdkRead+forged+"&"+auth.TicketParameter+"=t1.x.y", "")); got.status == 307 {
		t.Errorf("a trial without a valid ticket is redirected to %s", got.header.Get("Location"))
	}
	wantFrom(t, "after a trial without a ticket", readAsSDK(gateway), home)
}

func TestAClientCannotChooseWhereATrialLeads(t *testing.T) {
	gateway, home, _ := sdkPair(t)
	for _, name := range []string{TrialParameter, "x-ais-tri%61l"} {
		wantFrom(t, name, gateway.do("GET", "/v1/objects/bbb/a?"+name+"="+home.id.String()+"@elsewhere.test:80", ""), home)
	}
}

func TestSDKBehindSomethingGetsNoTrial(t *testing.T) {
	gateway, home, address := sdkPair(t)
	wantFrom(t, "a TCP balancer or a NAT", readAsSDK(gateway, "Host", "ais.example:8080"), home)
	wantFrom(t, "a reverse proxy", readAsSDK(gateway, "X-Forwarded-For", "192.0.2.1"), home)
	wantFrom(t, "another client", gateway.do("GET", sdkRead, ""), home)
	wantFrom(t, "a write", gateway.do("PUT", sdkRead, "x", "User-Agent", "ais/python/1.25.0"), home)
	address.Store(new(""))
	wantFrom(t, "no public address", readAsSDK(gateway), home)
}

func TestReachIsPerClientAndHome(t *testing.T) {
	r := reach{clients: map[netip.Addr]*clientReach{}}
	one, other := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
	now := time.Unix(1e9, 0)
	want := func(what string, client netip.Addr, home ais.NodeID, want way) {
		t.Helper()
		if got := r.choose(client, home, now); got != want {
			t.Errorf("%s: got way %d, want %d", what, got, want)
		}
	}
	want("the first read", one, 1, wayTrial)
	r.confirm(one, 1)
	want("another client", other, 1, wayTrial)
	want("another home", one, 2, wayTrial)
	want("during a trial", one, 3, wayForward)
	want("a home that was reached", one, 1, wayRedirect)
	for address := other; len(r.clients) < reachClientsMax; address = address.Next() {
		r.choose(address, 1, now)
	}
	want("a full table", netip.IPv6Loopback(), 1, wayForward)
	now = now.Add(reachLife)
	want("an hour later", one, 1, wayTrial)
}
