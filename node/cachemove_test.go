package node

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"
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

// cacheShowsTheLatest reads outdated objects as S3 clients do, after a HEAD or a listing.
func cacheShowsTheLatest(b *cachedBucket) {
	for i, first := range []string{"HEAD key", "GET ?list-type=2", "GET ?prefix=k&delimiter=/", "GET ?versions"} {
		_, latest := b.outdate("key")
		n := b.nodes[i%len(b.nodes)]
		cacheEventually(b.t, "the latest content after "+first, func() error { // a HEAD gives up on a slow backend
			method, path, _ := strings.Cut(first, " ")
			b.want(200, b.send(n, method, "/moving/"+path, nil))
			if !bytes.Equal(b.want(200, b.send(n, "GET", "/moving/key", nil)).body, latest) {
				return errors.New("it is outdated")
			}
			return nil
		})
	}
}

// cacheEndsAnOutdatedFill replaces an object during its download, which a listing or the next reader then ends.
func cacheEndsAnOutdatedFill(b *cachedBucket) {
	overtakeFill(b, "listed", func() { b.want(200, b.s3("GET", "?list-type=2", nil)) })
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
	b.want(200, b.s3("HEAD", "key", nil))
	b.wantBody(content, b.s3("GET", "key", nil))
	b.wantRequests("GET key", 1)

	b.want(204, b.far("DELETE", "key", nil))
	b.want(503, b.s3("HEAD", "key", nil, "User-Agent", "rclone/v1.60.1")) // after a 200 it would delete its source without an upload
	b.set(func() { b.down = false })
	b.want(404, b.s3("HEAD", "key", nil, "User-Agent", "rclone/v1.60.1"))
}

// cacheEndsAConflict repeats a read and a conditional write, as a client does that updates an object.
func cacheEndsAConflict(b *cachedBucket) {
	b.outdate("key")
	for _, status := range []int{412, 200} {
		etag := b.want(200, b.s3("GET", "key", nil)).Header.Get("Etag")
		b.want(status, b.s3("PUT", "key", []byte("updated"), "If-Match", etag))
	}
	b.wantConflict("key", []byte("updated"))
}
