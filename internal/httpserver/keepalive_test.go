package httpserver_test

import (
	"bufio"
	"errors"
	"io"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

// impatient gives up after 3 s of silence.
type impatient struct{ *client }

func (c impatient) Read(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(3 * time.Second))
	return c.Conn.Read(p)
}

func TestASlowReplyIsKeptAlive(t *testing.T) {
	for name, test := range map[string]struct {
		keep          httpserver.KeepAlive
		takes         time.Duration
		status, want  int // want 0: the reply is cut
		version, body string
		trailer       http.Header
	}{
		"fast":                   {status: 404, want: 404, version: "7"},
		"padded body":            {takes: time.Minute, status: 200, want: 200},
		"after a slow body":      {body: "<Parts/>", takes: time.Minute, status: 200, want: 200},
		"fast after a slow body": {body: "<Parts/>", status: 404, want: 404, version: "7"},
		"padded header":          {keep: httpserver.KeepAlive{PadHeader: true}, takes: time.Minute, status: 200, want: 200, version: "7"},
		"trailers": {keep: httpserver.KeepAlive{Trailers: true, Header: []byte("Content-Type: text/xml\r\n")}, takes: time.Minute, status: 200, want: 200,
			trailer: http.Header{"Version": {"7"}}},
		"error in the body":      {keep: httpserver.KeepAlive{ErrorInBody: true}, takes: time.Minute, status: 503, want: 200},
		"no content":             {keep: httpserver.KeepAlive{NoContent: "<Result/>"}, takes: time.Minute, status: 204, want: 200},
		"unexpected no content":  {takes: time.Minute, status: 204},
		"error for other client": {takes: time.Minute, status: 503},
		"error in padded header": {keep: httpserver.KeepAlive{PadHeader: true}, takes: time.Minute, status: 503},
	} {
		inBubble(t, func(t *testing.T) {
			test.keep.After, test.keep.Prolog = time.Second, "<?xml?>"
			c := servePipe(t, func(c *httpserver.Config) {
				c.KeepAlive = func(*fasthttp.RequestCtx) *httpserver.KeepAlive { return &test.keep }
			}, func(ctx *fasthttp.RequestCtx) {
				if got, err := httpserver.ReadAll(ctx, 100); err != nil || string(got) != test.body {
					t.Errorf("%s: the handler read %q, %v", name, got, err)
				}
				<-time.After(test.takes)
				ctx.SetStatusCode(test.status)
				ctx.SetContentType("text/xml")
				ctx.Response.Header.Set("Version", "7")
				if test.status != http.StatusNoContent {
					ctx.SetBodyString("<?xml?><Result/>")
				}
			})
			_ = c.SetDeadline(time.Now().Add(time.Minute))
			if test.body == "" {
				c.say("PUT /b/o HTTP/1.1\r\nHost: h\r\n\r\n")
			} else {
				c.say("PUT /b/o HTTP/1.1\r\nHost: h\r\nContent-Length: 8\r\n\r\n" + test.body[:4])
				<-time.After(2 * time.Second)
				c.say(test.body[4:])
			}
			c.r = bufio.NewReader(impatient{c})
			var body []byte
			r, err := http.ReadResponse(c.r, nil)
			if err == nil {
				body, err = io.ReadAll(r.Body)
				_ = r.Body.Close()
			}
			if test.keep.PadHeader && errors.Is(err, io.ErrUnexpectedEOF) {
				t.Errorf("%s: the header only ends, which some clients accept", name)
			}
			if (err != nil) != (test.want == 0) {
				t.Fatalf("%s: got %q, %v", name, body, err)
			}
			if err == nil && (r.StatusCode != test.want || r.Header.Get("Version") != test.version || strings.ReplaceAll(string(body), " ", "") != "<?xml?><Result/>") {
				t.Errorf("%s: got %d %v %q", name, r.StatusCode, r.Header, body)
			}
			if err == nil && !reflect.DeepEqual(r.Trailer, test.trailer) {
				t.Errorf("%s: got the trailers %v, want %v", name, r.Trailer, test.trailer)
			}
			if test.takes > 0 {
				c.wantClosed()
			}
		})
	}
}
