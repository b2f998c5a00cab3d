package integration

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/encrypt"

	apiclient "github.com/ais/ais/api/client"
)

// pairedSite is a cluster whose remote "second" is another one, behind a link that a test can disturb.
type pairedSite struct {
	replicateRig
	link *importProxy
}

func newPairedSite(t *testing.T, from, to *importRig) pairedSite {
	s := pairedSite{replicateRig{from, to.local}, &importProxy{}}
	next := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: to.asked.address()})
	next.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if fault := s.link.fault.Load(); fault == nil || *fault == nil || !(*fault)(w, r, next) {
			next.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(func() { s.link.inject(nil); server.CloseClientConnections(); server.Close() })
	s.set(map[string]string{"jobs.tasks": "8"})
	s.addRemote("second", server.URL, rootKey, rootSecret)
	return s
}

// hold delays the requests that match until release is called. held counts them.
func (s pairedSite) hold(match func(*http.Request) bool) (held *atomic.Int64, release func()) {
	held, released, ended := new(atomic.Int64), make(chan struct{}), s.t.Context().Done()
	s.link.inject(func(_ http.ResponseWriter, r *http.Request, _ http.Handler) bool {
		if strings.HasPrefix(r.URL.Path, "/v1/replicas/") && match(r) {
			held.Add(1)
			select {
			case <-released:
			case <-ended:
			}
		}
		return false
	})
	return held, func() { close(released) }
}

func (s pairedSite) want(status int, bucket, request string, headers ...string) reply {
	s.t.Helper()
	return newRaw(s.asked).want(s.t, status, bucket, request, headers...)
}

func (s pairedSite) wantStatus(bucket, key, want string) {
	s.t.Helper()
	eventually(s.t, hangMax, key+" is "+want, func() error {
		if got := newRaw(s.asked).ask(s.t, bucket, "HEAD /@/"+key).header.Get("X-Amz-Replication-Status"); got != want {
			return fmt.Errorf("got %q", got)
		}
		return nil
	})
}

// wantSameVersions compares everything that clients see of both buckets, and returns the number of versions.
func (s pairedSite) wantSameVersions(bucket string, unread ...string) int {
	s.t.Helper()
	s.wantHistory(bucket, importHistory(s.t, s.there, bucket, unread...), unread...)
	var ids [2][]string
	for i, c := range []*minio.Client{s.local, s.there} {
		for o := range c.ListObjectsIter(s.t.Context(), bucket, minio.ListObjectsOptions{Recursive: true, WithVersions: true}) {
			ids[i] = append(ids[i], fmt.Sprint(o.Key, " ", o.VersionID, o.IsLatest, o.Err))
		}
	}
	if !slices.Equal(ids[0], ids[1]) {
		s.t.Fatalf("the versions are\n%q\nand\n%q", ids[0], ids[1])
	}
	return len(ids[0])
}

type pairedSites struct{ east, west pairedSite }

func TestPairedBuckets(t *testing.T) {
	t.Parallel()
	f, g := startFleet(t, 2), startFleet(t, 1)
	east, west := newImportRig(t, f, f.nodes[0]), newImportRig(t, g, g.add("--roles", "proxy"))
	p := pairedSites{newPairedSite(t, east, west), newPairedSite(t, west, east)}
	for _, part := range []struct {
		name string
		run  func(*testing.T)
	}{{"history", p.history}, {"unseen locks", p.unseenLocks}, {"an early deletion", p.earlyDeletion},
		{"both directions", p.bothDirections}, {"crossing expiry", p.crossingExpiry}, {"large objects", p.large}, {"an emptied destination", p.emptied}, {"loops", p.loops},
		{"imports", p.imports},
		{"a shared policy", p.sharedPolicy}, {"expiry after a reversal", p.reversedExpiry}, {"an upgrade", p.upgrade}, {"an unseen ring", p.unseenRing}} {
		f.run(t, part.name, func(inner *testing.T) {
			g.in(inner)
			defer g.in(t)
			part.run(inner)
		})
	}
}

func (p pairedSites) history(t *testing.T) {
	const bucket = "vault"
	e, ctx := p.east, t.Context()
	customer, err := encrypt.NewSSEC(bytes.Repeat([]byte{7}, 32))
	importOK(t, err)
	named, err := encrypt.NewSSEKMS("payroll", nil)
	importOK(t, err)
	importOK(t, e.local.MakeBucket(ctx, bucket, minio.MakeBucketOptions{ObjectLocking: true}))
	e.put(bucket, "before the pairing", "report", "report", "a/../b//c", "gone")
	e.want(204, bucket, "DELETE /@/gone")
	p.west.ais("bucket", "create", bucket)
	e.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	locked := importPut(t, e.local, bucket, "report", "locked", minio.PutObjectOptions{Mode: minio.Compliance, RetainUntilDate: time.Now().Add(24 * time.Hour)})
	held := importPut(t, e.local, bucket, "held", "held", minio.PutObjectOptions{LegalHold: minio.LegalHoldEnabled, UserTags: map[string]string{"k": "v"}})
	importPut(t, e.local, bucket, "secret", strings.Repeat("secret", 50_000), minio.PutObjectOptions{ServerSideEncryption: encrypt.NewSSE()})
	importPut(t, e.local, bucket, "customer", "only with the key", minio.PutObjectOptions{ServerSideEncryption: customer})
	importPutParts(t, e.local, bucket, "parts", minio.PutObjectOptions{ServerSideEncryption: named}, 2, 7)
	e.want(200, bucket, "PUT /@/summed 123456789", "X-Amz-Checksum-Crc32", "y/Q5Jg==")
	e.flush("", bucket)
	if got := e.wantSameVersions(bucket, "customer"); got != 11 {
		t.Errorf("got %d versions, want 11", got)
	}
	body, err := e.there.GetObject(ctx, bucket, "customer", minio.GetObjectOptions{ServerSideEncryption: customer})
	importOK(t, err)
	if got, err := io.ReadAll(body); string(got) != "only with the key" {
		t.Errorf("the copy of an SSE-C object: got %q, %v", got, err)
	}
	if got := p.west.want(200, bucket, "HEAD /@/summed", "X-Amz-Checksum-Mode", "ENABLED").header.Get("X-Amz-Checksum-Crc32"); got != "y/Q5Jg==" {
		t.Errorf("the copy has the checksum %q", got)
	}
	p.west.want(403, bucket, "DELETE /@/report?versionId="+locked)
	p.west.want(403, bucket, "DELETE /@/held?versionId="+held)
	e.wantStatus(bucket, "report", "COMPLETED")
	p.west.wantStatus(bucket, "report", "REPLICA")

	// A deletion passes a hold that its site has lifted, but not one that the other has placed.
	hold := func(c *minio.Client, key string, status minio.LegalHoldStatus) {
		importOK(t, c.PutObjectLegalHold(ctx, bucket, key, minio.PutObjectLegalHoldOptions{Status: &status}))
	}
	hold(e.local, "held", minio.LegalHoldDisabled)
	e.want(204, bucket, "DELETE /@/held?versionId="+held)
	hold(e.local, "parts", minio.LegalHoldEnabled)
	hold(e.there, "summed", minio.LegalHoldEnabled)
	e.want(204, bucket, "DELETE /@/summed?versionId="+e.want(200, bucket, "HEAD /@/summed").header.Get("X-Amz-Version-Id"))
	e.flush("is locked at the destination", bucket)
	hold(e.there, "summed", minio.LegalHoldDisabled)
	e.flush("", bucket)
	e.wantSameVersions(bucket, "customer")
}

// unseenLocks has a root key, which may bypass locks, meet some that its site has never lifted.
func (p pairedSites) unseenLocks(t *testing.T) {
	const bucket = "backup"
	e, w := p.east, p.west
	w.ais("bucket", "create", bucket)
	w.put(bucket, "west", "held")
	w.ais("bucket", "props", bucket, "versioning=enabled")
	importOK(t, w.local.SetObjectLockConfig(t.Context(), bucket, new(minio.Governance), new(uint(1)), new(minio.Days)))
	w.want(200, bucket, "PUT /@/held?legal-hold <LegalHold><Status>ON</Status></LegalHold>")
	e.ais("bucket", "create", bucket)
	e.ais("bucket", "props", bucket, "versioning=suspended", "replicate=second/"+bucket)
	e.put(bucket, "east", "retained")
	e.flush("", bucket)
	e.put(bucket, "east", "held")
	e.want(204, bucket, "DELETE /@/retained?versionId=null")
	e.flush("is locked at the destination", bucket)
	w.want(200, bucket, "HEAD /@/retained")
	if got := string(w.want(200, bucket, "GET /@/held").body); got != "west" {
		t.Errorf("the version under a legal hold has become %q", got)
	}
}

// earlyDeletion deletes a held version at the site that has not received it yet.
func (p pairedSites) earlyDeletion(t *testing.T) {
	const bucket = "early"
	e, w := p.east, p.west
	e.bind(bucket)
	w.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	w.flush("", bucket)
	e.flush("", bucket)
	e.ais("bucket", "props", bucket, "versioning=enabled")
	importOK(t, e.local.SetObjectLockConfig(t.Context(), bucket, nil, nil, nil))
	eventually(t, hangMax, "the settings arrive without a write", func() error {
		_, _, _, _, err := w.local.GetObjectLockConfig(t.Context(), bucket)
		return err
	})
	// With notification rules, a deletion is recorded even if it finds nothing.
	hook := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer hook.Close()
	w.set(map[string]string{"notify.webhooks": "hook=" + hook.URL})
	eventually(t, hangMax, "the webhook is known", func() error {
		if got := newRaw(w.asked).ask(t, bucket, "PUT /@?notification <NotificationConfiguration><QueueConfiguration><Queue>arn:ais:sqs::hook:webhook</Queue>"+
			"<Event>s3:ObjectCreated:Copy</Event></QueueConfiguration></NotificationConfiguration>"); got.status != 200 {
			return fmt.Errorf("got %v", got)
		}
		return nil
	})
	_, release := e.hold(func(*http.Request) bool { return true })
	held := importPut(t, e.local, bucket, "held", "held", minio.PutObjectOptions{LegalHold: minio.LegalHoldEnabled})
	w.want(204, bucket, "DELETE /@/held?versionId="+held)
	w.flush("", bucket)
	release()
	if e.flush("", bucket); e.wantSameVersions(bucket) != 1 {
		t.Error("the version under a legal hold is gone")
	}
}

func (p pairedSites) bothDirections(t *testing.T) {
	e, w, buckets := p.east, p.west, []string{"plain", "versioned"}
	for _, bucket := range buckets {
		if e.bind(bucket); bucket == "versioned" {
			e.ais("bucket", "props", bucket, "versioning=enabled")
		}
		e.put(bucket, "first", "both", "deleted", "rewritten")
		e.flush("", bucket)
		w.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	}
	all := func(*http.Request) bool { return true }
	_, releaseEast := e.hold(all)
	_, releaseWest := w.hold(all)
	for _, bucket := range buckets {
		e.put(bucket, "east", "both", "rewritten")
		w.put(bucket, "west", "both")
		w.want(204, bucket, "DELETE /@/deleted")
		w.want(204, bucket, "DELETE /@/rewritten")
	}
	releaseEast()
	releaseWest()
	for i, bucket := range buckets {
		w.flush("", bucket)
		e.flush("", bucket)
		if got, want := e.wantSameVersions(bucket), []int{2, 8}[i]; got != want {
			t.Errorf("%s has %d versions, want %d", bucket, got, want)
		}
		if got := string(e.want(200, bucket, "GET /@/both").body); got != "west" {
			t.Errorf("%s: the write of %q has won, want the later one", bucket, got)
		}
	}
	w.want(200, "plain", "HEAD /@/rewritten")
	e.refuses("has not sent yet", "start", "replicate", "plain", "--prune")

	returned, release := w.hold(func(r *http.Request) bool { return strings.HasSuffix(r.URL.Path, "/once") })
	release()
	e.put("plain", "east", "once")
	w.wantStatus("plain", "once", "REPLICA")
	if w.flush("", "plain"); returned.Load() > 0 {
		t.Error("a copy was sent back")
	}

	w.want(200, "plain", "PUT /@?lifecycle <LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>"+
		"<Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration></Rule></LifecycleConfiguration>")
	eventually(t, hangMax, "the rule is applied", func() error { // a job that the rule has started may be in the way
		_, err := w.try("", "start", "expire", "plain", "--progress")
		return err
	})
	w.flush("", "plain")
	e.want(404, "plain", "HEAD /@/both")
	e.want(200, "plain", "HEAD /@/once")
	w.want(204, "plain", "DELETE /@?lifecycle")
}

// East expires a version that west has overwritten meanwhile.
func (p pairedSites) crossingExpiry(t *testing.T) {
	const bucket = "expiring"
	e, w := p.east, p.west
	e.bind(bucket)
	e.ais("bucket", "props", bucket, "versioning=enabled")
	e.put(bucket, "old", "rewritten", "untouched")
	e.flush("", bucket)
	w.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	w.flush("", bucket)
	_, release := w.hold(func(*http.Request) bool { return true })
	w.put(bucket, "new", "rewritten")
	e.want(200, bucket, "PUT /@?lifecycle <LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>"+
		"<Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration></Rule></LifecycleConfiguration>")
	eventually(t, hangMax, "the rule is applied", func() error {
		_, err := e.try("", "start", "expire", bucket, "--progress")
		return err
	})
	e.want(404, bucket, "HEAD /@/rewritten")
	release()
	w.flush("", bucket)
	e.flush("", bucket)
	e.wantSameVersions(bucket)
	w.want(200, bucket, "HEAD /@/rewritten")
	w.want(404, bucket, "HEAD /@/untouched")
	e.want(204, bucket, "DELETE /@?lifecycle")
}

// West becomes the only sender, so no expiry of east would reach it.
func (p pairedSites) reversedExpiry(t *testing.T) {
	const bucket = "reversed"
	e, w := p.east, p.west
	e.bind(bucket)
	e.put(bucket, "old", "key")
	e.flush("", bucket)
	e.ais("bucket", "props", bucket, "replicate=none")
	w.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	w.flush("", bucket)
	w.want(200, bucket, "PUT /@?lifecycle <LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>"+
		"<Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration></Rule></LifecycleConfiguration>")
	eventually(t, hangMax, "the rule is applied", func() error {
		_, err := w.try("", "start", "expire", bucket, "--progress")
		return err
	})
	w.want(404, bucket, "HEAD /@/key")
	w.flush("", bucket)
	e.want(404, bucket, "HEAD /@/key")
	w.want(204, bucket, "DELETE /@?lifecycle")
}

// A policy that both sites have judges neither the copies of the mode current, nor pruning.
func (p pairedSites) sharedPolicy(*testing.T) {
	const (
		bucket = "guarded"
		policy = `PUT /@?policy {"Statement":{"Effect":"Deny","Principal":"*","Action":["s3:PutObject","s3:DeleteObject"],"Resource":"arn:aws:s3:::guarded/*"}}`
	)
	e, w := p.east, p.west
	e.ais("bucket", "create", bucket)
	w.ais("bucket", "create", bucket)
	w.ais("bucket", "props", bucket, "versioning=enabled")
	e.put(bucket, "body", "key")
	w.put(bucket, "body", "stray")
	e.want(204, bucket, policy)
	w.want(204, bucket, policy)
	e.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	e.flush("", bucket, "--prune")
	w.want(200, bucket, "HEAD /@/key")
	w.want(404, bucket, "HEAD /@/stray")
	w.want(403, bucket, "DELETE /@/key")
	w.want(403, bucket, "DELETE /@/key?x-ais-policy=another")
}

func (p pairedSites) large(t *testing.T) {
	const bucket = "mixed"
	e := p.east
	e.bind(bucket)
	held, release := e.hold(func(r *http.Request) bool { return r.ContentLength > 1<<20 })
	importPutParts(t, e.local, bucket, "large", minio.PutObjectOptions{}, 1, 2)
	importPutParts(t, e.local, bucket, "replaced", minio.PutObjectOptions{}, 1, 2)
	e.await(bucket, "sends the large objects", func(apiclient.ReplicationStatus) bool { return held.Load() >= 2 })
	e.put(bucket, "small", "replaced", "small")
	p.west.wantStatus(bucket, "small", "REPLICA")
	e.wantStatus(bucket, "large", "PENDING")

	// Once the cursor has passed the large objects, only the backlog leads the next run to them.
	e.await(bucket, "commits its cursor", func(s apiclient.ReplicationStatus) bool { return s.Pending == 0 && s.State == "syncing" })
	e.ais("stop", "replicate")
	var damaged atomic.Bool
	e.link.inject(func(_ http.ResponseWriter, r *http.Request, _ http.Handler) bool {
		if r.ContentLength > 1<<20 && !damaged.Swap(true) {
			body, _ := io.ReadAll(r.Body)
			r.Body = io.NopCloser(bytes.NewReader(bytes.Replace(body, []byte("aaaaaaaa"), []byte("aaaabaaa"), 1)))
		}
		return false
	})
	e.flush("", bucket)
	release()
	if e.wantSameVersions(bucket); !damaged.Load() {
		t.Error("no part was sent again")
	}
	for u := range e.there.ListIncompleteUploads(t.Context(), bucket, "", true) {
		t.Errorf("an upload is left: %+v", u)
	}
}

func (p pairedSites) emptied(*testing.T) {
	e := p.east
	for _, bucket := range []string{"emptied", "marked"} {
		if e.bind(bucket); bucket == "marked" {
			e.ais("bucket", "props", bucket, "versioning=enabled")
		}
		e.put(bucket, "kept", "a", "b")
		e.flush("", bucket)
		p.west.want(204, bucket, "DELETE /@/a")
		p.west.want(204, bucket, "DELETE /@/b")
		e.flush("has a later change", bucket)
		e.await(bucket, "names both keys", func(s apiclient.ReplicationStatus) bool { return s.State == "incomplete" && len(s.Skipped) == 2 })
		e.wantStatus(bucket, "a", "FAILED")
		e.flush("", bucket, "--resync")
		e.wantSameVersions(bucket)
	}
	p.west.ais("bucket", "rm", "--force", "marked")
	p.west.ais("bucket", "create", "marked")
	e.flush("", "marked")
	e.wantSameVersions("marked")

	// A deletion from while the replication was off needs the operator's word.
	e.ais("bucket", "props", "emptied", "replicate=none")
	e.want(204, "emptied", "DELETE /@/a")
	e.ais("bucket", "props", "emptied", "replicate=second/emptied")
	e.flush("--prune deletes that", "emptied")
	p.west.want(200, "emptied", "HEAD /@/a")
	e.flush("", "emptied", "--prune")
	e.wantSameVersions("emptied")
}

func (p pairedSites) loops(t *testing.T) {
	const bucket = "undo"
	p.east.ais("bucket", "create", bucket)
	p.west.ais("bucket", "create", bucket)
	p.west.ais("bucket", "props", bucket, "versioning=enabled")
	p.east.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	p.east.put(bucket, "body", "key")
	p.east.flush("", bucket)
	if s := p.east.awaitSynced(bucket); s.Mode != "current" || !strings.Contains(s.ModeReason, "only the destination has versioning") {
		t.Errorf("got %+v", s)
	}
	p.west.wantStatus(bucket, "key", "REPLICA")
	p.west.refuses("would undo writes", "bucket", "props", bucket, "replicate=second/"+bucket)
	p.west.ais("bucket", "props", bucket, "replicate=second/"+bucket, "--force")
	p.west.flush("would undo writes", bucket)
}

// imports tries to refill east with an import, before and after it replicates, and then takes the way back.
func (p pairedSites) imports(t *testing.T) {
	const bucket, there = "refilled", "second/refilled"
	e, w := p.east, p.west
	recreate := func() {
		e.ais("bucket", "rm", "--force", bucket)
		e.ais("bucket", "create", bucket)
	}
	e.bind(bucket)
	e.ais("bucket", "props", bucket, "versioning=enabled")
	e.put(bucket, "body", "a", "a", "b")
	e.flush("", bucket)
	e.refuses("set up the way back", "start", "import", there, bucket, "--final")
	e.refuses("set up the way back", "start", "import", there+"/a", bucket, "--force")

	recreate()
	e.finish(e.start(there, bucket, "--final"), "")
	e.refuses("set up the way back", "bucket", "props", bucket, "replicate="+there)

	recreate()
	w.ais("bucket", "props", bucket, "replicate="+there)
	w.flush("", bucket)
	e.ais("bucket", "props", bucket, "replicate="+there)
	e.flush("", bucket)
	if got := e.wantSameVersions(bucket); got != 3 {
		t.Errorf("got %d versions, want 3", got)
	}

	// The mode current sends no versions, so its destination may be imported.
	const current = "refilled-current"
	e.ais("bucket", "create", current)
	w.ais("bucket", "create", current, "--undo", "1d")
	e.ais("bucket", "props", current, "replicate=second/"+current)
	e.flush("", current)
	w.put(current, "body", "a")
	e.finish(e.start("second/"+current, current, "--final"), "")
	e.want(200, current, "HEAD /@/a")
}

// upgrade begins with a loop between sites that cannot pair, and ends with paired buckets.
func (p pairedSites) upgrade(*testing.T) {
	const bucket = "upgraded"
	e, w := p.east, p.west
	older := func(out http.ResponseWriter, r *http.Request, _ http.Handler) bool {
		unknown := strings.HasSuffix(r.URL.Path, bucket+"/pairing")
		if unknown {
			http.NotFound(out, r)
		}
		return unknown
	}
	e.link.inject(older)
	w.link.inject(older)
	e.bind(bucket)
	e.put(bucket, "body", "kept", "deleted")
	e.flush("", bucket)
	w.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	w.flush("", bucket)
	w.link.inject(nil)
	w.flush("", bucket)
	e.link.inject(nil)
	e.flush("would undo writes", bucket)
	w.flush("would undo writes", bucket)

	for _, s := range []pairedSite{e, w} {
		s.ais("bucket", "props", bucket, "replicate=none")
	}
	e.put(bucket, "new", "kept")
	e.want(204, bucket, "DELETE /@/deleted")
	e.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	e.flush("--prune deletes that", bucket)
	e.flush("", bucket, "--prune")
	e.wantSameVersions(bucket)
}

// unseenRing has two buckets replicate to each other through gateways that serve only S3. West's copy comes back late.
func (p pairedSites) unseenRing(t *testing.T) {
	const bucket = "unseen"
	e, w := p.east, p.west
	gateway := func(out http.ResponseWriter, r *http.Request, _ http.Handler) bool {
		hidden := strings.HasSuffix(r.URL.Path, bucket+"/pairing")
		if hidden {
			http.NotFound(out, r)
		}
		return hidden
	}
	e.link.inject(gateway)
	w.link.inject(gateway)
	defer e.link.inject(nil)
	defer w.link.inject(nil)
	e.bind(bucket)
	e.put(bucket, "old", "changed", "deleted")
	e.flush("", bucket)
	e.link.inject(func(out http.ResponseWriter, r *http.Request, next http.Handler) bool {
		if strings.Contains(r.URL.Path, bucket) {
			return importRefuse(out, http.StatusForbidden, "InvalidAccessKeyId")
		}
		return gateway(out, r, next)
	})
	e.put(bucket, "new", "changed")
	e.want(204, bucket, "DELETE /@/deleted")
	w.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	w.flush("were not replicated", bucket)
	e.want(404, bucket, "HEAD /@/deleted")
	want := replicateContents(t, e.local, bucket)
	if len(want) != 1 || !strings.Contains(want[0], fmt.Sprintf("%.8x", sha256.Sum256([]byte("new")))) {
		t.Errorf("east has %q, want its last write", want)
	}
	e.link.inject(gateway)
	e.flush("", bucket)
	w.flush("", bucket)
	e.wantCopy(bucket, want)
	w.wantCopy(bucket, want)
	for _, s := range []pairedSite{e, w} {
		s.ais("bucket", "props", bucket, "replicate=none")
	}
}
