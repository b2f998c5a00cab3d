package node

import (
	"bytes"
	"fmt"
	"net/http"
	"sync"

	api "github.com/ais/ais/api/client"
)

const cacheTags = `<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>`

func (b *cachedBucket) evictInAnOutage(copies int64) {
	b.set(func() { b.down = true })
	b.completes(copies, b.job("evict"))
	b.set(func() { b.down = false })
}

func (b *cachedBucket) etag(key string) string {
	return b.want(200, b.far("HEAD", key, nil)).Header.Get("Etag")
}

// wantConflict tries to destroy the backend's object without naming it.
func (b *cachedBucket) wantConflict(key string, latest []byte) {
	b.t.Helper()
	path, bulk := "/"+b.name+"/"+key, []byte("<Delete><Object><Key>"+key+"</Key></Object></Delete>")
	for _, n := range b.nodes {
		for _, r := range []cacheReply{
			b.want(400, b.send(n, "DELETE", path, nil)),
			b.want(400, b.send(n, "DELETE", path, nil, "If-Match", "*")),
			b.want(400, b.send(n, "DELETE", "/v1/objects"+path+"?redirect=false", nil)),
			b.want(200, b.send(n, "POST", "/"+b.name+"?delete", bulk, "Content-Md5", contentMD5(bulk))),
			b.want(400, b.send(n, "PUT", path, []byte("edited"))),
			b.want(400, b.send(n, "PUT", "/v1/objects"+path+"?redirect=false", []byte("edited"))),
		} {
			if !bytes.Contains(r.body, []byte("newer content")) {
				b.t.Errorf("%s %s: got %s, want a refusal", r.Request.Method, r.Request.URL, r.body)
			}
		}
	}
	b.wantBody(latest, b.far("GET", key, nil))
	b.wantBody(latest, b.s3("GET", key, nil))
}

// cacheKeepsUnseenContent reads an outdated copy, and loses that copy in each possible way before a delete or an overwrite.
func cacheKeepsUnseenContent(b *cachedBucket) {
	refill := func(key string) { b.want(200, b.s3("GET", key+"?latest=true", nil)); b.awaitCopies(key) }
	for key, between := range map[string]func(key string){
		"kept":     func(string) {},
		"evicted":  func(string) { b.completes(1, b.job("evict")); b.completes(0, b.job("evict")) },
		"outage":   func(string) { b.evictInAnOutage(1) },
		"listed":   func(string) { b.want(200, b.s3("GET", "?list-type=2", nil)) },
		"tagged":   func(key string) { b.want(200, b.s3("PUT", key+"?tagging", []byte(cacheTags))) },
		"refilled": refill,
		"twice":    func(key string) { b.evictInAnOutage(1); refill(key); b.completes(1, b.job("evict")); refill(key) },
		"self-copy": func(key string) {
			b.want(200, b.s3("PUT", key, nil, "X-Amz-Copy-Source", "/deleting/"+key, "X-Amz-Metadata-Directive", "REPLACE", "If-Match", b.etag(key)))
		},
		"failed-write": func(key string) {
			b.want(400, b.s3("PUT", key, []byte("x"), "If-Match", b.etag(key), "Content-Md5", contentMD5(nil)))
		},
		"expired": func(key string) {
			mustSucceed(b.t, b.change(api.BucketChange{BackendMaxAge: new("0s")}))
			b.want(200, b.s3("GET", key, nil))
			mustSucceed(b.t, b.change(api.BucketChange{BackendMaxAge: new("")}))
		},
	} {
		_, latest := b.outdate(key)
		between(key)
		b.wantConflict(key, latest)
		b.want(204, b.s3("DELETE", key, nil, "If-Match", b.etag(key)))
		b.want(404, b.far("GET", key, nil))
		b.wantRecords("")
	}

	_, latest := b.outdate("parts")
	_, path, completion := b.upload("parts")
	b.want(400, b.s3("POST", path, completion))
	b.wantConflict("parts", latest)
	b.want(200, b.s3("POST", path, completion, "If-Match", b.etag("parts")))
	b.want(400, b.s3("DELETE", "parts", nil))

	_, latest = b.outdate("limit")
	mustSucceed(b.t, b.change(api.BucketChange{BackendSize: new(int64(10))}))
	b.awaitCopies("")
	b.wantConflict("limit", latest)
}

// wantRecords names the keys with a copy or a placeholder.
func (b *cachedBucket) wantRecords(want string) {
	b.t.Helper()
	if got := b.keys(api.ListQuery{Cached: true, Versions: true}); got != want {
		b.t.Errorf("got records of %q, want %q", got, want)
	}
}

func (b *cachedBucket) awaitRecords(want string) {
	b.t.Helper()
	b.awaitKeys(api.ListQuery{Cached: true, Versions: true}, want)
}

// cacheInventsNoConflict overwrites objects that no copy has hidden.
func cacheInventsNoConflict(b *cachedBucket) {
	for key, between := range map[string]func(key string){
		"evicted":   func(key string) { b.completes(1, b.job("evict")); b.seed(key, 100) },
		"outage":    func(string) { b.evictInAnOutage(1) },
		"forgotten": func(key string) { b.seed(key, 100); b.completes(1, b.job("evict", "forget", "true")) },
		"deleted":   func(key string) { b.want(204, b.far("DELETE", key, nil)) },
		"identical": func(key string) { b.want(200, b.far("PUT", key, b.s3("GET", key, nil).body)) },
		"lost-reply": func(key string) {
			b.set(func() {
				b.put = func() { b.far("PUT", key, []byte("own")); panic(http.ErrAbortHandler) }
			})
			b.want(503, b.s3("PUT", key, []byte("own")))
			b.set(func() { b.put = nil })
		},
	} {
		b.wantBody(b.seed(key, 100), b.s3("GET", key, nil))
		b.awaitCopies(key)
		between(key)
		b.want(200, b.s3("PUT", key, []byte("new")))
		b.want(204, b.s3("DELETE", key, nil))
		b.wantRecords("")
	}
	mustSucceed(b.t, b.change(api.BucketChange{BackendMaxAge: new("0s")}))
	for range 2 {
		b.wantBody(b.seed("checked", 100), b.s3("GET", "checked", nil))
		b.awaitCopies("checked")
	}
	b.seed("checked", 100)
	b.want(204, b.s3("DELETE", "checked", nil))
}

func cacheHidesPlaceholders(b *cachedBucket) {
	for i := range 4 {
		b.want(200, b.s3("PUT", fmt.Sprint(i), []byte("old")))
	}
	b.awaitCopies("0 1 2 3")
	b.seed("1", 100)
	b.set(func() { b.down = true })
	b.completes(4, b.job("evict"))
	b.wantRecords("0 1 2 3")
	b.want(503, b.s3("GET", "0", nil))
	b.set(func() { b.down = false })
	for _, n := range b.nodes {
		if got := b.want(200, b.send(n, "HEAD", "/placeholders/0", nil)).ContentLength; got != 3 {
			b.t.Errorf("got a size of %d, want 3", got)
		}
	}
	b.wantBody([]byte("old"), b.s3("GET", "3?versionId=null", nil))
	b.awaitCopies("3")
	if got := b.want(200, b.s3("GET", "?cached=true&max-keys=1", nil)).body; !bytes.Contains(got, []byte("<Key>3<")) {
		b.t.Errorf("the first page is %s, want the copy", got)
	}
	b.awaitRecords("1 3")
	b.completes(1, b.job("evict"))
	b.wantRecords("1")
	wantRefusal(b.t, b.change(api.BucketChange{Backend: new("")}), "--forget")
	b.completes(0, b.job("evict", "forget", "true"))
	mustSucceed(b.t, b.change(api.BucketChange{Backend: new("")}))
}

// cacheSendsADeletesCondition replaces an object after the cluster has checked the condition.
func cacheSendsADeletesCondition(b *cachedBucket) {
	b.seed("key", 100)
	b.set(func() { b.remove = sync.OnceFunc(func() { b.far("PUT", "key", []byte("newer")) }) })
	b.want(412, b.s3("DELETE", "key", nil, "If-Match", b.etag("key")))
	b.wantBody([]byte("newer"), b.far("GET", "key", nil))
}
