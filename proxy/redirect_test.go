package proxy

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/internal/auth"
)

func TestRedirectCarriesTicket(t *testing.T) {
	gateway, home, _ := pair(t)
	for _, c := range [][3]string{
		{"GET", "/v1/objects/bbb/a%2Fb/%C3%A9", ""}, {"PUT", "/v1/objects/bbb/n", "hello"}, {"DELETE", "/v1/objects/bbb/n?version=00", ""},
		{"HEAD", "/v1/objects/bbb/n?version=a&redirect=true", ""},
	} {
		a := gateway.do(c[0], c[1], c[2])
		location := a.header.Get("Location")
		if a.status != 307 || !strings.HasPrefix(location, "http://"+home.public+strings.Split(c[1], "?")[0]+"?") {
			t.Errorf("%v: got %d to %q, want 307 to the home", c, a.status, location)
			continue
		}
		at, err := url.Parse(location)
		if err != nil {
			t.Fatal(err)
		}
		b := home.send(home.request(c[0], at.RequestURI(), c[2]))
		if b.status != 200 || c[0] != "HEAD" && !strings.Contains(b.body, "identity ticket "+testCredential.AccessKey+" <nil>") {
			t.Errorf("%v followed: got %d %.200s", c, b.status, b.body)
		}
		if b := home.send(home.request("POST", at.RequestURI(), c[2])); strings.Contains(b.body, "<nil>\nHost") {
			t.Errorf("%v: the ticket is good for another method", c)
		}
		// The object has moved meanwhile: the ticket comes to a node that is not the home, which passes it on.
		late := gateway.send(gateway.request(c[0], at.RequestURI(), c[2]))
		if late.status != 200 || late.header.Get("X-Node") != home.id.String() {
			t.Errorf("%v, late: got %d from %s", c, late.status, late.header.Get("X-Node"))
		}
	}
	if got := gateway.counted("redirected"); got != 4 {
		t.Errorf("counted %v redirects, want 4", got)
	}
}

// A ticket would hide from policies that the request is presigned, and how old its signature is.
func TestPresignedIsForwarded(t *testing.T) {
	gateway, home, _ := pair(t)
	r := gateway.request("GET", "/v1/objects/bbb/n", "")
	if err := auth.NewSigner(testCredential, "us-east-1").PresignHTTP(r, time.Hour, time.Now()); err != nil {
		t.Fatal(err)
	}
	if a := gateway.send(r); a.status != 200 || a.header.Get("X-Node") != home.id.String() {
		t.Errorf("got %d from %s", a.status, a.header.Get("X-Node"))
	}
}

func TestWhatIsNotRedirectedIsPassedOn(t *testing.T) {
	gateway, home, b := pair(t)
	requests := func() map[string]*http.Request {
		streaming := gateway.request("PUT", "/v1/objects/bbb/n", "hello")
		_ = auth.NewSigner(testCredential, "us-east-1").SignHTTP(streaming, auth.StreamingUnsignedTrailer, time.Now())
		return map[string]*http.Request{
			"redirect=false": sign(t, gateway.request("GET", "/v1/objects/bbb/n?version=a&redirect=false", "")),
			"unsigned":       gateway.request("GET", "/v1/objects/bbb/n", ""),
			"S3":             sign(t, gateway.request("GET", "/bbb/n", "")),
			"dot segment":    sign(t, gateway.request("GET", "/v1/objects/bbb/a/../n", "")),
			"curl":           sign(t, gateway.request("PUT", "/v1/objects/bbb/n", "hello", "User-Agent", "curl/8.5.0")),
			"redirect=False": sign(t, gateway.request("GET", "/v1/objects/bbb/n?redirect=False", "")),
			"behind a proxy": sign(t, gateway.request("GET", "/v1/objects/bbb/n?redirect=true", "", "X-Forwarded-For", "192.0.2.1")),
			"AIStore":        sign(t, gateway.request("GET", "/v1/objects/bbb/n?provider=ais", "")),
			"signed chunks":  streaming,
		}
	}
	for name, r := range requests() {
		if a := gateway.send(r); a.status != 200 || a.header.Get("X-Node") != home.id.String() {
			t.Errorf("%s: got %d from %s", name, a.status, a.header.Get("X-Node"))
		}
	}
	if a := gateway.do("DELETE", "/v1/objects/bbb/n?redirect=true", "", "User-Agent", "curl/8.5.0"); a.status != 307 {
		t.Errorf("curl that asks for a redirect: got %d, want 307", a.status)
	}
	doubtful := home.home()
	doubtful.Doubtful = true
	b.set("", doubtful)
	if a := gateway.do("GET", "/v1/objects/bbb/n", ""); a.status != 200 {
		t.Errorf("a home in doubt: got %d, want it passed on", a.status)
	}
	hidden := home.home()
	hidden.Public = ""
	b.set("", hidden)
	if a := gateway.do("GET", "/v1/objects/bbb/n", ""); a.status != 200 {
		t.Errorf("a home without a public address: got %d, want it passed on", a.status)
	}
}
