package s3

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/notify"
)

// signedLines returns the header lines that authorize PUT /bbb/k with one more signed header.
func signedLines(name, value string) string {
	now := time.Now().UTC().Format("20060102T150405Z")
	scope := now[:8] + "/us-east-1/s3/aws4_request"
	lines := []string{"host:h", "x-amz-content-sha256:UNSIGNED-PAYLOAD", "x-amz-date:" + now}
	names := strings.Join(slices.Sorted(slices.Values([]string{"host", "x-amz-content-sha256", "x-amz-date", name})), ";")
	signed := strings.Join(slices.Sorted(slices.Values(append(lines, name+":"+value))), "\n")
	sum := sha256.Sum256([]byte("PUT\n/bbb/k\n\n" + signed + "\n\n" + names + "\nUNSIGNED-PAYLOAD"))
	key := []byte("AWS4" + testSecret)
	for _, step := range append(strings.Split(scope, "/"), fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", now, scope, sum)) {
		h := hmac.New(sha256.New, key)
		h.Write([]byte(step))
		key = h.Sum(nil)
	}
	return fmt.Sprintf("%s\r\nAuthorization: AWS4-HMAC-SHA256 Credential=%s/%s,SignedHeaders=%s,Signature=%x\r\n", strings.Join(lines, "\r\n"), testKey, scope, names, key)
}

func TestHeadersAreVerifiedAsSent(t *testing.T) {
	w := newWorld(t)
	w.bucket("bbb")
	accepted := func(lines string) bool {
		if !strings.Contains(lines, "\ncontent-length") {
			lines += "Content-Length: 1\r\n"
		}
		return strings.Contains(w.raw("PUT /bbb/k HTTP/1.1\r\n"+lines+"\r\nx"), "200 OK")
	}
	for _, h := range [][]string{{"trailer", "x-amz-checksum-crc32"}, {"expect", "100-Continue"}, {"expect", "other"}, {"cookie", "a=b;c=d"},
		{"user-agent", ""}, {"user-agent", "a", "b"}, {"connection", "close", "te"}, {"content-length", "01"}, {"content-type", "a/b", "a/b"}} {
		sent := h[0] + ": " + strings.Join(h[1:], "\r\n"+h[0]+": ") + "\r\n"
		if !accepted(signedLines(h[0], strings.Join(h[1:], ",")) + sent) {
			t.Errorf("%q is refused", h)
		}
		if accepted(signedLines(h[0], "7") + sent + "Ais-Sent: " + h[0] + ":7\r\n") {
			t.Errorf("%q is accepted with the signature of another value", h)
		}
	}
}

func TestAForwardedSentHeaderCannotChangeWhatIsStored(t *testing.T) {
	var verifier Verifier
	newWorld(t, func(c *setup) { verifier = c.Verifier })
	for name, want := range map[string]bool{"cookie": true, "content-type": false, "content-length": false, "cache-control": false} {
		var h fasthttp.RequestHeader
		for line := range strings.Lines(signedLines(name, "7") + name + ":8\r\nAis-Sent:" + name + ":7") {
			key, value, _ := strings.Cut(line, ":")
			h.Set(key, strings.TrimSpace(value))
		}
		_, _, err := verifier.Authenticate(&auth.Request{Method: []byte("PUT"), RawPath: []byte("/bbb/k"), Host: h.Host(), ContentLength: 8, Headers: &h, Now: time.Now()})
		if (err == nil) != want {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestRedirectsOfASiteThatCannotBeListed(t *testing.T) {
	w := newWorld(t, func(c *setup) { c.SiteDomains = []string{"other.test", "site.test"} })
	w.bucket("pages")
	w.expect(204, "", "PUT", "/pages?policy", `{"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::pages/*"}]}`)
	rule := func(prefix, element, value string) string {
		return fmt.Sprintf("<RoutingRule><Condition><KeyPrefixEquals>%s</KeyPrefixEquals></Condition><Redirect><%s>%s</%[2]s></Redirect></RoutingRule>", prefix, element, value)
	}
	w.expect(200, "", "PUT", "/pages?website", "<WebsiteConfiguration><IndexDocument><Suffix>i</Suffix></IndexDocument><ErrorDocument><Key>e</Key></ErrorDocument><RoutingRules>"+
		rule("app/", "ReplaceKeyPrefixWith", "#!/")+rule("find", "ReplaceKeyWith", "s?q=a b")+rule("far", "HostName", "far.test/old")+"</RoutingRules></WebsiteConfiguration>")
	w.put("pages", "docs/i", "index")
	w.put("pages", "e", "error")
	const host = "pages.site.test"
	for path, want := range map[string]string{"/docs?v=1": host + "/docs/?v=1", "/app/a%3Fb?v=1": host + "/?v=1#!/a%3Fb", "/find?v=1": host + "/s?q=a%20b", "/far": "far.test/old/far"} {
		if got := w.send(w.request("GET", path, "", "Host", host)); got.header.Get("Location") != "http://"+want {
			t.Errorf("%s: got %d %q, want %s", path, got.status, got.header.Get("Location"), want)
		}
	}
	if got := w.send(w.request("GET", "/missing", "", "Host", host, "Range", "bytes=0-1")); got.status != 403 || got.body != "error" {
		t.Errorf("a range of a missing page: got %d %q", got.status, got.body)
	}
}

// glacier lists every object as archived, and opens it in a given state.
type glacier struct {
	Objects
	states map[string]*ais.Archive
}

func (g glacier) List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	page, err := g.Objects.List(ctx, r)
	for i := 0; err == nil && i < len(page.Entries); i++ {
		page.Entries[i].StorageClass = "GLACIER"
	}
	return page, err
}

func (g glacier) Open(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (ais.ObjectReader, error) {
	r, err := g.Objects.Open(ctx, b, name, v)
	if err == nil {
		r.Object().Attributes.Archive = g.states[name]
	}
	return r, err
}

func TestListingsGiveTheRestoreStatus(t *testing.T) {
	states := map[string]*ais.Archive{"a": {State: ais.ArchiveReleased}, "b": {State: ais.ArchiveRestoring}, "c": {State: ais.ArchiveRestored, ExpiryUnix: 86400}}
	w := newWorld(t, func(c *setup) { c.Objects = glacier{c.Objects, states} })
	w.bucket("bbb")
	for key := range states {
		w.put("bbb", key, "x")
	}
	for _, path := range []string{"/bbb", "/bbb?list-type=2", "/bbb?versions"} {
		got := w.do("GET", path, "", headerOptionalAttributes, "RestoreStatus").body
		if strings.Count(got, "<RestoreStatus>") != 2 || !strings.Contains(got, "true</IsRestoreInProgress></RestoreStatus>") ||
			!strings.Contains(got, "false</IsRestoreInProgress><RestoreExpiryDate>1970-01-02T") || strings.Contains(w.do("GET", path, "").body, "Restore") {
			t.Errorf("%s: got %s", path, got)
		}
		w.expect(400, "InvalidArgument", "GET", path, "", headerOptionalAttributes, "Colour")
	}
}

func TestReadsCauseEventsOnRequest(t *testing.T) {
	events := make(chan string, 3)
	w := newWorld(t, func(c *setup) {
		c.Webhooks = []notify.Webhook{{Name: "hook"}}
		c.Accessed = func(_ context.Context, _ *ais.Bucket, e notify.Event) error {
			contentType, user := e.Metadata()
			events <- e.Name + " " + contentType + " " + user["X-Amz-Meta-Colour"]
			return ais.Errorf(ais.Exhausted, "the disk is full")
		}
	})
	w.expect(200, "", "PUT", "/"+w.bucket("bbb")+"/k", "x", "Content-Type", "a/b", "X-Amz-Meta-Colour", "red")
	w.expect(200, "", "GET", "/bbb/k", "")
	w.expect(200, "", "PUT", "/bbb?notification", "<NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::hook:webhook</Queue>"+
		"<Event>s3:ObjectAccessed:*</Event></QueueConfiguration></NotificationConfiguration>")
	for method, want := range map[string]string{"GET": notify.AccessedGet, "HEAD": notify.AccessedHead} {
		if w.expect(200, "", method, "/bbb/k", ""); len(events) != 1 {
			t.Fatalf("%s: got %d events", method, len(events))
		}
		if got := <-events; got != want+" a/b red" {
			t.Errorf("%s: got %q", method, got)
		}
	}
}

func TestMinIOCallsNameTheCommand(t *testing.T) {
	var config setup
	w := newWorld(t, func(c *setup) { config = *c })
	h, err := newHandler(config)
	if err != nil {
		t.Fatal(err)
	}
	refused := func(agent string) bool {
		var ctx fasthttp.RequestCtx
		ctx.Request.SetRequestURI("/minio/admin/v3/add-user")
		ctx.Request.Header.SetUserAgent(agent)
		return h.ServeProbe(&ctx) && ctx.Response.StatusCode() == 501 && strings.Contains(string(ctx.Response.Body()), "'ais user'") &&
			strings.Contains(string(ctx.Response.Header.StatusMessage()), "'ais user'")
	}
	if !refused("curl") {
		t.Error("the call is taken for a key")
	}
	if w.bucket("minio"); refused("curl") || !refused("madmin-go/3") {
		t.Error("with a bucket named minio, only the admin library must be refused")
	}
	w.expect(501, "NotImplemented", "GET", "/minio?replication-metrics=2", "")
	for agent, want := range map[string]int{"madmin-go/3.0.70": 200, "madmin-go/0.0.1": 501} {
		var ctx fasthttp.RequestCtx
		ctx.Request.SetRequestURI("/minio/admin/v3/trace?s3=true")
		ctx.Request.Header.SetUserAgent(agent)
		if !h.ServeProbe(&ctx) || ctx.Response.StatusCode() != want || !strings.Contains(string(ctx.Response.Body()), "'ais show log --requests") {
			t.Errorf("trace by %s: got %s, want %d and the command", agent, &ctx.Response, want)
		}
	}
}
