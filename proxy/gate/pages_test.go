package gate

import (
	"context"
	"io"
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/sockets"
)

// The client of a hugeBucket leaves during one page, long before the last.
const (
	leftAtPage = 3
	hugePages  = 100
)

// hugeBucket has many pages of uploads, and of objects unless it is empty.
type hugeBucket struct {
	Objects
	empty bool
	pages int
	leave func()
}

func (h *hugeBucket) next() (more bool) {
	h.pages++
	if h.pages == leftAtPage {
		h.leave()
	}
	return h.pages < hugePages
}

func (h *hugeBucket) List(context.Context, *ais.ListRequest) (*ais.ListPage, error) {
	if h.empty {
		return &ais.ListPage{}, nil
	}
	return &ais.ListPage{Truncated: h.next()}, nil
}

func (h *hugeBucket) ListPromptly(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	return h.List(ctx, r)
}

func (h *hugeBucket) ListUploads(context.Context, *ais.UploadListRequest) (*ais.UploadPage, error) {
	return &ais.UploadPage{Truncated: h.next()}, nil
}

func (*hugeBucket) Abort(context.Context, *ais.Bucket, string, ais.WriteID) error { return nil }

// hugeTable is the table of a hugeBucket, which never becomes empty.
type hugeTable struct {
	anyBuckets
	bucket *ais.Bucket
}

type anyBuckets = Buckets // a field named Buckets would hide that method

func (t hugeTable) Bucket(string) (*ais.Bucket, error) { return t.bucket, nil }

func (hugeTable) KeepQuota(context.Context, string, ais.Quota) error { return nil }

func (hugeTable) DeleteBucket(context.Context, string) error {
	return ais.Errorf(ais.Exists, "the bucket is not empty")
}

func noQuota() ais.Quota { return ais.Quota{} }

// serveOnce runs handle for one request through a real port. Its argument leave returns once the port has noticed that
// the client has gone.
func serveOnce(t *testing.T, handle func(ctx *fasthttp.RequestCtx, leave func())) {
	ln, _, err := httpserver.Listen(t.Context(), sockets.OS(), "127.0.0.1:0", "")
	if err != nil {
		t.Fatal(err)
	}
	client, err := net.Dial("tcp", ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = client.Close() }()
	if _, err := io.WriteString(client, "GET /v1/buckets HTTP/1.1\r\nHost: h\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	running, stop := context.WithCancel(t.Context())
	defer stop()
	config := httpserver.Default()
	config.KeepAliveAPI = func(*fasthttp.RequestCtx) *httpserver.KeepAlive {
		return &httpserver.KeepAlive{After: time.Millisecond, Interim: true}
	}
	server := httpserver.New(config, httpserver.Handlers{API: func(ctx *fasthttp.RequestCtx) {
		defer stop()
		handle(ctx, func() {
			_ = client.Close()
			<-httpserver.Attended(ctx).Done()
		})
	}}, slog.New(slog.DiscardHandler))
	if err := server.Run(running, ln); err != nil {
		t.Fatal(err)
	}
}

func TestLoopsOverABucketStopWhenTheClientHasGone(t *testing.T) {
	b := &ais.Bucket{ID: 1, Name: "b"}
	for name, test := range map[string]struct {
		empty bool
		run   func(*Caller) error
	}{
		"a forced delete":       {run: func(c *Caller) error { return c.DeleteBucket(b, WithEverything) }},
		"a delete with uploads": {empty: true, run: func(c *Caller) error { return c.DeleteBucket(b, WithUploads) }},
		"a tag search": {run: func(c *Caller) error {
			_, err := c.List(&ais.ListRequest{Bucket: b, Tags: &ais.TagFilter{{Name: "k", Value: "v"}}})
			return err
		}},
		"the loop of a front end": {run: func(c *Caller) error {
			for {
				page, err := c.List(&ais.ListRequest{Bucket: b})
				if err != nil || !page.Truncated {
					return err
				}
			}
		}},
	} {
		store := &hugeBucket{empty: test.empty}
		g := New(Config{Objects: store, Uploads: store, Buckets: hugeTable{bucket: b}, DefaultQuota: noQuota, Judge: access.NewJudge(access.BucketOwnerEnforced)})
		var err error
		serveOnce(t, func(ctx *fasthttp.RequestCtx, leave func()) {
			store.leave = leave
			c := g.NewCaller()
			c.Begin(ctx, auth.Identity{Root: true, User: &access.User{Root: true}}, Recorded{}, time.Now())
			err = test.run(c)
		})
		if store.pages != leftAtPage || !ais.IsKind(err, ais.Canceled) {
			t.Errorf("%s: got %d pages and %v, want %d and kind Canceled", name, store.pages, err, leftAtPage)
		}
	}
}

// promptStore returns an empty page if it may.
type promptStore struct{ listedBackend }

func (promptStore) ListPromptly(context.Context, *ais.ListRequest) (*ais.ListPage, error) {
	return &ais.ListPage{Truncated: true, Next: "deleted"}, nil
}

func TestOnlyAListingOfCurrentVersionsMayEndEarly(t *testing.T) {
	c := New(Config{Objects: promptStore{}, Judge: access.NewJudge(access.BucketOwnerEnforced)}).NewCaller()
	c.Reset(t.Context(), auth.Identity{Root: true, User: &access.User{Root: true}}, Recorded{}, time.Now())
	for versions, want := range map[bool]int{false: 0, true: 1} {
		page, err := c.List(&ais.ListRequest{Bucket: &ais.Bucket{ID: 1, Name: "b"}, Versions: versions})
		if err != nil || len(page.Entries) != want {
			t.Errorf("versions=%t: got %+v, %v, want %d entries", versions, page, err, want)
		}
	}
}
