package s3

import (
	"testing"

	"github.com/ais/ais/internal/access"
	"github.com/valyala/fasthttp"
)

// TestExpectedOwner: a client that names the owner of a bucket is refused where it is another.
func TestExpectedOwner(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	w.expect(200, "", "PUT", "/bucket/key", "text")
	w.expect(403, "AccessDenied", "GET", "/bucket/key", "", "X-Amz-Expected-Bucket-Owner", "111122223333")
	w.expect(403, "AccessDenied", "PUT", "/bucket/copy", "", "X-Amz-Copy-Source", "bucket/key", "X-Amz-Source-Expected-Bucket-Owner", "111122223333")
	w.expect(200, "", "GET", "/bucket/key", "", "X-Amz-Expected-Bucket-Owner", access.Account)
}

// TestExpectedOwnerByKey: whoever knows the owner by an access key may say so.
func TestExpectedOwnerByKey(t *testing.T) {
	w := newTown(t)
	w.people["ALICE-KEY"], w.people["BOB-KEY"] = w.people["alice"], w.people["bob"]
	for _, c := range []struct {
		owner  string
		status int
	}{{"a1", 200}, {"ALICE-KEY", 200}, {"BOB-KEY", 403}, {"nobody", 403}} {
		w.as("alice", "PUT", "/bucket", "")
		if got := w.as("alice", "GET", "/bucket", "", "X-Amz-Expected-Bucket-Owner", c.owner); got.status != c.status {
			t.Errorf("expecting %s: got %d %s, want %d", c.owner, got.status, got.body, c.status)
		}
	}
}

// TestEmptyHeaderIsSaid: a header without a value is there, whatever comes before it.
func TestEmptyHeaderIsSaid(t *testing.T) {
	for before := range 40 {
		r := &request{ctx: new(fasthttp.RequestCtx)}
		r.fields = &r.ctx.Request.Header
		for range before {
			r.ctx.Request.Header.Add("X-Other", "1")
		}
		r.ctx.Request.Header.Add(headerEncryption, "")
		if _, ok := r.said(headerEncryption); !ok {
			t.Errorf("behind %d others: got none, want an empty header", before)
		}
		if _, ok := r.said(headerEncryptionKeyID); ok {
			t.Error("a header that was not sent: got one")
		}
	}
}
