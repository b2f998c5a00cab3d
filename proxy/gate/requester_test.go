package gate

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/proxy/events/watch"
)

// witness is a store of one object that records who changes it, and a judge that allows everything.
type witness struct {
	Objects
	Uploads
	Parts
	seen []watch.Requester
}

func (w *witness) note(ctx context.Context) {
	if info, ok := watch.RequesterOf(ctx); ok {
		w.seen = append(w.seen, info)
	}
}

func (w *witness) Put(ctx context.Context, _ *ais.PutRequest) (*ais.Object, error) {
	w.note(ctx)
	return nil, nil
}

func (w *witness) Complete(ctx context.Context, _ *ais.CompleteRequest) (*ais.Object, error) {
	w.note(ctx)
	return nil, nil
}

func (w *witness) Delete(ctx context.Context, _ *ais.DeleteRequest) (ais.DeleteResult, error) {
	w.note(ctx)
	return ais.DeleteResult{}, nil
}

func (w *witness) deleteAll(ctx context.Context, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	for range requests {
		w.note(ctx)
	}
	return make([]ais.DeleteOutcome, len(requests))
}

func (*witness) List(context.Context, *ais.ListRequest) (*ais.ListPage, error) {
	return &ais.ListPage{Entries: []ais.ListEntry{{Name: "cat"}}}, nil
}

func (*witness) ListUploads(context.Context, *ais.UploadListRequest) (*ais.UploadPage, error) {
	return &ais.UploadPage{}, nil
}

func (*witness) Allow(*access.Request) error              { return nil }
func (*witness) Rules(*ais.Bucket) (*access.Rules, error) { return &access.Rules{}, nil }
func (*witness) User(string) (*access.User, bool)         { return nil, false }

type httpFacts struct{ ctx *fasthttp.RequestCtx }

func (f httpFacts) Fact(key string) []string {
	return HTTPFact(f.ctx, &auth.Identity{}, time.Time{}, key)
}

// unusedBuckets has another name than the method Buckets, so that it can be embedded.
type unusedBuckets = Buckets

type soleBucket struct {
	unusedBuckets
	bucket *ais.Bucket
}

func (s soleBucket) Bucket(string) (*ais.Bucket, error) { return s.bucket, nil }

func TestChangesNameTheCallerWhereEventsAreWanted(t *testing.T) {
	request := &fasthttp.RequestCtx{}
	request.SetRemoteAddr(&net.TCPAddr{IP: net.IPv4(192, 0, 2, 7)})
	rules := map[string]string{notify.Property: "rules"}
	for _, test := range []struct {
		user       *access.User
		properties map[string]string
		principal  string
		changes    int
	}{{&access.User{ID: "id-of-alice"}, rules, "id-of-alice", 5}, {nil, rules, "Anonymous", 5}, {nil, nil, "", 0}} {
		w, b := &witness{}, &ais.Bucket{Name: "photos", Properties: test.properties}
		c := New(Config{Objects: w, Uploads: w, Parts: w, DeleteAll: w.deleteAll, Judge: w, Users: w, Buckets: soleBucket{bucket: b},
			Encrypt: func(_ context.Context, _ *ais.Bucket, body io.Reader) (io.Reader, func(*ais.Attributes), error) {
				return body, nil, nil
			}}).NewCaller()
		c.Reset(t.Context(), auth.Identity{User: test.user}, httpFacts{request}, time.Now())
		_, put := c.Put(&ais.PutRequest{Bucket: b}, &ais.Attributes{})
		_, complete := c.Complete(&ais.CompleteRequest{Bucket: b})
		_, deleted := c.Delete(&ais.DeleteRequest{Bucket: b})
		err := errors.Join(put, complete, deleted, c.DeleteAll([]*ais.DeleteRequest{{Bucket: b}})[0].Err, c.deleteVersions(b))
		want := watch.Requester{Principal: test.principal, SourceIP: "192.0.2.7", RequestID: string(httpserver.RequestID(request))}
		if err != nil || !slices.Equal(w.seen, slices.Repeat([]watch.Requester{want}, test.changes)) {
			t.Errorf("got %+v, %v, want %d times %+v", w.seen, err, test.changes, want)
		}
	}
}
