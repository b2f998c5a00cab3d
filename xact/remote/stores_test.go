package remote

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/sockets"
)

// chunked answers with an object without stating its length.
func chunked(body string, header ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		answer(200, body, append(header, "Last-Modified", modified)...)(w, r)
		w.(http.Flusher).Flush()
	}
}

func TestABodyMustEndAtItsExpectedSize(t *testing.T) {
	const content = "0123456789"
	for name, reply := range map[string]http.HandlerFunc{"chunked": chunked(content), "with a length": answer(200, content, "Last-Modified", modified)} {
		b := serve(t, healthy, reply)
		for _, size := range []int64{0, 9, 10, 11} {
			o, err := b.GetExactly(t.Context(), "key", Read{}, size)
			if err == nil {
				_, err = io.ReadFull(o.Body, make([]byte, size)) // it ignores an error that comes with the last byte
				_ = o.Body.Close()
			}
			_, refused := errors.AsType[*SizeError](err)
			if refused != (size != 10) || refused != (err != nil) {
				t.Errorf("%s: 10 bytes read as %d: got %v", name, size, err)
			}
		}
		if _, err := b.Get(t.Context(), "key", Read{Length: 4}); VerdictOf(err) != Bad {
			t.Errorf("%s: a range that is ignored: got %v", name, err)
		}
	}
}

func TestAnObjectArrivesAsItIsStored(t *testing.T) {
	const stored = "stored"
	gzipped := func(w http.ResponseWriter, r *http.Request) {
		reply := httptest.NewRecorder() // ServeContent omits the length of an encoded body
		http.ServeContent(reply, r, "", time.Time{}, strings.NewReader(stored))
		answer(reply.Code, reply.Body.String(), "Last-Modified", modified, "Content-Encoding", "gzip",
			"Content-Length", reply.Header().Get("Content-Length"), "Content-Range", reply.Header().Get("Content-Range"))(w, r)
	}
	compressing := chunked("other", "Content-Encoding", "gzip")
	for name, c := range map[string]struct {
		plain, accepting http.HandlerFunc
		read             Read
		want             string
	}{
		"a store that decompresses":       {chunked("decompressed"), gzipped, Read{}, stored},
		"a range there":                   {chunked("decompressed"), gzipped, Read{Offset: 1, Length: 3}, "tor"},
		"one that states the new length":  {answer(200, "decompressed", "ETag", `W/"a"`), gzipped, Read{}, stored},
		"a proxy that compresses":         {answer(200, stored, "Last-Modified", modified), compressing, Read{}, stored},
		"one that also omits all lengths": {chunked(stored), compressing, Read{}, stored},
	} {
		b := serve(t, healthy, func(w http.ResponseWriter, r *http.Request) {
			switch {
			case strings.Contains(r.Header.Get("Authorization"), "accept-encoding"):
				t.Errorf("%s: Accept-Encoding is signed", name)
			case r.Header.Get("Accept-Encoding") == "gzip":
				c.accepting(w, r)
			default:
				c.plain(w, r)
			}
		})
		o, err := b.Get(t.Context(), "key", c.read)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got, err := io.ReadAll(o.Body)
		_ = o.Body.Close()
		if err != nil || string(got) != c.want {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, c.want)
		}
		if head, err := b.Stat(t.Context(), "key", c.read); err != nil || head.Size != o.Size {
			t.Errorf("%s: a HEAD gives %+v, %v, want the size %d", name, head, err, o.Size)
		}
	}
}

func TestAListingNeedsNoDetails(t *testing.T) {
	const details = "<ListBucketResult><Contents><Key>a</Key><UserMetadata><content-type>a/b</content-type></UserMetadata></Contents></ListBucketResult>"
	for name, c := range map[string]struct {
		detailed http.HandlerFunc
		minio    bool
	}{
		"R2":                   {refuse(501, "NotImplemented", "search parameter metadata not implemented"), false},
		"a strict store":       {refuse(400, "InvalidArgument", ""), false},
		"a firewall":           {answer(403, ""), false},
		"MinIO behind a proxy": {answer(200, details), true},
	} {
		b := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Has("metadata") {
				c.detailed(w, r)
			} else {
				healthy(w, r)
			}
		}, nil)
		if err := b.Probe(t.Context(), ""); err != nil || b.HidesKeys() != c.minio {
			t.Errorf("%s: got %v, taken for MinIO: %t", name, err, b.HidesKeys())
		}
	}
}

// amazon is a mock that gets the connections to all hosts. Each bucket is in the region that is its name.
type amazon struct {
	mu    sync.Mutex
	hosts []string // of all requests
}

func (a *amazon) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.hosts = append(a.hosts, r.Host)
	region := strings.Split(r.URL.Path, "/")[1]
	w.Header().Set("X-Amz-Bucket-Region", region)
	switch {
	case !strings.Contains(r.Host, region) && (r.Host != amazonGlobal || region != defaultRegion):
		w.Header().Set("Location", "http://elsewhere.test/")
		refuse(301, "PermanentRedirect", "")(w, r)
	case !strings.Contains(r.Header.Get("Authorization"), "/"+region+"/"):
		refuse(400, "AuthorizationHeaderMalformed", "")(w, r)
	default:
		w.Header().Set("Last-Modified", modified)
		healthy(w, r)
	}
}

func TestOnlyAmazonIsFollowedToAnotherRegion(t *testing.T) {
	const ireland = "s3.eu-west-1.amazonaws.com"
	for _, c := range []struct {
		host, region   string
		buckets, hosts []string
		want           Verdict
	}{
		{amazonGlobal, "", []string{"eu-west-1", "us-east-1", "eu-west-1"}, []string{amazonGlobal, ireland, amazonGlobal, ireland}, None},
		{amazonGlobal, "eu-west-1", []string{"eu-west-1"}, []string{ireland}, None},
		{ireland, "", []string{"eu-west-1", "us-west-2"}, []string{ireland, "s3.us-west-2.amazonaws.com"}, None},
		{ireland, "eu-west-1", []string{"us-west-2"}, []string{ireland}, Misconfigured},
		{amazonGlobal, "", []string{"eu-west-1.elb"}, []string{amazonGlobal}, Misconfigured},
		{"s3.amazonaws.com.test", "", []string{"eu-west-1"}, []string{"s3.amazonaws.com.test"}, Misconfigured},
	} {
		mock := &amazon{}
		server := httptest.NewServer(mock)
		client, err := NewClient(sockets.OS(), &control.Remote{Name: "aws", URL: "http://" + c.host, Region: c.region}, Keys{Access: "key", Secret: "secret"}, 1)
		if err != nil {
			t.Fatal(err)
		}
		client.transport.DialContext = func(ctx context.Context, network, _ string) (net.Conn, error) {
			return dialer{sockets.OS()}.dial(ctx, network, server.Listener.Addr().String())
		}
		for _, bucket := range c.buckets {
			_, err := client.Bucket(bucket).Stat(t.Context(), "key", Read{})
			if err == nil {
				err = client.Bucket(bucket).Probe(t.Context(), "")
			}
			if VerdictOf(err) != c.want || (err == nil) != (c.want == None) {
				t.Errorf("%+v: bucket %s: got %v", c, bucket, err)
			}
		}
		client.Close()
		server.Close()
		if got := slices.Compact(mock.hosts); !slices.Equal(got, c.hosts) {
			t.Errorf("%+v: the requests went to %v", c, got)
		}
	}
}
