package console

import (
	"bytes"
	"encoding/base64"
	"regexp"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"
)

const (
	browser = "User-Agent: Mozilla/5.0"
	html    = "Accept: text/html,*/*"
	passed  = fasthttp.StatusTeapot // the status of the wrapped handler
)

// ask sends a request such as "GET host/path" through h. The wrapped handler replies with the given content type.
func ask(h *Handler, request, contentType string, headers ...string) *fasthttp.Response {
	var ctx fasthttp.RequestCtx
	method, address, _ := strings.Cut(request, " ")
	host, path, _ := strings.Cut(address, "/")
	ctx.Request.Header.SetMethod(method)
	ctx.Request.Header.SetHost(host)
	ctx.Request.Header.SetRequestURI("/" + path)
	for _, line := range headers {
		name, value, _ := strings.Cut(line, ": ")
		ctx.Request.Header.Set(name, value)
	}
	h.Wrap(func(ctx *fasthttp.RequestCtx) {
		ctx.SetStatusCode(passed)
		ctx.Response.Header.SetNoDefaultContentType(true)
		ctx.SetContentType(contentType)
	})(&ctx)
	return &ctx.Response
}

func newHandler() *Handler {
	return New(func() []string { return []string{"S3.example.org."} }, func() bool { return true })
}

func TestRouting(t *testing.T) {
	h := newHandler()
	for _, c := range []struct {
		request string
		headers []string
		want    int
	}{
		{"GET node/_console/", nil, 200},
		{"HEAD s3.example.org/_console/licenses.txt", nil, 200},
		{"GET node/_console", nil, 302},
		{"GET node/_console/../go.mod", nil, 404},
		{"PUT node/_console/", nil, 405},
		{"GET node/_consoles/", nil, passed},

		{"GET node/", []string{html}, 302},
		{"GET node/", []string{"Accept: */*"}, passed},
		{"GET node/", []string{html, "Authorization: AWS4-HMAC-SHA256 x"}, passed},
		{"GET node/?X-Amz-Signature=x", []string{html}, passed},
		{"POST node/", []string{html}, passed},
		{"GET node/photos", []string{html}, passed},

		{"GET node/_console/", []string{"Service-Worker: script"}, 403},
		{"GET node/photos/worker.js", []string{"Service-Worker: script"}, 403},

		{"GET photos.s3.example.org/", []string{html}, passed},
		{"GET Photos.s3.Example.org:8080/_console/", nil, passed},
		{"GET photos.s3.example.org/_console", nil, passed},
		{"GET photos.s3.example.org/worker.js", []string{"Service-Worker: script"}, passed},
	} {
		if got := ask(h, c.request, "", c.headers...).StatusCode(); got != c.want {
			t.Errorf("%s %q: got %d, want %d", c.request, c.headers, got, c.want)
		}
	}
}

func TestWhichStoredPagesAreSandboxed(t *testing.T) {
	h := newHandler()
	sandboxed := func(host, contentType string, headers ...string) bool {
		return string(ask(h, "GET "+host+"/photos/page", contentType, headers...).Header.Peek("Content-Security-Policy")) == storedPagePolicy
	}
	for contentType, want := range map[string]bool{
		"text/html": true, "": true, "*/*": true, "unknown/unknown": true, "image": true, "application/xhtml+xml": true,
		"Image/SVG+XML; charset=utf-8": true, "image/png, text/html": true, "text/plain; a=b,text/html": true, "multipart/x-mixed-replace": true,
		"image/png": false, "video/mp4": false, "application/pdf": false, "text/plain; charset=utf-8": false,
	} {
		if got := sandboxed("node", contentType, browser); got != want {
			t.Errorf("%q: sandboxed %t, want %t", contentType, got, want)
		}
	}
	if !sandboxed("node", "text/html", browser, "Sec-Fetch-Mode: navigate") || !sandboxed("node", "text/html", "User-Agent: fills a cache") {
		t.Error("the sandbox depends on who asks")
	}
	if sandboxed("photos.s3.example.org", "text/html", browser) {
		t.Error("a bucket's own host got the sandbox")
	}

	h.sandbox = func() bool { return false }
	if sandboxed("node", "text/html", browser) {
		t.Error("a page got the sandbox although that is turned off")
	}
}

func TestEveryReplyIsProtected(t *testing.T) {
	h := newHandler()
	etag := string(ask(h, "GET node/_console/", "").Header.Peek("ETag"))
	for want, reply := range map[int]*fasthttp.Response{
		200: ask(h, "GET node/_console/", "", browser),
		304: ask(h, "GET node/_console/", "", "If-None-Match: "+etag),
		404: ask(h, "GET node/_console/index.html", ""),
	} {
		policy := string(reply.Header.Peek("Content-Security-Policy"))
		if reply.StatusCode() != want || !strings.Contains(policy, "frame-ancestors 'none'") || !regexp.MustCompile(`script-src 'sha256-\S+';`).MatchString(policy) ||
			string(reply.Header.Peek("Cross-Origin-Opener-Policy")) != "same-origin" {
			t.Errorf("want a protected reply with status %d, got:\n%s", want, &reply.Header)
		}
	}
}

func basic(password string) string {
	return "Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte("user:"+password))
}

func TestTheBrowserIsChallengedUntilItHasTheKey(t *testing.T) {
	h, key := newHandler(), strings.Repeat("5a", keyBytes)
	earlier := strings.Repeat("6b", keyBytes)
	for header, want := range map[string]int{browser: 401, basic(earlier): 401, basic("of a proxy"): 409, basic(key): 204} {
		reply := ask(h, "PUT node/_console/vault", "", keyHeader+": "+key, header)
		challenged := len(reply.Header.Peek("Www-Authenticate")) > 0
		if reply.StatusCode() != want || challenged != (want == 401) || strings.Contains(reply.String(), key) {
			t.Errorf("%s: want status %d without the key, got:\n%s", header, want, reply)
		}
	}
}

func TestWithoutTheSandboxTheKeyNeedsASecureContext(t *testing.T) {
	h, key := newHandler(), strings.Repeat("5a", keyBytes)
	h.sandbox = func() bool { return false }
	for header, want := range map[string]bool{browser: false, "Sec-Fetch-Dest: document": true} {
		if got := strings.Contains(ask(h, "GET node/_console/", "", header, basic(key)).String(), key); got != want {
			t.Errorf("%s: has the key %t, want %t", header, got, want)
		}
	}
}

func TestTheKeyReturnsOnlyInAnIsolatedPage(t *testing.T) {
	h, key := newHandler(), strings.Repeat("5a", keyBytes)
	for _, c := range []struct {
		request string
		headers []string
		want    bool
	}{
		{"GET node:8080/_console/", []string{browser, "Sec-Fetch-Mode: navigate", "Sec-Fetch-Dest: document"}, true},
		{"GET node:8080/_console/", []string{browser}, true}, // stored pages are sandboxed
		{"GET node:8080/_console/", []string{browser, "Sec-Fetch-Mode: cors", "Sec-Fetch-Dest: empty"}, false},
		{"GET node:8080/_console/", []string{browser, "Sec-Fetch-Mode: navigate", "Sec-Fetch-Dest: iframe"}, false},
		{"GET node:8080/_console/vault", []string{browser}, false},
	} {
		reply := ask(h, c.request, "", append(c.headers, basic(key))...)
		if got := strings.Contains(reply.String(), key); got != c.want {
			t.Errorf("%s %q: has the key %t, want %t", c.request, c.headers, got, c.want)
		}
		if caching := reply.Header.Peek("Cache-Control"); c.want && !bytes.HasPrefix(caching, []byte("no-store")) {
			t.Errorf("%s %q: got Cache-Control %q", c.request, c.headers, caching)
		}
	}
	markup := "<b>" + key[3:]
	if got := ask(h, "PUT node/_console/vault", "", keyHeader+": "+markup).StatusCode(); got != 400 {
		t.Errorf("a malformed key: got status %d, want 400", got)
	}
	if bytes.Contains(ask(h, "GET node/_console/", "", browser, basic(markup)).Body(), []byte(markup)) {
		t.Error("a malformed password is in the page")
	}
}

func TestAllFilesAreUnder300KiBCompressed(t *testing.T) {
	h, total := newHandler(), 0
	for name := range h.site().files {
		reply := ask(h, "GET node/_console/"+name, "", "Accept-Encoding: gzip, br")
		total += len(reply.Body())
		if plain, err := reply.BodyGunzip(); err != nil || !bytes.Equal(plain, ask(h, "GET node/_console/"+name, "").Body()) {
			t.Errorf("%q: the compressed file differs from the plain one (%v)", name, err)
		}
	}
	if t.Logf("%d KiB", total>>10); total >= 300<<10 {
		t.Error("the console is too large")
	}
}
