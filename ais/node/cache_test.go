package node

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func TestCachedBuckets(t *testing.T) {
	t.Parallel()
	rig := startCacheRig(t)
	trusting := api.BucketChange{BackendMaxAge: new("none")}
	t.Run("moves", func(t *testing.T) { cacheHomeMoves(rig.newBucket(t, "moves", trusting)) })           // alone: it changes the map
	t.Run("cutoffs", func(t *testing.T) { jobsSpareLaterWrites(rig.newBucket(t, "cutoffs", trusting)) }) // alone: it stops the jobs
	for name, run := range map[string]func(*cachedBucket){
		"reads": cacheReads, "shared-fill": cacheSharesAFill, "ranges": cacheRanges, "damage": cacheDamage, "outage": cacheOutage,
		"writes": cacheWrites, "write-during-fill": cacheWriteDuringFill, "uploads": cacheUploads, "encrypted": cacheEncrypted,
		"freshness": cacheFreshness, "listings": cacheListings, "jobs": cacheJobs, "limit": cacheLimit, "quota": cacheQuota,
		"settings": cacheSettings, "removal": cacheRemoval, "events": cacheEvents, "members": cacheMembers,
		"copying": cacheCopiesTheLatest, "changing": cacheChangesOutdatedObjects, "moving": cacheShowsTheLatest,
		"moving-fill": cacheEndsAnOutdatedFill, "looking": cacheLooksCheaply, "updating": cacheUpdatesAnOutdatedObject,
		"deleted": cacheDropsDeletedObjects, "if-match": cacheSendsADeletesCondition, "tags": cacheChecksTagsUnderTheLock,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(rig.newBucket(t, name, trusting))
		})
	}
	t.Run("coded", func(t *testing.T) {
		t.Parallel()
		cacheCoded(rig.newBucket(t, "coded", api.BucketChange{Policy: new("ec=2+1"), BackendMaxAge: new("1ms")}))
	})
	t.Run("default", func(t *testing.T) {
		t.Parallel()
		cacheChecksByDefault(rig.newBucket(t, "default", api.BucketChange{}))
	})
}

// cacheHomeMoves has new homes fill the old objects while the old home still sends new ones.
func cacheHomeMoves(b *cachedBucket) {
	const keys = 24
	arrived, released := make(chan struct{}, 10*keys), make(chan struct{})
	release := sync.OnceFunc(func() { close(released) })
	b.set(func() { b.put = func() { arrived <- struct{}{}; <-released } })
	var writers sync.WaitGroup
	defer writers.Wait()
	defer release()
	var old [keys][]byte
	for i := range keys {
		old[i] = b.seed(fmt.Sprint(i), 100)
		writers.Go(func() { b.s3("PUT", fmt.Sprint(i), []byte("new")) })
		<-arrived
	}
	c, err := b.root.Cluster(b.t.Context())
	mustSucceed(b.t, err)
	leaving := c.Nodes[slices.IndexFunc(c.Nodes, func(n api.Node) bool { return n.ID != c.Primary && slices.Contains(n.Roles, "target") })].ID
	_, err = b.root.ForceMaintenance(b.t.Context(), leaving)
	mustSucceed(b.t, err)
	cacheEventually(b.t, "a new home has a copy", func() error {
		for i := range keys {
			b.wantBody(old[i], b.s3("GET", fmt.Sprint(i), nil))
		}
		if b.keys(api.ListQuery{Cached: true}) == "" {
			return errors.New("there is none")
		}
		return nil
	})
	release()
	writers.Wait()
	for i := range keys {
		b.wantBody([]byte("new"), b.s3("GET", fmt.Sprint(i), nil))
	}
	_, err = b.root.ChangeNode(b.t.Context(), leaving, "activate")
	mustSucceed(b.t, err)
	b.awaitSettled(b.t)
}

func cacheCoded(b *cachedBucket) {
	objects := map[string][]byte{"read": b.seed("read", 17<<20), "written": randomContent(17 << 20)}
	b.wantBody(objects["read"], b.s3("GET", "read", nil))
	b.want(200, b.s3("PUT", "written", objects["written"]))
	b.awaitCopies("read written")
	if x := b.job("ec"); x.State == "failed" {
		b.t.Fatal(x.Error)
	}
	for key, content := range objects {
		for _, n := range b.nodes[:3] {
			b.wantBody(content, b.send(n, "GET", "/coded/"+key, nil))
		}
	}
	b.wantRequests("GET read", 1)
	b.wantRequests("GET written", 0)
	b.completes(2, b.job("evict"))
}

func cacheReads(b *cachedBucket) {
	for key, size := range map[string]int{"empty": 0, "small": 1000, "large": 3<<20 + 1} {
		content := b.seed(key, size, "Content-Type", "text/x-test", "X-Amz-Meta-Color", "red")
		there := b.far("HEAD", key, nil).Header
		replies := []cacheReply{b.want(200, b.s3("HEAD", key, nil))}
		b.wantRequests("GET "+key, 0)
		for _, n := range b.nodes {
			replies = append(replies, b.wantBody(content, b.send(n, "GET", "/reads/"+key, nil)))
			b.wantBody(content, b.send(n, "GET", "/v1/objects/reads/"+key+"?redirect=false", nil))
		}
		b.wantRequests("GET "+key, 1)
		for _, r := range replies {
			for _, name := range []string{"Etag", "Last-Modified", "Content-Type", "Content-Length", "X-Amz-Meta-Color"} {
				if got := r.Header.Get(name); got != there.Get(name) {
					b.t.Errorf("%s %s: %s is %q, want %q", r.Request.Method, key, name, got, there.Get(name))
				}
			}
		}
	}
	b.want(404, b.s3("GET", "later", nil))
	b.wantBody(b.seed("later", 10), b.s3("GET", "later", nil))
	b.want(400, b.s3("GET", "a/../../outside", nil))
	got, err := b.root.Bucket(b.t.Context(), b.name)
	mustSucceed(b.t, err)
	const bytes = 1000 + 3<<20 + 1
	if c := got.Cache; c.Hits+c.Misses < 25 || c.Misses < 4 || c.Hits == 0 || c.FetchedBytes != bytes+10 || c.HitBytes+c.MissBytes < 8*bytes+10 { // a slow read is sent to two nodes
		b.t.Errorf("the figures are %+v", c)
	}
	var metrics string
	for _, n := range b.nodes {
		_, text := n.admin("/metrics")
		metrics += text
	}
	if !regexp.MustCompile(`ais_cache_misses_total\{bucket="reads"\} [1-9]`).MatchString(metrics) {
		b.t.Error("no node reports a miss")
	}
}

// pause holds all downloads once they have sent some bytes.
func (b *cachedBucket) pause(after int) (resume func()) {
	resumed := make(chan struct{})
	b.set(func() {
		b.body = func(sent int, _ []byte) {
			if sent >= after {
				<-resumed
			}
		}
	})
	resume = sync.OnceFunc(func() { close(resumed) })
	b.t.Cleanup(resume)
	return resume
}

func cacheSharesAFill(b *cachedBucket) {
	content, resume := b.seed("shard", 6<<20), b.pause(2<<20)
	etag := b.far("HEAD", "shard", nil).Header.Get("Etag")
	b.want(304, b.s3("GET", "shard", nil, "If-None-Match", etag)) // closes its reader unread, as a gateway may before it asks again
	var replies []*http.Response
	for i := range 8 {
		reply := b.open(b.nodes[i%4], "GET", "/shared-fill/shard", nil)
		_, err := io.CopyN(io.Discard, reply.Body, 1<<20) // before the download ends
		mustSucceed(b.t, err)
		replies = append(replies, reply)
	}
	mustSucceed(b.t, replies[0].Body.Close())
	resume()
	for _, reply := range replies[1:] {
		b.wantBody(content[1<<20:], finishReply(reply))
	}
	b.awaitCopies("shard")
	b.wantRequests("GET shard", 1)
	b.wantRequests("RANGE shard", 0)
}

func cacheRanges(b *cachedBucket) {
	content, resume := b.seed("shard", 8<<20), b.pause(1<<20)
	b.wantBody(content[len(content)-100:], b.s3("GET", "shard", nil, "Range", "bytes=-100"))
	b.wantBody(content[10:20], b.s3("GET", "shard", nil, "Range", "bytes=10-19"))
	b.want(416, b.s3("GET", "shard", nil, "Range", "bytes=99999999-"))
	resume()
	b.awaitCopies("shard")
	b.wantBody(content[7<<20:], b.s3("GET", "shard", nil, "Range", "bytes=7340032-"))
	b.wantRequests("GET shard", 1)
	b.wantRequests("RANGE shard", 1)
}

func cacheDamage(b *cachedBucket) {
	small, large := b.seed("small", 1000), b.seed("large", 2<<20)
	fails := func(key string, body func(int, []byte)) {
		b.t.Helper()
		b.set(func() { b.body = body })
		if r := b.s3("GET", key, nil); r.StatusCode != 503 && r.err == nil {
			b.t.Errorf("%s: got %d and %d bytes, want 503 or a broken connection", key, r.StatusCode, len(r.body))
		}
		b.set(func() { b.body, b.down = nil, false })
		b.awaitCopies("")
	}
	flip := func(sent int, p []byte) {
		if sent == 0 {
			p[0] ^= 1
		}
	}
	fails("small", flip)
	fails("large", flip)
	fails("large", func(sent int, _ []byte) {
		if sent >= 1<<20 {
			b.set(func() { b.down = true })
			panic(http.ErrAbortHandler)
		}
	})
	b.wantBody(small, b.s3("GET", "small", nil))
	b.set(func() { // a download that breaks is continued
		b.body = func(sent int, _ []byte) {
			if sent >= 1<<20 {
				panic(http.ErrAbortHandler)
			}
		}
	})
	b.wantBody(large, b.s3("GET", "large", nil))
	b.awaitCopies("large small")
}

func cacheOutage(b *cachedBucket) {
	content := b.seed("warm", 1000)
	b.seed("cold", 1000)
	b.wantBody(content, b.s3("GET", "warm", nil))
	b.awaitCopies("warm")
	b.set(func() { b.down = true })
	for _, call := range []string{"GET cold", "HEAD cold", "GET absent", "GET warm?latest=true", "PUT warm", "DELETE warm", "GET ?list-type=2", "POST new?uploads"} {
		method, key, _ := strings.Cut(call, " ")
		r := b.want(503, b.s3(method, key, nil))
		if text := string(r.body); method != "HEAD" && !strings.Contains(text, "the backend of bucket") || strings.Contains(text, b.link.URL) {
			b.t.Errorf("%s: got %s, want the backend named without its address", call, text)
		}
	}
	b.want(503, b.send(b.nodes[3], "GET", "/v1/objects/outage/cold?redirect=false", nil))
	b.want(503, b.s3("PUT", "copy", nil, "X-Amz-Copy-Source", "/outage/cold"))
	b.wantBody(content, b.s3("GET", "warm", nil))
	b.completes(1, b.job("evict"))
	b.set(func() { b.down = false })
	b.want(204, b.far("DELETE", "warm", nil))
	b.want(204, b.far("DELETE", "cold", nil))
	b.want(204, b.send(b.source, "DELETE", "/outage", nil))
	b.want(503, b.s3("GET", "cold", nil))
}

func cacheWrites(b *cachedBucket) {
	for _, size := range []int{0, 1000, 5 << 20} {
		content := randomContent(size)
		put := b.want(200, b.s3("PUT", "key", content, "X-Amz-Meta-Color", "red", "X-Amz-Tagging", "a=b%20c"))
		there := b.wantBody(content, b.far("GET", "key", nil)).Header
		for _, n := range b.nodes {
			h := b.wantBody(content, b.send(n, "GET", "/writes/key", nil)).Header
			if h.Get("Etag") != put.Header.Get("Etag") || h.Get("Last-Modified") != there.Get("Last-Modified") || there.Get("X-Amz-Meta-Color") != "red" ||
				there.Get("X-Amz-Tagging-Count") != "1" {
				b.t.Errorf("the copy has %v, the backend %v", h, there)
			}
		}
		b.want(400, b.s3("PUT", "key", randomContent(size+1), "Content-Md5", "AAAAAAAAAAAAAAAAAAAAAA=="))
		b.want(412, b.s3("PUT", "key", nil, "If-None-Match", "*"))
		b.wantBody(content, b.far("GET", "key", nil))
	}
	b.seed("cold", 10)
	b.want(412, b.s3("PUT", "cold", nil, "If-Match", `"00000000000000000000000000000000"`))
	b.want(200, b.s3("PUT", "cold", []byte("new"), "If-Match", b.far("HEAD", "cold", nil).Header.Get("Etag")))
	b.wantBody([]byte("new"), b.s3("GET", "cold", nil))
	b.wantRequests("GET cold", 0)
	for _, size := range []int{10, 17 << 20} { // without a length
		content := randomContent(size)
		b.want(200, finishReply(b.open(b.nodes[3], "PUT", "/v1/objects/writes/stream?redirect=false", io.MultiReader(bytes.NewReader(content)))))
		b.wantBody(content, b.far("GET", "stream", nil))
		b.wantBody(content, b.s3("GET", "stream", nil))
	}
	b.wantRequests("GET stream", 0)

	content := b.seed("from", 2<<20)
	b.want(200, b.s3("PUT", "to", nil, "X-Amz-Copy-Source", "/writes/from"))
	b.want(200, b.s3("PUT", "to", nil, "X-Amz-Copy-Source", "/writes/to", "X-Amz-Metadata-Directive", "REPLACE", "X-Amz-Meta-Color", "blue"))
	b.want(200, b.s3("PUT", "to?tagging", []byte(`<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>`)))
	for _, h := range []http.Header{b.wantBody(content, b.far("GET", "to", nil)).Header, b.wantBody(content, b.s3("GET", "to", nil)).Header} {
		if h.Get("X-Amz-Meta-Color") != "blue" || h.Get("X-Amz-Tagging-Count") != "1" {
			b.t.Errorf("the copied object has %v", h)
		}
	}
	b.want(204, b.s3("DELETE", "to", nil))
	b.seed("unread", 10)
	batch := []byte(`<Delete><Object><Key>from</Key></Object><Object><Key>unread</Key></Object></Delete>`)
	b.want(200, b.s3("POST", "?delete", batch, "Content-Md5", contentMD5(batch)))
	for _, key := range []string{"to", "from", "unread"} {
		b.want(404, b.far("GET", key, nil))
		b.want(404, b.s3("GET", key, nil))
	}
}

func cacheWriteDuringFill(b *cachedBucket) {
	old, resume := b.seed("key", 3<<20), b.pause(1<<20)
	reply := b.open(b.nodes[3], "GET", "/write-during-fill/key", nil)
	b.want(200, b.s3("PUT", "key", []byte("new")))
	b.wantBody([]byte("new"), b.s3("GET", "key", nil))
	resume()
	b.wantBody(old, finishReply(reply))
	for _, n := range b.nodes {
		b.wantBody([]byte("new"), b.send(n, "GET", "/write-during-fill/key", nil))
	}
}

// upload stores an object in the parts 2 and 7, and returns it with the request that completes it.
func (b *cachedBucket) upload(key string, headers ...string) (content []byte, path string, completion []byte) {
	id := regexp.MustCompile(`<UploadId>(\w+)<`).FindSubmatch(b.want(200, b.s3("POST", key+"?uploads", nil, headers...)).body)[1]
	content, path, completion = randomContent(5<<20+100), key+"?uploadId="+string(id), []byte("<CompleteMultipartUpload>")
	for i, part := range [][]byte{content[:5<<20], content[5<<20:]} {
		r := b.want(200, b.s3("PUT", fmt.Sprint(path, "&partNumber=", 2+5*i), part))
		completion = fmt.Appendf(completion, "<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>", 2+5*i, r.Header.Get("Etag"))
	}
	return content, path, append(completion, "</CompleteMultipartUpload>"...)
}

func cacheUploads(b *cachedBucket) {
	b.want(200, b.s3("PUT", "key", []byte("old")))
	content, path, completion := b.upload("key", "Content-Type", "text/x-test")
	if parts := string(b.want(200, b.s3("GET", path, nil)).body); !strings.Contains(parts, "<Size>5242880<") || !strings.Contains(parts, "<PartNumber>7<") {
		b.t.Errorf("the parts are %s", parts)
	}
	b.want(400, b.s3("POST", path, bytes.Replace(completion, []byte(">7<"), []byte(">8<"), 1)))
	b.want(412, b.s3("POST", path, completion, "If-None-Match", "*"))
	b.wantBody([]byte("old"), b.s3("GET", "key", nil))
	b.want(200, b.s3("POST", path, completion))
	b.want(200, b.s3("POST", path, completion)) // as after a lost answer
	there, here := b.wantBody(content, b.far("GET", "key", nil)).Header, b.wantBody(content, b.s3("GET", "key", nil)).Header
	if here.Get("Etag") != there.Get("Etag") || there.Get("Content-Type") != "text/x-test" {
		b.t.Errorf("the copy has %v, the backend %v", here, there)
	}
	_, path, completion = b.upload("aborted")
	b.want(204, b.s3("DELETE", path, nil))
	b.want(404, b.s3("POST", path, completion))
	for _, n := range []*running{b.source, b.nodes[3]} {
		if open := b.want(200, b.send(n, "GET", "/uploads?uploads", nil)).body; bytes.Contains(open, []byte("<Upload>")) {
			b.t.Errorf("uploads remain: %s", open)
		}
	}
}

func cacheEncrypted(b *cachedBucket) {
	const header = "X-Amz-Server-Side-Encryption"
	rule := []byte(`<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm>` +
		`</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>`)
	b.want(200, b.s3("PUT", "?encryption", rule))
	objects := map[string][]byte{"filled": b.seed("filled", 1<<20), "s3": randomContent(1 << 20), "rest": randomContent(1000), "asked": randomContent(1<<20 + 1)}
	b.want(200, b.s3("PUT", "s3", objects["s3"]))
	b.want(200, b.send(b.nodes[3], "PUT", "/v1/objects/encrypted/rest?redirect=false", objects["rest"]))
	b.want(200, b.s3("PUT", "asked", objects["asked"], header, "AES256"))
	content, path, completion := b.upload("parts", header, "AES256")
	b.want(200, b.s3("POST", path, completion))
	objects["parts"] = content

	plain := &cachedBucket{cacheRig: b.cacheRig, t: b.t, name: "encrypted-ordinary"}
	b.want(200, b.send(b.nodes[3], "PUT", "/"+plain.name, nil))
	objects["copied"], path, completion = plain.upload("copied", header, "AES256")
	b.want(200, plain.s3("POST", path, completion))
	b.completes(1, plain.job("copy-bucket", "to", b.name))

	for key, content := range objects {
		b.wantBody(content, b.s3("GET", key, nil))
		if got := b.wantBody(content, b.far("GET", key, nil)).Header.Get(header); (got != "") != (key == "asked" || key == "parts" || key == "copied") {
			b.t.Errorf("the backend has %s with the encryption %q", key, got)
		}
	}
	b.awaitCopies("asked copied filled parts rest s3")
	for key, content := range objects {
		if b.wantBody(content, b.s3("GET", key, nil)).Header.Get(header) != "AES256" {
			b.t.Errorf("the copy of %s is not encrypted", key)
		}
	}
	content = b.seed("slow", 24<<20) // its reader continues from the copy
	slow := b.open(b.nodes[3], "GET", "/encrypted/slow", nil)
	b.awaitCopies("asked copied filled parts rest s3 slow")
	b.wantBody(content, finishReply(slow))
	b.wantRequests("RANGE slow", 0)
	secret := bytes.Repeat([]byte{7}, 32)
	b.want(400, b.s3("PUT", "customer", []byte("x"), header+"-Customer-Algorithm", "AES256", header+"-Customer-Key", base64Of(secret),
		header+"-Customer-Key-Md5", contentMD5(secret)))
}

func cacheFreshness(b *cachedBucket) {
	first := b.seed("key", 100)
	b.wantBody(first, b.s3("GET", "key", nil))
	second := b.seed("key", 100)
	b.wantBody(first, b.s3("GET", "key", nil))
	for i, n := range b.nodes {
		b.wantBody(second, b.send(n, "GET", []string{"", "/v1/objects"}[i%2]+"/freshness/key?latest=true&redirect=false", nil))
	}
	b.wantRequests("GET key", 2)

	mustSucceed(b.t, b.change(api.BucketChange{BackendMaxAge: new("0s")}))
	for _, n := range b.nodes {
		content := b.seed("key", 100)
		b.wantBody(content, b.send(n, "GET", "/freshness/key", nil))
		b.wantBody(content, b.send(n, "GET", "/freshness/key", nil))
	}
	b.wantRequests("GET key", 6)
	b.set(func() { b.down = true })
	b.want(503, b.s3("GET", "key", nil))
	mustSucceed(b.t, b.change(api.BucketChange{BackendMaxAge: new("1h")}))
	b.want(200, b.s3("GET", "key", nil))
	b.set(func() { b.down = false })

	// A remote with a new address has to confirm each copy once.
	define := func(address string) {
		_, err := b.root.CreateRemote(b.t.Context(), api.RemoteCreate{Name: "moving", URL: address, AccessKey: testKey, SecretKey: testSecret, Force: true})
		mustSucceed(b.t, err)
		mustSucceed(b.t, b.change(api.BucketChange{Backend: new("moving/freshness/p")})) // and all nodes know the address
	}
	b.completes(1, b.job("evict", "forget", "true"))
	define("http://" + b.source.cfg.Listen)
	kept := b.seed("kept", 100)
	b.want(200, b.s3("GET", "key", nil))
	b.want(200, b.s3("GET", "kept", nil))
	b.awaitCopies("kept key")
	b.want(204, b.far("DELETE", "key", nil))
	define(b.link.URL)
	b.want(404, b.s3("GET", "key", nil))
	for _, n := range b.nodes {
		b.wantBody(kept, b.send(n, "GET", "/freshness/kept", nil))
	}
	b.wantRequests("HEAD kept", 1)
	b.wantRequests("GET kept", 0)
	wantRefusal(b.t, b.root.DeleteRemote(b.t.Context(), "moving"), "in use by bucket freshness")
}

// cacheCopiesTheLatest copies objects that have changed in the backend since they were cached.
func cacheCopiesTheLatest(b *cachedBucket) {
	b.seed("key", 100)
	b.want(200, b.s3("GET", "key", nil))
	for _, to := range []string{"key", "other"} {
		b.awaitCopies("key")
		latest := b.seed("key", 200)
		b.want(200, b.s3("PUT", to, nil, "X-Amz-Copy-Source", "/copying/key", "X-Amz-Metadata-Directive", "REPLACE"))
		b.wantBody(latest, b.far("GET", to, nil))
		b.wantBody(latest, b.s3("GET", "key", nil))
	}
	b.awaitCopies("key other")
	plain := &cachedBucket{cacheRig: b.cacheRig, t: b.t, name: "copying-ordinary"}
	b.want(200, b.send(b.nodes[3], "PUT", "/"+plain.name, nil))
	latest := b.seed("key", 200)
	b.want(200, plain.s3("PUT", "key", nil, "X-Amz-Copy-Source", "/copying/key"))
	b.wantBody(latest, plain.s3("GET", "key", nil))
	b.awaitCopies("key other")
	latest = b.seed("other", 200)
	b.completes(1, b.job("copy-bucket", "to", plain.name, "prefix", "other"))
	b.wantBody(latest, plain.s3("GET", "other", nil))
	for _, to := range []*cachedBucket{b, plain} {
		b.awaitCopies("key other")
		b.seed("key", 300)
		_, upload, _ := to.upload("parts")
		for _, status := range []int{412, 200} { // the first range may have been meant as the whole object
			b.want(status, to.s3("PUT", upload+"&partNumber=1", nil, "X-Amz-Copy-Source", "/copying/key", "X-Amz-Copy-Source-Range", "bytes=0-199"))
		}
	}
}

func cacheListings(b *cachedBucket) {
	for _, key := range []string{"", "a", "b/1", "b/2", "c d+é", "d/e/f"} {
		b.seed(key, len(key))
	}
	b.want(200, b.send(b.source, "PUT", "/listings/outside", nil))
	b.want(200, b.s3("GET", url.PathEscape("c d+é"), nil))
	b.awaitCopies("c d+é")
	for want, q := range map[string]api.ListQuery{
		"a b/1 b/2 c d+é d/e/f": {Limit: 2}, "a b/ c d+é d/": {Delimiter: "/", Limit: 1}, "a c d+é b/ d/": {Delimiter: "/"},
		"b/2": {Prefix: "b/", After: "b/1"}, "d/e/": {Prefix: "d/", Delimiter: "/", After: "a"}, "": {Prefix: "../"}, "b/1 b/2": {Prefix: "b", Versions: true},
	} {
		if got := b.keys(q); got != want {
			b.t.Errorf("%+v: got %q, want %q", q, got, want)
		}
	}
	for query, want := range map[string]int{"?list-type=2": 5, "?list-type=2&cached=true": 1} {
		if got := bytes.Count(b.want(200, b.s3("GET", query, nil)).body, []byte("<Key>")); got != want {
			b.t.Errorf("%s: got %d keys, want %d", query, got, want)
		}
	}
}

func cacheJobs(b *cachedBucket) {
	for _, key := range []string{"s-08.tar", "s-09.tar", "s-10.tar", "s-11.tar", "t/a", "t/b", "u"} {
		b.seed(key, 1000)
	}
	if x := b.job("prefetch", "template", "s-{07..10}.tar"); x.State != "failed" || x.Objects != 3 || !strings.Contains(x.Error, `"s-07.tar"`) {
		b.t.Errorf("a prefetch with a missing key is %s with %d objects: %s", x.State, x.Objects, x.Error)
	}
	b.completes(2, b.job("prefetch", "prefix", "t/"))
	b.awaitCopies("s-08.tar s-09.tar s-10.tar t/a t/b")
	changed := b.seed("t/a", 10)
	b.completes(2, b.job("prefetch", "names", "u\nt/a", "latest", "true"))
	b.wantBody(changed, b.s3("GET", "t/a", nil))
	b.completes(2, b.job("evict", "template", "s-{09..11}.tar"))
	b.completes(1, b.job("evict", "names", "t/b\nt/c"))
	b.awaitCopies("s-08.tar t/a u")
	b.wantRequests("GET s-08.tar", 1)
	for want, parameters := range map[string]map[string]string{"only one": {"prefix": "a", "names": "b"}, "not closed": {"template": "{1..2"}} {
		_, err := b.root.StartXaction(b.t.Context(), api.XactionStart{Kind: "evict", Bucket: b.name, Parameters: parameters})
		wantRefusal(b.t, err, want)
	}
	b.want(200, b.send(b.nodes[3], "PUT", "/jobs-ordinary", nil))
	_, err := b.root.StartXaction(b.t.Context(), api.XactionStart{Kind: "evict", Bucket: "jobs-ordinary"})
	wantRefusal(b.t, err, "has no backend")
	b.completes(7, b.job("copy-bucket", "to", "jobs-ordinary"))
	b.seed("s-08.tar", 20) // its copy is outdated
	b.completes(4, b.job("delete-prefix", "prefix", "s-"))
	if got := b.keys(api.ListQuery{}); got != "t/a t/b u" {
		b.t.Errorf("the backend has %q", got)
	}
}

func cacheLimit(b *cachedBucket) {
	for _, key := range []string{"f", "e", "d", "c", "b", "a", "x", "y", "z"} {
		b.wantBody(b.seed(key, 100_000), b.s3("GET", key, nil))
	}
	b.awaitCopies("a b c d e f x y z")
	for i := range 60 { // through all nodes, so that both replicas count
		b.want(200, b.send(b.nodes[i%4], "GET", "/limit/"+[]string{"e", "f"}[i/4%2], nil))
	}
	mustSucceed(b.t, b.change(api.BucketChange{BackendSize: new(int64(250_000))}))
	b.awaitCopies("e f")
	b.wantBody(b.seed("huge", 9<<20), b.s3("GET", "huge", nil))
	b.wantRequests("RANGE huge", 0)
	content := randomContent(1 << 20)
	b.want(200, b.s3("PUT", "e", content))
	b.wantBody(content, b.s3("GET", "e", nil))
	b.awaitCopies("f")
	if x := b.job("prefetch", "names", "huge"); x.State != "failed" || !strings.Contains(x.Error, "larger than the limit") {
		b.t.Errorf("the prefetch is %s: %s", x.State, x.Error)
	}
}

func cacheQuota(b *cachedBucket) {
	mustSucceed(b.t, b.change(api.BucketChange{QuotaObjects: new(int64(1))}))
	b.want(200, b.s3("PUT", "first", []byte("x")))
	b.wantBody(b.seed("read", 1<<20), b.s3("GET", "read", nil))
	b.want(200, b.s3("PUT", "written", []byte("y")))
	content, path, completion := b.upload("parts")
	b.want(200, b.s3("POST", path, completion))
	b.wantBody(content, b.s3("GET", "parts", nil))
	b.wantBody([]byte("y"), b.far("GET", "written", nil))
	b.awaitCopies("first")
}

func cacheSettings(b *cachedBucket) {
	ctx := b.t.Context()
	const rules = `<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>`
	b.want(400, b.s3("PUT", "?lifecycle", []byte(rules), "Content-Md5", contentMD5([]byte(rules))))
	b.want(400, b.s3("PUT", "?versioning", []byte(`<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>`)))
	_, err := b.root.StartXaction(ctx, api.XactionStart{Kind: "import", Bucket: b.name, Parameters: map[string]string{"remote": "far/settings"}})
	wantRefusal(b.t, err, "cannot have both")
	ordinary := func(name string) *cachedBucket {
		b.want(200, b.send(b.nodes[3], "PUT", "/settings-"+name, nil))
		return &cachedBucket{cacheRig: b.cacheRig, t: b.t, name: "settings-" + name}
	}
	bind := api.BucketChange{Backend: new("far/settings")}
	for name, c := range map[string]api.BucketChange{
		"versioning": {Versioning: new("enabled")}, "lock": {Versioning: new("enabled"), ObjectLock: new("enabled")}, "feed": {Feed: new(true)},
		"archive": {Archive: new("external")}, "replication": {Replicate: new("far/settings-elsewhere"), Force: true},
	} {
		wantRefusal(b.t, b.change(c), "cannot have both")
		other := ordinary(name)
		mustSucceed(b.t, other.change(c))
		wantRefusal(b.t, other.change(bind), "cannot have both")
		mustSucceed(b.t, b.root.DeleteBucket(ctx, other.name, false))
	}
	other := ordinary("other")
	for want, c := range map[string]api.BucketChange{
		"need a backend": {BackendSize: new(int64(1))}, "cannot list": {Backend: new("far/absent")}, "does not exist": {Backend: new("near/settings")},
		"segment": {Backend: new("far/settings/a/../b")}, "want a duration": {Backend: bind.Backend, BackendMaxAge: new("soon")},
	} {
		wantRefusal(b.t, other.change(c), want)
	}
	b.want(200, other.s3("PUT", "key", nil))
	wantRefusal(b.t, other.change(bind), "is not empty")

	b.want(200, b.s3("PUT", "key", nil))
	wantRefusal(b.t, b.change(bind), "holds copies")
	wantRefusal(b.t, b.change(api.BucketChange{Backend: new("")}), "holds copies")
	b.completes(1, b.job("evict"))
	mustSucceed(b.t, b.change(api.BucketChange{Backend: new("")}))
	b.want(404, b.s3("GET", "key", nil))

	user, err := b.root.CreateUser(ctx, api.UserCreate{Name: "tenant"})
	mustSucceed(b.t, err)
	_, err = b.root.CreateRemote(ctx, api.RemoteCreate{Name: "self", URL: "http://" + b.nodes[0].cfg.Listen, AccessKey: testKey, SecretKey: testSecret})
	mustSucceed(b.t, err)
	mustSucceed(b.t, b.change(api.BucketChange{Backend: new("self/settings")}))
	if r := b.s3("GET", "?list-type=2", nil); r.StatusCode != 400 || !bytes.Contains(r.body, []byte("cannot be the backend")) {
		b.t.Errorf("a bucket that caches itself: got %d %s", r.StatusCode, r.body)
	}
	tenant := b.clientOf(b.t, user.AccessKey, user.SecretKey)
	_, err = tenant.CreateBucket(ctx, api.BucketCreate{Name: "settings-own"})
	mustSucceed(b.t, err)
	_, err = tenant.ChangeBucket(ctx, "settings-own", bind)
	wantRefusal(b.t, err, "only a root key")
	_, err = b.root.ChangeBucket(ctx, "settings-own", bind)
	mustSucceed(b.t, err)
	_, err = tenant.ChangeBucket(ctx, "settings-own", api.BucketChange{BackendSize: new(int64(5))})
	wantRefusal(b.t, err, "only a root key")
	_, err = tenant.Stat(ctx, "settings-own", "p/key", "")
	mustSucceed(b.t, err)
	if _, err = tenant.Stat(ctx, b.name, "key", ""); !ais.IsKind(err, ais.Denied) {
		b.t.Errorf("another user's cached bucket: got %v, want Denied", err)
	}
}

func cacheRemoval(b *cachedBucket) {
	for i := range 6 {
		b.want(200, b.s3("PUT", fmt.Sprint(i), []byte("x")))
	}
	b.want(200, b.s3("POST", "open?uploads", nil))
	b.want(409, b.send(b.nodes[3], "DELETE", "/removal", nil))
	mustSucceed(b.t, b.root.DeleteBucket(b.t.Context(), b.name, true))
	for i := range 6 {
		b.want(200, b.far("HEAD", fmt.Sprint(i), nil))
	}
}

func cacheEvents(b *cachedBucket) {
	events := make(chan string, 100)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, q *http.Request) {
		body, _ := io.ReadAll(q.Body)
		for _, m := range regexp.MustCompile(`"eventName":"(?:s3:)?Object(\w+):.*?"key":"(\w+)"`).FindAllSubmatch(body, -1) {
			events <- string(m[1]) + " " + string(m[2])
		}
	}))
	defer hook.Close()
	_, err := b.root.ChangeConfig(b.t.Context(), api.SettingsChange{"notify.webhooks": new("hook=" + hook.URL)})
	mustSucceed(b.t, err)
	cacheEventually(b.t, "the rule", func() error {
		r := b.s3("PUT", "?notification", []byte(`<NotificationConfiguration><QueueConfiguration><Queue>arn:ais:sqs::hook:webhook</Queue>`+
			`<Event>s3:ObjectCreated:*</Event><Event>s3:ObjectRemoved:*</Event></QueueConfiguration></NotificationConfiguration>`))
		if r.StatusCode != 200 {
			return fmt.Errorf("%s", r.body)
		}
		return nil
	})
	b.wantBody(b.seed("filled", 10), b.s3("GET", "filled", nil))
	b.awaitCopies("filled")
	b.completes(1, b.job("evict"))
	mustSucceed(b.t, b.change(api.BucketChange{BackendSize: new(int64(100))}))
	b.want(200, b.s3("PUT", "stored", []byte("x")))
	b.want(200, b.s3("PUT", "unstored", randomContent(1000)))
	b.want(204, b.s3("DELETE", "filled", nil))
	want, seen := map[string]bool{"Created stored": true, "Created unstored": true, "Removed filled": true}, map[string]bool{}
	cacheEventually(b.t, "the events", func() error {
		for len(events) > 0 {
			event := <-events
			if seen[event] = true; !want[event] {
				b.t.Fatalf("got the event %q", event)
			}
		}
		if len(seen) < len(want) {
			return fmt.Errorf("got %v, want %v", seen, want)
		}
		return nil
	})
}

func cacheMembers(b *cachedBucket) {
	for _, size := range []int{1 << 20, 2000} { // the same name at another offset
		var shard bytes.Buffer
		w := tar.NewWriter(&shard)
		content := randomContent(size)
		for _, name := range []string{"a", "b"} {
			mustSucceed(b.t, w.WriteHeader(&tar.Header{Name: name, Size: int64(size)}))
			_, err := w.Write(content)
			mustSucceed(b.t, err)
		}
		mustSucceed(b.t, w.Close())
		b.want(200, b.far("PUT", "shard.tar", shard.Bytes()))
		b.wantBody(content, b.send(b.nodes[3], "GET", "/v1/objects/members/shard.tar?member=b&latest=true&redirect=false", nil))
	}
}
