package node

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"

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

func (b *cachedBucket) etag(key string) string {
	return b.want(200, b.far("HEAD", key, nil)).Header.Get("Etag")
}

// cacheShowsTheLatest reads outdated objects as clients do, after a HEAD or a listing.
func cacheShowsTheLatest(b *cachedBucket) {
	for _, first := range []string{
		"HEAD /moving/key", "HEAD /v1/objects/moving/key?redirect=false", "HEAD /v1/objects/moving/key?provider=aws",
		"GET /moving?list-type=2", "GET /moving?prefix=k&delimiter=/", "GET /moving?versions", "GET /v1/buckets/moving/objects",
	} {
		for _, n := range b.nodes {
			_, latest := b.outdate("key")
			method, path, _ := strings.Cut(first, " ")
			b.want(200, b.send(n, method, path, nil))
			if !bytes.Equal(b.want(200, b.send(n, "GET", "/moving/key", nil)).body, latest) {
				b.t.Errorf("the copy is outdated after %s", first)
			}
		}
	}
	b.awaitCopies("key")
	b.want(200, b.far("PUT", "key?tagging", []byte(`<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>`)))
	if got := b.want(200, b.s3("HEAD", "key", nil)).Header.Get("X-Amz-Tagging-Count"); got != "1" {
		b.t.Errorf("got %q tags, want 1", got)
	}
}

// cacheChangesOutdatedObjects overwrites and deletes objects whose copies are outdated.
func cacheChangesOutdatedObjects(b *cachedBucket) {
	for i, path := range []string{"/changing/key", "/v1/objects/changing/key?redirect=false", "/v1/objects/changing/key?provider=aws"} {
		b.outdate("key")
		b.want(200, b.send(b.nodes[i], "PUT", path, []byte("edited")))
		b.wantBody([]byte("edited"), b.far("GET", "key", nil))
		b.wantBody([]byte("edited"), b.s3("GET", "key", nil))
		b.outdate("key")
		b.wantBody(nil, b.send(b.nodes[i+1], "DELETE", path, nil))
		b.want(404, b.far("GET", "key", nil))
		b.want(404, b.s3("GET", "key", nil))
	}
	b.outdate("key")
	content, path, completion := b.upload("key")
	b.want(200, b.s3("POST", path, completion))
	b.wantBody(content, b.s3("GET", "key", nil))
}

// cacheDropsDeletedObjects lists parts of a bucket whose objects were deleted in the backend.
func cacheDropsDeletedObjects(b *cachedBucket) {
	const all = "a b c d/1 d/2 e/1 e/f/2 g h"
	for key := range strings.FieldsSeq(all) {
		b.want(200, b.s3("PUT", key, []byte("x")))
	}
	b.awaitCopies(all)
	for key := range strings.FieldsSeq("a b d/1 e/1 e/f/2 h") {
		b.want(204, b.far("DELETE", key, nil))
	}
	for _, step := range []struct{ query, copies string }{
		{"max-keys=1&start-after=a", "a c d/1 d/2 e/1 e/f/2 g h"},
		{"max-keys=1", "c d/1 d/2 e/1 e/f/2 g h"},
		{"delimiter=/", "c d/1 d/2 g"},
		{"prefix=d/1", "c d/2 g"},
	} {
		b.want(200, b.s3("GET", "?list-type=2&"+step.query, nil))
		if got := b.keys(api.ListQuery{Cached: true}); got != step.copies {
			b.t.Errorf("after %s: got the copies %q, want %q", step.query, got, step.copies)
		}
	}
	b.wantRequests("HEAD c", 1) // of its PUT
	b.want(404, b.s3("GET", "h", nil))

	b.want(204, b.far("DELETE", "g", nil))
	b.completes(2, b.job("prefetch", "latest", "true"))
	b.want(404, b.s3("GET", "g", nil))
	b.want(204, b.far("DELETE", "c", nil))
	b.job("prefetch", "names", "c", "latest", "true")
	b.want(404, b.s3("GET", "c", nil))
}

// cacheEndsAnOutdatedFill replaces an object during its download, which a listing, or the next reader after its age, then ends.
func cacheEndsAnOutdatedFill(b *cachedBucket) {
	overtakeFill(b, "listed", func() { b.want(200, b.s3("GET", "?list-type=2", nil)) })
	mustSucceed(b.t, b.change(api.BucketChange{BackendMaxAge: new("0s")}))
	overtakeFill(b, "joined", func() {})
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
	b.want(200, b.s3("HEAD", "key", nil, "User-Agent", "rclone/v1.60.1"))
	b.wantBody(content, b.s3("GET", "key", nil))
	b.wantRequests("GET key", 1)

	b.set(func() { b.down = false })
	b.want(204, b.far("DELETE", "key", nil))
	b.want(404, b.s3("HEAD", "key", nil))
}

// cacheUpdatesAnOutdatedObject repeats a read and a conditional write, as a client does that updates an object.
func cacheUpdatesAnOutdatedObject(b *cachedBucket) {
	b.outdate("key")
	for _, status := range []int{412, 200} {
		etag := b.want(200, b.s3("GET", "key", nil)).Header.Get("Etag")
		b.want(status, b.s3("PUT", "key", []byte("updated"), "If-Match", etag))
	}
}

// cacheSendsADeletesCondition replaces an object after the cluster has checked the condition.
func cacheSendsADeletesCondition(b *cachedBucket) {
	b.seed("key", 100)
	b.set(func() { b.remove = sync.OnceFunc(func() { b.far("PUT", "key", []byte("newer")) }) })
	b.want(412, b.s3("DELETE", "key", nil, "If-Match", b.etag("key")))
	b.wantBody([]byte("newer"), b.far("GET", "key", nil))
}

// cacheChecksByDefault changes an object in the backend of a bucket that has no backend_max_age.
func cacheChecksByDefault(b *cachedBucket) {
	var content []byte
	for _, n := range b.nodes {
		content = b.seed("key", 100)
		b.wantBody(content, b.send(n, "GET", "/default/key", nil))
		b.awaitCopies("key")
		b.wantBody(content, b.send(n, "GET", "/default/key", nil))
	}
	b.wantRequests("GET key", len(b.nodes))

	b.set(func() { b.down = true })
	b.want(503, b.s3("HEAD", "key", nil))
	b.want(503, b.s3("GET", "key", nil))
	b.set(func() { b.down = false })

	b.want(200, b.far("PUT", "key?tagging", []byte(`<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>`)))
	if got := b.wantBody(content, b.s3("GET", "key", nil)).Header.Get("X-Amz-Tagging-Count"); got != "1" {
		b.t.Errorf("got %q tags, want 1", got)
	}
	b.awaitCopies("key")
	mustSucceed(b.t, b.change(api.BucketChange{BackendMaxAge: new("none")}))
	b.want(204, b.far("DELETE", "key", nil))
	b.wantBody(content, b.s3("GET", "key", nil))
	mustSucceed(b.t, b.change(api.BucketChange{BackendMaxAge: new("")}))
	b.want(404, b.s3("GET", "key", nil))
}
