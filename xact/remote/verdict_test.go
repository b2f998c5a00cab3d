package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/sockets"
)

// serve returns the bucket of a remote that answers listings with one handler, and all else with another.
func serve(t *testing.T, bucket, object http.HandlerFunc) Bucket {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/bucket/" {
			bucket(w, r)
		} else {
			object(w, r)
		}
	}))
	t.Cleanup(server.Close)
	c, err := NewClient(sockets.OS(), &control.Remote{Name: "far", URL: server.URL}, Keys{Access: "key", Secret: "secret"}, 1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c.Bucket("bucket")
}

func answer(status int, body string, header ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for pair := range slices.Chunk(header, 2) {
			w.Header().Set(pair[0], pair[1])
		}
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

func refuse(status int, code, message string) http.HandlerFunc {
	return answer(status, fmt.Sprintf("<Error><Code>%s</Code><Message>%s</Message></Error>", code, message))
}

func healthy(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<ListBucketResult/>") }

func hangUp(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

const modified = "Mon, 02 Mar 2026 09:00:00 GMT"

func TestVerdicts(t *testing.T) {
	var redirected atomic.Bool
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { redirected.Store(true) }))
	defer elsewhere.Close()
	for name, c := range map[string]struct {
		reply      http.HandlerFunc
		alone, all Verdict // if only the key gets the reply, and if the bucket does too
	}{
		"a bare 404":                   {answer(404, ""), Bad, Away},
		"a 404 page with a request id": {answer(404, "<html>NoSuchKey</html>", "X-Amz-Request-Id", "1"), Bad, Away},
		"a page of a web server":       {answer(200, "<html>Welcome</html>"), Bad, Away},
		"an empty page":                {answer(200, ""), Bad, Away},
		"a 404 without a request id":   {refuse(404, "NoSuchKey", "Key not found"), Absent, Absent},
		"no bucket":                    {refuse(404, "NoSuchBucket", ""), Misconfigured, Misconfigured},
		"a bad gateway":                {answer(502, ""), Bad, Away},
		"a server error":               {refuse(500, "InternalError", ""), Bad, Away},
		"bit rot":                      {refuse(503, "SlowDown", "Resource requested is unreadable"), Bad, Away},
		"throttling":                   {refuse(503, "SlowDown", "Please reduce your request rate"), Away, Away},
		"a full store":                 {refuse(507, "XMinioStorageFull", ""), Away, Away},
		"a broken connection":          {hangUp, Bad, Away},
		"another signature":            {refuse(403, "SignatureDoesNotMatch", ""), Bad, Misconfigured},
		"an unknown key at Garage":     {refuse(403, "AccessDenied", "Forbidden: No such key: GK1"), Misconfigured, Misconfigured},
		"a denial":                     {refuse(403, "AccessDenied", ""), Bad, Bad},
		"an invalid key":               {refuse(400, "KeyTooLongError", ""), Bad, Bad},
		"a redirect":                   {answer(307, "", "Location", elsewhere.URL), Bad, Misconfigured},
	} {
		for want, listing := range map[*Verdict]http.HandlerFunc{&c.alone: healthy, &c.all: c.reply} {
			b := serve(t, listing, c.reply)
			_, err := b.Stat(t.Context(), "key", Read{})
			wire := ais.NounErrorf(ais.KindOf(err), ais.NounOf(err), "as another node gets it")
			if VerdictOf(fmt.Errorf("wrapped: %w", err)) != *want || VerdictOf(wire) != *want {
				t.Errorf("%s: got %s (%v), want %s", name, VerdictOf(err), err, *want)
			}
			if err := b.Delete(t.Context(), "key"); (err == nil) != (*want == Absent) {
				t.Errorf("%s: a deletion gives %v", name, err)
			}
		}
	}
	if redirected.Load() {
		t.Error("a redirect was followed")
	}
}

func TestAnOutageThatEndsIsNotBlamedOnAnObject(t *testing.T) {
	var listed atomic.Bool
	b := serve(t, func(w http.ResponseWriter, r *http.Request) { listed.Store(true); healthy(w, r) }, func(w http.ResponseWriter, _ *http.Request) {
		if !listed.Load() {
			w.WriteHeader(http.StatusBadGateway)
		} else {
			w.WriteHeader(http.StatusNoContent)
		}
	})
	if err := b.Delete(t.Context(), "key"); err != nil {
		t.Error(err)
	}
}

func TestADownloadContinuesOnlyWithTheSameObject(t *testing.T) {
	const content = "0123456789"
	from := func(etag string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", etag)
			r.Header.Del("If-Match") // as a store that ignores it
			http.ServeContent(w, r, "", time.Unix(1, 0), strings.NewReader(content))
		}
	}
	for name, c := range map[string]struct {
		rest http.HandlerFunc
		want ais.Noun
	}{
		"the same object":   {from(`"a"`), ""},
		"another object":    {from(`"b"`), NounChanged},
		"the range ignored": {answer(200, content, "Last-Modified", modified), NounFailing},
		"no further byte":   {answer(206, "", "Last-Modified", modified, "Content-Length", "6", "Content-Range", "bytes 4-9/10"), NounFailing},
	} {
		b := serve(t, healthy, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Range") != "" {
				c.rest(w, r)
			} else {
				answer(200, content[:4], "Last-Modified", modified, "Content-Length", "10", "ETag", `"a"`)(w, r)
			}
		})
		o, err := b.Get(t.Context(), "key", Read{})
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(o.Body)
		if _ = o.Body.Close(); ais.NounOf(err) != c.want || (string(got) == content) != (c.want == "") {
			t.Errorf("%s: got %q, %v, want the noun %q", name, got, err, c.want)
		}
	}
}

func TestAListingEndsOnlyWhenTheStoreSaysSo(t *testing.T) {
	const first = "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken><Contents><Key>a</Key></Contents></ListBucketResult>"
	for name, second := range map[string]string{"empty": "", "cut off": first[:len(first)-5], "a web page": "<html></html>", "repeated": first,
		"an error": "<Error><Code>InternalError</Code></Error>"} {
		b := serve(t, func(w http.ResponseWriter, r *http.Request) {
			answer(200, map[bool]string{false: first, true: second}[r.URL.Query().Has("continuation-token")])(w, r)
		}, nil)
		var last error
		for _, last = range b.List(t.Context(), Query{}) {
		}
		if v := VerdictOf(last); v != Away && v != Misconfigured {
			t.Errorf("a second page that is %s: got %v", name, last)
		}
	}
}

type brokenContent struct {
	io.Seeker
	err error
}

func (c brokenContent) Read([]byte) (int, error) { return 0, c.err }

func TestALocalFailureHasNoVerdict(t *testing.T) {
	b := serve(t, healthy, func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) })
	damaged := ais.Errorf(ais.Corrupt, "damaged")
	if _, err := b.put(t.Context(), "key", nil, Content{Body: brokenContent{strings.NewReader(""), damaged}, Size: 1}); !errors.Is(err, damaged) || VerdictOf(err) != None {
		t.Errorf("damaged content: got %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := b.Probe(ctx, ""); !ais.IsKind(err, ais.Canceled) || VerdictOf(err) != None {
		t.Errorf("a canceled request: got %v", err)
	}
}

func TestAnEmptyPageConfirmsNoDeletion(t *testing.T) {
	for want, read := range map[Verdict]http.HandlerFunc{None: refuse(404, "NoSuchKey", ""), Bad: answer(200, "", "Last-Modified", modified)} {
		b := serve(t, healthy, func(w http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodDelete {
				read(w, r)
			}
		})
		if err := b.Delete(t.Context(), "key"); VerdictOf(err) != want || (err == nil) != (want == None) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestAConditionalDeleteFallsBackOnlyWithoutTheFeature(t *testing.T) {
	for status, want := range map[int]bool{http.StatusNotImplemented: true, http.StatusPreconditionFailed: false, http.StatusForbidden: false} {
		var deleted atomic.Bool
		b := serve(t, healthy, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("If-Match") == `"tag"` {
				w.WriteHeader(status)
				return
			}
			deleted.Store(r.Method == http.MethodDelete)
			w.WriteHeader(http.StatusNoContent)
		})
		if err := b.DeleteIf(t.Context(), "key", `"tag"`); (err == nil) != want || deleted.Load() != want {
			t.Errorf("after %d: got %v and deleted %t, want deleted %t", status, err, deleted.Load(), want)
		}
	}
}
