package integration

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/encrypt"
	"github.com/minio/minio-go/v7/pkg/tags"

	apiclient "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/miniotest"
)

// replicateRig is a cluster with the remote "second".
type replicateRig struct {
	*importRig
	there *minio.Client
}

func (r replicateRig) bind(bucket string, create ...string) {
	r.t.Helper()
	importOK(r.t, r.there.MakeBucket(r.t.Context(), bucket, minio.MakeBucketOptions{}))
	r.ais(append([]string{"bucket", "create", bucket}, create...)...)
	r.ais("bucket", "props", bucket, "replicate=second/"+bucket)
}

func (r replicateRig) put(bucket, body string, keys ...string) {
	r.t.Helper()
	for _, key := range keys {
		importPut(r.t, r.local, bucket, key, body, minio.PutObjectOptions{})
	}
}

// flush runs a job, which must fail with an error that contains failure, or complete if that is empty.
func (r replicateRig) flush(failure string, args ...string) {
	r.t.Helper()
	var x apiclient.Xaction
	importOK(r.t, json.Unmarshal([]byte(r.ais(append([]string{"start", "replicate", "--json"}, args...)...)), &x))
	r.finish(x.ID, failure)
}

func (r replicateRig) await(bucket, what string, ok func(apiclient.ReplicationStatus) bool) (s apiclient.ReplicationStatus) {
	r.t.Helper()
	c, err := apiclient.New(apiclient.Options{Endpoint: r.asked.url(), AccessKey: rootKey, Secret: rootSecret, Region: region})
	importOK(r.t, err)
	defer c.Close()
	eventually(r.t, hangMax, "the replication "+what, func() error {
		got, err := c.Replication(r.t.Context(), bucket)
		if s = *got; err == nil && !ok(s) {
			err = fmt.Errorf("%+v", s)
		}
		return err
	})
	return s
}

func (r replicateRig) awaitSynced(bucket string) apiclient.ReplicationStatus {
	r.t.Helper()
	return r.await(bucket, "catches up", func(s apiclient.ReplicationStatus) bool { return s.State == "synced" && s.LagSeconds == 0 })
}

func (r replicateRig) awaitIncomplete(bucket string) apiclient.ReplicationStatus {
	r.t.Helper()
	return r.await(bucket, "does what it can", func(s apiclient.ReplicationStatus) bool { return s.State == "incomplete" })
}

// replicateContents describes the current objects of a bucket, except for the keys in skip.
func replicateContents(t testing.TB, c *minio.Client, bucket string, skip ...string) (lines []string) {
	t.Helper()
	for o := range c.ListObjectsIter(t.Context(), bucket, minio.ListObjectsOptions{Recursive: true}) {
		if importOK(t, o.Err); slices.Contains(skip, o.Key) {
			continue
		}
		body, info, header, err := minio.Core{Client: c}.GetObject(t.Context(), bucket, o.Key, minio.GetObjectOptions{})
		importOK(t, err)
		sum := sha256.New()
		_, err = io.Copy(sum, body)
		importOK(t, err)
		importOK(t, body.Close())
		delete(info.UserMetadata, "Ais-Replica")
		line := fmt.Sprintf("%q %d bytes %.8x %v encrypted=%t", o.Key, o.Size, sum.Sum(nil), info.UserMetadata, header.Get("X-Amz-Server-Side-Encryption") != "")
		for _, name := range []string{"Content-Type", "Content-Encoding", "Cache-Control", "Content-Disposition", "Content-Language"} {
			line += "|" + header.Get(name)
		}
		if info.UserTagCount > 0 {
			tags, err := c.GetObjectTagging(t.Context(), bucket, o.Key, minio.GetObjectTaggingOptions{})
			importOK(t, err)
			line += fmt.Sprint(" ", tags.ToMap())
		}
		lines = append(lines, line)
	}
	slices.Sort(lines)
	return lines
}

func (r replicateRig) wantCopy(bucket string, want []string, skip ...string) {
	r.t.Helper()
	if got := replicateContents(r.t, r.there, bucket, skip...); !slices.Equal(got, want) || len(want) == 0 {
		r.t.Fatalf("the copy of %s has\n%s\nwant\n%s", bucket, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func (r replicateRig) wantEqual(bucket string, skip ...string) {
	r.t.Helper()
	r.wantCopy(bucket, replicateContents(r.t, r.local, bucket, skip...), skip...)
}

func replicateKeys(prefix string, count int) (keys []string) {
	for i := range count {
		keys = append(keys, fmt.Sprint(prefix, i))
	}
	return keys
}

func replicateUploads(r *http.Request) bool {
	return r.Method == http.MethodPut && !r.URL.Query().Has("tagging")
}

// minioReplica replicates from two targets to a real MinIO. The commands go through a node that stores no objects.
type minioReplica struct {
	replicateRig
	server *miniotest.Server
	proxy  *importProxy
}

func TestReplicateToMinIO(t *testing.T) {
	t.Parallel()
	server := miniotest.Start(t)
	f := startFleet(t, 2)
	m := minioReplica{replicateRig{newImportRig(t, f, f.add("--roles", "proxy")), server.Client}, server, startImportProxy(t, server)}
	f.awaitVoters(hangMax, m.asked, 3)
	f.set(map[string]string{"cluster.lease": testLease, "jobs.tasks": "4"})
	m.addRemote("second", m.proxy.url, server.AccessKey, server.SecretKey)
	f.run(t, "contents", m.contents)
	f.run(t, "a faulty destination", m.faults)
	f.run(t, "hidden and lost copies", m.unlisted)
	f.run(t, "kills", m.kills)
	f.run(t, "data loss", m.loss)
}

func (m minioReplica) contents(t *testing.T) {
	const bucket = "photos"
	ctx := t.Context()
	put := func(key, body string, o minio.PutObjectOptions) string {
		return importPut(t, m.local, bucket, key, body, o)
	}
	customer, err := encrypt.NewSSEC(bytes.Repeat([]byte{7}, 32))
	importOK(t, err)
	named, err := encrypt.NewSSEKMS("payroll", nil)
	importOK(t, err)
	m.ais("bucket", "create", bucket)
	m.ais("bucket", "props", bucket, "versioning=enabled")
	m.put(bucket, "before", "a b/ü+&?%20", "deleted", "reverted")
	m.refuses("has no bucket", "bucket", "props", bucket, "replicate=second/"+bucket)
	m.server.Bucket(bucket, false)
	m.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	m.put(bucket, "", "empty")
	newer := put("reverted", "newer", minio.PutObjectOptions{})
	put("described", "not gzip", minio.PutObjectOptions{ContentType: "text/x-odd", ContentEncoding: "gzip", CacheControl: "no-cache",
		ContentDisposition: "inline", ContentLanguage: "de", UserMetadata: map[string]string{"Mtime": "12.5"}, UserTags: map[string]string{"k": "v w+"}})
	put("secret", "encrypted", minio.PutObjectOptions{ServerSideEncryption: encrypt.NewSSE()})
	put("named", "its ETag is no MD5", minio.PutObjectOptions{ServerSideEncryption: named})
	put("customer", "unreadable", minio.PutObjectOptions{ServerSideEncryption: customer})
	importPutParts(t, m.local, bucket, "parts", minio.PutObjectOptions{UserTags: map[string]string{"big": "yes"}}, 1, 2)
	importPutParts(t, m.local, bucket, "parts-sparse", minio.PutObjectOptions{}, 2, 7)
	importPutParts(t, m.local, bucket, "parts-secret", minio.PutObjectOptions{ServerSideEncryption: named}, 1, 2)
	if s := m.awaitIncomplete(bucket); len(s.Skipped) != 1 || !strings.Contains(m.ais("show", "replication", bucket), "SSE-C") {
		t.Errorf("got %+v, want the SSE-C object skipped", s)
	}
	m.wantEqual(bucket, "customer")
	here, err := m.local.StatObject(ctx, bucket, "parts", minio.StatObjectOptions{})
	importOK(t, err)
	if there, err := m.there.StatObject(ctx, bucket, "parts", minio.StatObjectOptions{}); err != nil || there.ETag != here.ETag {
		t.Errorf("the copy of a multipart object has the ETag %s, want %s: %v", there.ETag, here.ETag, err)
	}

	var uploads atomic.Int64
	m.proxy.inject(func(_ http.ResponseWriter, r *http.Request, _ http.Handler) bool {
		if replicateUploads(r) {
			uploads.Add(1)
		}
		return false
	})
	changed, err := tags.MapToObjectTags(map[string]string{"k": "changed", "more": ""})
	importOK(t, err)
	importOK(t, m.local.PutObjectTagging(ctx, bucket, "parts-secret", changed, minio.PutObjectTaggingOptions{}))
	importOK(t, m.local.RemoveObjectTagging(ctx, bucket, "parts", minio.RemoveObjectTaggingOptions{}))
	importOK(t, m.local.RemoveObject(ctx, bucket, "reverted", minio.RemoveObjectOptions{VersionID: newer}))
	m.ais("rm", bucket+"/deleted")
	m.ais("rm", bucket+"/customer")
	importOK(t, m.there.RemoveObject(ctx, bucket, "empty", minio.RemoveObjectOptions{}))
	m.flush("", bucket, "--resync")
	m.proxy.inject(nil)
	m.wantEqual(bucket)
	if s := m.awaitSynced(bucket); uploads.Load() != 2 || len(s.Skipped) > 0 {
		t.Errorf("got %d uploads and %+v, want those of reverted and empty, and nothing skipped", uploads.Load(), s)
	}

	// MinIO takes the first two for other keys, and rejects the rest.
	odd := []string{"/described", "dir__XLDIR__", "a//b", "../up", "a/ ../b", strings.Repeat("long", 100)}
	m.put(bucket, "", "dir/")
	m.put(bucket, "odd", odd...)
	m.flush("were not replicated", bucket)
	m.await(bucket, "reports the odd keys", func(s apiclient.ReplicationStatus) bool { return len(s.Failed) == len(odd) })
	m.wantEqual(bucket, odd...)
	for _, key := range odd {
		importOK(t, m.local.RemoveObject(ctx, bucket, key, minio.RemoveObjectOptions{}))
	}
	m.flush("", bucket, "--resync")
	m.wantEqual(bucket)

	m.ais("user", "create", "user", "--policy", "readwrite", "--access-key", "USERKEY", "--secret-key", "user-secret")
	user, err := apiclient.New(apiclient.Options{Endpoint: m.asked.url(), AccessKey: "USERKEY", Secret: "user-secret", Region: region})
	importOK(t, err)
	defer user.Close()
	_, err = user.CreateBucket(ctx, apiclient.BucketCreate{Name: "users"})
	importOK(t, err)
	if _, err := user.ChangeBucket(ctx, "users", apiclient.BucketChange{Replicate: new("second/other")}); err == nil || !strings.Contains(err.Error(), "only a root key") {
		t.Errorf("an owner sets a destination: got %v", err)
	}
	m.refuses("in use", "remote", "rm", "second")
	if err := m.local.RemoveBucketReplication(ctx, bucket); minio.ToErrorResponse(err).Code != "InvalidBucketState" {
		t.Errorf("DeleteBucketReplication: got %v", err)
	}

	want := replicateContents(t, m.local, bucket)
	m.ais("bucket", "rm", "--force", bucket)
	m.ais("bucket", "create", bucket)
	m.ais("bucket", "props", bucket, "replicate=second/"+bucket)
	m.flush("is empty", bucket, "--prune")
	m.wantCopy(bucket, want)
}

func (m minioReplica) faults(t *testing.T) {
	const bucket = "faulty"
	m.bind(bucket)
	m.put(bucket, "doomed", "bad-deleted")
	m.flush("", bucket)
	var requests atomic.Int64
	m.proxy.inject(func(w http.ResponseWriter, r *http.Request, _ http.Handler) bool {
		switch {
		case strings.Contains(r.URL.Path, "/bad"):
			return importRefuse(w, http.StatusForbidden, "AccessDenied")
		case strings.HasSuffix(r.URL.Path, "/damaged") && r.Method == http.MethodPut:
			r.Body = io.NopCloser(strings.NewReader("BODY"))
		case r.Method == http.MethodPut && requests.Add(1) <= 4:
			return importRefuse(w, http.StatusServiceUnavailable, "SlowDown")
		}
		return false
	})
	m.ais("rm", bucket+"/bad-deleted")
	bad := append(replicateKeys("bad", 50), "damaged", "bad-deleted") // more than the status can name
	m.put(bucket, "body", bad[:51]...)
	m.put(bucket, "body", replicateKeys("good", 10)...)
	m.flush("were not replicated", bucket)
	m.wantEqual(bucket, bad...)
	m.await(bucket, "reports the failures", func(s apiclient.ReplicationStatus) bool {
		return s.State == "failing" && len(s.Failed) == 40 && s.FailedMore && s.LagSeconds > 0 && s.LastError != ""
	})
	if _, err := m.there.StatObject(t.Context(), bucket, "damaged", minio.StatObjectOptions{}); err == nil {
		t.Error("damaged bytes were stored")
	}
	if metrics := m.asked.metrics(); !regexp.MustCompile(`ais_bucket_replication_lag_seconds\{bucket="faulty"\} [1-9]`).MatchString(metrics) {
		t.Error("the metrics have no lag")
	}
	m.proxy.inject(nil)
	m.awaitSynced(bucket)
	m.wantEqual(bucket)

	m.proxy.inject(func(w http.ResponseWriter, _ *http.Request, _ http.Handler) bool {
		return importRefuse(w, http.StatusForbidden, "InvalidAccessKeyId")
	})
	m.ais("rm", bucket+"/good0")
	m.flush("does not know the access key", bucket)
	m.proxy.inject(func(w http.ResponseWriter, r *http.Request, _ http.Handler) bool {
		if importLists(r) {
			_, _ = io.WriteString(w, "<ListBucketResult></ListBucketResult>") // the client may be gone
		}
		return importLists(r)
	})
	m.flush("", bucket, "--prune")
	m.wantEqual(bucket)
	m.proxy.inject(nil)
	for _, key := range []string{"a-stray", "c-stray", "z-stray"} { // on different pages
		importPut(t, m.there, bucket, key, "stray", minio.PutObjectOptions{})
	}
	m.flush("", bucket, "--prune")
	m.wantEqual(bucket)
}

func (m minioReplica) unlisted(t *testing.T) {
	const bucket = "reports"
	m.bind(bucket)
	m.put(bucket, "first", "early", "late/q1")
	m.flush("", bucket)
	m.put(bucket, "second", "early/q1", "late")
	m.flush("lists no key below", bucket)
	if s := m.awaitIncomplete(bucket); len(s.Skipped) != 2 {
		t.Errorf("got %+v, want early/q1 and late", s.Skipped)
	}
	m.ais("rm", bucket+"/early")
	m.ais("rm", bucket+"/late")
	m.flush("", bucket)
	for _, key := range []string{"early/q1", "late/q1"} {
		importOK(t, m.there.RemoveObject(t.Context(), bucket, key, minio.RemoveObjectOptions{}))
	}
	m.put(bucket, "third", "new")
	if s := m.awaitIncomplete(bucket); !strings.Contains(s.Skipped[0].Reason, "has lost its copy") {
		t.Errorf("got %+v after the destination was emptied", s.Skipped)
	}
	m.flush("", bucket)
	m.wantEqual(bucket)
}

func (m minioReplica) kills(t *testing.T) {
	const bucket = "killed"
	m.bind(bucket)
	m.put(bucket, "first", "deleted", "replaced")
	m.flush("", bucket)
	m.server.Kill()
	m.ais("rm", bucket+"/deleted")
	m.put(bucket, "second", append(replicateKeys("new", 20), "replaced")...)
	importPutParts(t, m.local, bucket, "parts", minio.PutObjectOptions{}, 1, 2)
	m.await(bucket, "reports the outage", func(s apiclient.ReplicationStatus) bool {
		return s.State == "failing" && s.Pending > 0 && s.LagSeconds > 0
	})

	var held atomic.Bool
	m.proxy.inject(func(_ http.ResponseWriter, r *http.Request, _ http.Handler) bool {
		if r.URL.Query().Get("partNumber") != "2" {
			return false
		}
		_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice that the client is gone
		held.Store(true)
		<-r.Context().Done()
		return true
	})
	m.server.Restart()
	m.await(bucket, "is in the middle of an upload", func(apiclient.ReplicationStatus) bool { return held.Load() })
	targets := m.others(m.asked)
	for _, n := range targets {
		n.kill()
	}
	m.proxy.inject(nil)
	m.begin(targets...)
	m.awaitSynced(bucket)
	m.wantEqual(bucket)
	for u := range m.there.ListIncompleteUploads(t.Context(), bucket, "parts", true) {
		t.Errorf("an upload is left: %+v", u)
	}
}

func (m minioReplica) loss(t *testing.T) {
	const bucket = "fragile"
	m.awaitSettled(hangMax)
	m.bind(bucket, "--policy", "copies=1")
	m.put(bucket, "only here", replicateKeys("key", 30)...)
	m.flush("", bucket)
	want := replicateContents(t, m.local, bucket)
	lost := m.others(m.asked)[1]
	id := m.id(lost)
	lost.kill()
	m.awaitState(hangMax, m.asked, id, "down")
	eventually(t, hangMax, "the node is forgotten", func() error {
		_, err := m.try("", "cluster", "forget", id, "--force")
		return err
	})
	m.await(bucket, "notices the loss", func(s apiclient.ReplicationStatus) bool { return s.DataLost && s.State == "incomplete" })
	left := replicateContents(t, m.local, bucket)
	if len(left) == len(want) {
		t.Fatal("no object was lost")
	}
	m.refuses("has lost data", "start", "replicate", bucket, "--prune")
	m.flush("may have others", bucket, "--resync")
	m.wantCopy(bucket, want)
	m.put(bucket, "later", "later")
	m.flush("may have others", bucket)
	m.ais("rm", bucket+"/later")
	m.flush("may have others", bucket)
	m.wantCopy(bucket, want)
}

func TestReplicateToAnotherCluster(t *testing.T) {
	t.Parallel()
	const bucket = "data"
	f, g := startFleet(t, 1), startFleet(t, 1)
	first, second := newImportRig(t, f, f.nodes[0]), newImportRig(t, g, g.nodes[0])
	r, back := replicateRig{first, second.local}, replicateRig{second, first.local}
	// Without s3:ReplicateObject, the key gets only the current objects there.
	second.ais("policy", "set", "copies", config(t, `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Resource":"*",
		"Action":["s3:List*","s3:Get*","s3:PutObject*","s3:DeleteObject*","s3:AbortMultipartUpload"]}]}`))
	second.ais("user", "create", "first", "--policy", "copies", "--access-key", "FIRSTKEY", "--secret-key", "first-secret")
	r.addRemote("second", second.asked.url(), "FIRSTKEY", "first-secret")
	r.bind(bucket)
	r.put(bucket, "first", "a//b", "/kept", "a/../kept", "deleted", "kept")
	importPut(t, r.local, bucket, "large", strings.Repeat("0123456789abcdef", 4<<20)+"!", minio.PutObjectOptions{DisableMultipart: true})
	newRaw(r.asked).must(t, call{method: "PUT", path: "/data/odd", body: []byte("x"), header: http.Header{"Expires": {"0"}, "X-Amz-Tagging": {"city=K%C3%B6ln"}}})
	r.flush("", bucket)
	r.wantEqual(bucket, "odd")
	if large, err := r.there.StatObject(t.Context(), bucket, "large", minio.StatObjectOptions{}); err != nil || !strings.HasSuffix(large.ETag, "-9") {
		t.Errorf("a large object has the ETag %s, want one of nine parts: %v", large.ETag, err)
	}
	raw := newRaw(second.asked)
	if raw.must(t, call{method: "HEAD", path: "/data/odd"}).header.Get("Expires") != "0" ||
		!strings.Contains(string(raw.must(t, call{method: "GET", path: "/data/odd", query: url.Values{"tagging": {""}}}).body), "Köln") {
		t.Error("an Expires that is no date, or a tag that is not ASCII, was not copied")
	}
	r.ais("rm", bucket+"/large")

	// The second site is down for longer than the feed's retention.
	r.flush("", bucket)
	r.ais("bucket", "create", "plain")
	r.ais("bucket", "props", "plain", "feed=true")
	f.set(map[string]string{"jobs.tasks": "0"})
	second.asked.kill()
	r.ais("rm", bucket+"/deleted")
	r.put(bucket, "second", "new")
	var before apiclient.ChangePage
	importOK(t, json.Unmarshal(newRaw(r.asked).must(t, call{method: "GET", path: "/v1/buckets/plain/changes"}).body, &before))
	f.set(map[string]string{"feed.retention": "1s"})
	eventually(t, hangMax, "the cursor of a bucket without replication expires", func() error {
		if _, err := r.try("", "changes", "plain", "--cursor", before.Cursor); err == nil || !strings.Contains(err.Error(), "expired") {
			return fmt.Errorf("got %v", err)
		}
		return nil
	})
	r.await(bucket, "lags without a job, and shows its backlog", func(s apiclient.ReplicationStatus) bool {
		return s.LagSeconds > 0 && s.PendingDeletions == 1 && strings.Contains(r.asked.metrics(), `ais_bucket_replication_pending_deletions{bucket="data"} 1`)
	})
	second.asked.start()
	f.set(map[string]string{"feed.retention": "168h", "jobs.tasks": "2"})
	if s := r.awaitSynced(bucket); s.PendingDeletions != 0 {
		t.Errorf("after the outage: got %+v", s)
	}
	r.wantEqual(bucket, "odd")

	// Fail over, and replicate back.
	r.ais("bucket", "props", bucket, "replicate=none")
	back.put(bucket, "third", "new")
	back.ais("rm", bucket+"/a//b")
	back.addRemote("first", first.asked.url(), rootKey, rootSecret)
	back.ais("bucket", "props", bucket, "replicate=first/"+bucket)
	back.flush("", bucket, "--prune")
	back.wantEqual(bucket, "odd")
	if kept, err := first.local.StatObject(t.Context(), bucket, "kept", minio.StatObjectOptions{}); err != nil || kept.UserMetadata["Ais-Replica"] != "" {
		t.Errorf("an unchanged original was overwritten: %v, %v", kept.UserMetadata, err)
	}
}
