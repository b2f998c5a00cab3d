package node

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"

	api "github.com/ais/ais/api/client"
)

// outdate caches a key, and replaces it in the backend with other content of the same size.
func (b *cachedBucket) outdate(key string) (old, latest []byte) {
	b.t.Helper()
	old = b.seed(key, 100)
	b.wantBody(old, b.s3("GET", key+"?latest=true", nil))
	b.awaitCopies(key)
	latest = b.seed(key, 100)
	b.wantBody(old, b.s3("GET", key, nil))
	return old, latest
}

// cacheMovesTheLatest moves outdated objects as S3 clients do, and loses the copy before the delete.
func cacheMovesTheLatest(b *cachedBucket) {
	b.want(200, b.send(b.nodes[3], "PUT", "/moving-to", nil))
	for i, first := range []string{"HEAD key", "GET ?list-type=2", "GET ?prefix=k&delimiter=/", "GET ?versions", "copy"} {
		_, latest := b.outdate("key")
		n := b.nodes[i%len(b.nodes)]
		cacheEventually(b.t, "the move reads the latest content after "+first, func() error { // a HEAD gives up on a slow backend
			from := "/moving/key"
			if method, path, ok := strings.Cut(first, " "); ok {
				b.want(200, b.send(n, method, "/moving/"+path, nil))
			} else {
				b.want(200, b.send(n, "PUT", "/moving-to/key", nil, "X-Amz-Copy-Source", from))
				from = "/moving-to/key"
			}
			if !bytes.Equal(b.want(200, b.send(n, "GET", from, nil)).body, latest) {
				return errors.New("it is outdated")
			}
			return nil
		})
		b.awaitCopies("key")
		b.completes(1, b.job("evict"))
		b.want(204, b.s3("DELETE", "key", nil))
		b.want(404, b.far("GET", "key", nil))
	}
}

// cacheEndsAnOutdatedFill replaces an object during its download, which a listing or its age then ends.
func cacheEndsAnOutdatedFill(b *cachedBucket) {
	overtakeFill(b, "listed", func() { b.want(200, b.s3("GET", "?list-type=2", nil)) })
	overtakeFill(b, "expired", func() { mustSucceed(b.t, b.change(api.BucketChange{BackendMaxAge: new("0s")})) })
}

func overtakeFill(b *cachedBucket, key string, overtake func()) {
	old, resume := b.seed(key, 6<<20), b.pause(2<<20)
	reply := b.open(b.nodes[3], "GET", "/moving-fill/"+key, nil)
	defer finishReply(reply)
	defer resume()
	_, err := io.CopyN(io.Discard, reply.Body, 1<<20)
	mustSucceed(b.t, err)
	latest := b.seed(key, len(old))
	overtake()
	second := b.open(b.nodes[3], "GET", "/moving-fill/"+key, nil)
	resume()
	b.wantBody(latest, finishReply(second))
}

// cacheLooksCheaply checks when a listing or a HEAD leaves the copy and the backend alone.
func cacheLooksCheaply(b *cachedBucket) {
	content := b.seed("key", 100)
	b.wantBody(content, b.s3("GET", "key", nil))
	b.awaitCopies("key")
	b.want(200, b.s3("GET", "?list-type=2", nil))
	const public = `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::looking/*"}]}`
	b.want(204, b.s3("PUT", "?policy", []byte(public)))
	cacheEventually(b.t, "a HEAD by a reader that may not delete", func() error {
		q, err := http.NewRequestWithContext(b.t.Context(), "HEAD", "http://"+b.nodes[3].cfg.Listen+"/looking/key", nil)
		mustSucceed(b.t, err)
		reply, err := b.http.Do(q)
		mustSucceed(b.t, err)
		if finishReply(reply).StatusCode != 200 {
			return errors.New(reply.Status)
		}
		return nil
	})
	b.wantRequests("HEAD key", 0)

	b.want(200, b.s3("HEAD", "key", nil))
	b.set(func() { b.down = true })
	b.want(200, b.s3("HEAD", "key", nil))
	b.wantBody(content, b.s3("GET", "key", nil))
	b.wantRequests("GET key", 1)
}

// cacheEndsAConflict repeats a read and a conditional write, as a client does that updates an object.
func cacheEndsAConflict(b *cachedBucket) {
	b.outdate("key")
	for _, status := range []int{412, 200} {
		etag := b.want(200, b.s3("GET", "key", nil)).Header.Get("Etag")
		b.want(status, b.s3("PUT", "key", []byte("updated"), "If-Match", etag))
	}
}

// cacheKeepsUnseenContent deletes without a look. No repeat of the request gets past the refusal.
func cacheKeepsUnseenContent(b *cachedBucket) {
	old, latest := b.outdate("key")
	bulk := []byte("<Delete><Object><Key>key</Key></Object></Delete>")
	for _, n := range b.nodes {
		b.want(400, b.send(n, "DELETE", "/deleting/key", nil))
		b.want(400, b.send(n, "DELETE", "/v1/objects/deleting/key?redirect=false", nil))
		if r := b.want(200, b.send(n, "POST", "/deleting?delete", bulk, "Content-Md5", contentMD5(bulk))); !bytes.Contains(r.body, []byte("newer content")) {
			b.t.Errorf("a bulk delete: got %s, want a refusal", r.body)
		}
	}
	b.wantBody(latest, b.far("GET", "key", nil))
	b.keys(api.ListQuery{Prefix: "key"})
	b.want(204, b.s3("DELETE", "key", nil))
	b.want(404, b.far("GET", "key", nil))
	b.want(200, b.s3("PUT", "key", old))
	b.want(204, b.s3("DELETE", "key", nil))
}
