package integration

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/encrypt"
	"github.com/minio/minio-go/v7/pkg/sse"
	"github.com/minio/minio-go/v7/pkg/tags"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/miniotest"
)

// minioImport imports from a real MinIO into two targets, through a node that stores no objects.
type minioImport struct {
	*importRig
	source *miniotest.Server
	proxy  *importProxy
}

func TestImportFromMinIO(t *testing.T) {
	t.Parallel()
	source := miniotest.Start(t)
	f := startFleet(t, 2)
	m := minioImport{newImportRig(t, f, f.add("--roles", "proxy")), source, startImportProxy(t, source)}
	f.awaitVoters(hangMax, m.asked, 3)
	f.set(map[string]string{"cluster.lease": testLease})
	m.addRemote("old", m.proxy.url, source.AccessKey, source.SecretKey)
	f.run(t, "history and cutover", m.history)
	f.run(t, "a faulty source", m.faults)
	f.run(t, "bit rot", m.bitRot)
	f.run(t, "other kinds of buckets", m.destinations)
	f.run(t, "kills", m.kills)
	f.run(t, "keys of the remote", m.remoteKeys)
}

func (m minioImport) history(t *testing.T) {
	const bucket = "photos"
	ctx, old := t.Context(), m.source.Client
	put := func(key, body string, o minio.PutObjectOptions) string {
		return importPut(t, old, bucket, key, body, o)
	}
	remove := func(key, version string) {
		importOK(t, old.RemoveObject(ctx, bucket, key, minio.RemoveObjectOptions{VersionID: version, GovernanceBypass: version != ""}))
	}
	none, until := minio.PutObjectOptions{}, time.Now().Add(48*time.Hour).Truncate(time.Second)
	importOK(t, old.MakeBucket(ctx, bucket, minio.MakeBucketOptions{ObjectLocking: true}))
	for _, key := range []string{"a b/ü+&?%20", "dir/", "dir/x", "dir-x", "dir.y/z", "dir0"} {
		put(key, strings.TrimPrefix(key, "dir/"), none)
	}
	first := put("edited", "one", none)
	put("edited", "one", none)
	remove("edited", "")
	remove("edited", "")
	put("edited", "two", none)
	put("deleted", "gone", none)
	remove("deleted", "")
	purged := put("purged", "soon gone", minio.PutObjectOptions{Mode: minio.Governance, RetainUntilDate: until})
	put("described", "not gzip", minio.PutObjectOptions{ContentType: "text/x-odd", ContentEncoding: "gzip", CacheControl: "no-cache", Expires: until,
		ContentDisposition: "inline", ContentLanguage: "de", UserMetadata: map[string]string{"Mtime": "12.5", "City": "Köln"}, UserTags: map[string]string{"k": "v w"}})
	put("locked", "kept", minio.PutObjectOptions{Mode: minio.Compliance, RetainUntilDate: until, LegalHold: minio.LegalHoldEnabled})
	put("secret", "encrypted", minio.PutObjectOptions{ServerSideEncryption: encrypt.NewSSE()})
	importPutParts(t, old, bucket, "parts", minio.PutObjectOptions{UserTags: map[string]string{"big": "yes"}}, 1, 2, 3)
	importPutParts(t, old, bucket, "parts-sparse", none, 2, 7)
	importPutParts(t, old, bucket, "parts-secret", minio.PutObjectOptions{ServerSideEncryption: encrypt.NewSSE()}, 1, 2)

	m.ais("bucket", "create", bucket)
	importPut(t, m.local, bucket, "own", "not from the source", none)
	m.finish(m.start("old/"+bucket, bucket), "")
	m.wantHistory(bucket, importHistory(t, old, bucket), "own")
	if part, err := m.local.StatObject(ctx, bucket, "parts", minio.StatObjectOptions{PartNumber: 2}); err != nil || part.Size != 5<<20+1 {
		t.Errorf("part 2: got %d bytes, %v", part.Size, err)
	}
	m.refuses("read-only", "rm", bucket+"/edited")
	m.refuses("read-only", "put", "-", bucket+"/new")
	m.refuses("in use", "remote", "rm", "old")
	m.refuses("is being imported from", "start", "import", "old/other", bucket)

	newTags, err := tags.MapToObjectTags(map[string]string{"k": "changed", "more": ""})
	importOK(t, err)
	importOK(t, old.PutObjectTagging(ctx, bucket, "described", newTags, minio.PutObjectTaggingOptions{}))
	importOK(t, old.RemoveObjectTagging(ctx, bucket, "parts", minio.RemoveObjectTaggingOptions{}))
	importOK(t, old.PutObjectLegalHold(ctx, bucket, "locked", minio.PutObjectLegalHoldOptions{Status: new(minio.LegalHoldDisabled)}))
	importOK(t, old.PutObjectRetention(ctx, bucket, "locked", minio.PutObjectRetentionOptions{Mode: new(minio.Compliance), RetainUntilDate: new(until.Add(time.Hour))}))
	put("edited", "three", none)
	want := importHistory(t, old, bucket)
	remove("edited", first)
	remove("purged", purged)
	for marker := range old.ListObjectsIter(ctx, bucket, minio.ListObjectsOptions{Prefix: "deleted", WithVersions: true}) {
		remove("deleted", marker.VersionID)
		break
	}
	var read sync.Map // by URL, because a step may be repeated
	m.proxy.inject(func(_ http.ResponseWriter, r *http.Request, _ http.Handler) bool {
		if r.Method == http.MethodHead || importDownloads(r) {
			read.Store(r.Method+" "+r.URL.String(), r.Method)
		}
		return false
	})
	m.finish(m.start("old/"+bucket, bucket), "")
	count := map[any]int{}
	for _, method := range read.Range {
		count[method]++
	}
	if count[http.MethodGet] != 1 || count[http.MethodHead] > 4 {
		t.Errorf("one new and three changed versions took %v", count)
	}
	m.wantHistory(bucket, want, "own") // only the final pass deletes

	m.finish(m.start("old/"+bucket, bucket, "--final"), "")
	m.wantHistory(bucket, importHistory(t, old, bucket), "own")
	m.ais("stat", bucket+"/own")
	m.ais("rm", bucket+"/edited")
	m.refuses("has ended", "start", "import", "old/"+bucket, bucket)
}

func (m minioImport) faults(t *testing.T) {
	const bucket = "faulty"
	old, none := m.source.Client, minio.PutObjectOptions{}
	m.source.Bucket(bucket, false)
	importPut(t, old, bucket, "early", "from before versioning", none)
	importOK(t, old.EnableVersioning(t.Context(), bucket))
	importPut(t, old, bucket, "damaged", "damaged in transit", none)
	importPut(t, old, bucket, "damaged", "newer", none)
	for i := range 6 {
		importPut(t, old, bucket, fmt.Sprint("key-", i), "content", none)
	}
	importPutParts(t, old, bucket, "parts", none, 1, 2)
	m.ais("bucket", "create", bucket)
	source := "old/" + bucket

	var seen sync.Map // requests by URL
	m.proxy.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) bool {
		count, _ := seen.LoadOrStore(r.URL.String(), new(atomic.Int64))
		switch n := count.(*atomic.Int64).Add(1); {
		case n == 1 && r.URL.RawQuery != "location=":
			return importRefuse(w, http.StatusServiceUnavailable, "SlowDown")
		case n == 2 && (importLists(r) || importDownloads(r)):
			return importAlter(w, r, next, func(b []byte) []byte { return b[:len(b)/2] })
		}
		return importDownloads(r) && importAlter(w, r, next, func(b []byte) []byte {
			return bytes.Replace(bytes.Replace(b, []byte("transit"), []byte("TRANSIT"), 1), []byte("bbbb"), []byte("BBBB"), 1)
		})
	})
	if x := m.finish(m.start(source, bucket, "--final"), "do not match its ETag"); !strings.Contains(x.Error, "skipped: 2;") {
		t.Errorf("got %q, want two damaged versions", x.Error)
	}
	if got := importHistory(t, m.local, bucket); len(got) != 8 {
		t.Fatalf("got %q, want the 8 intact versions", got)
	}
	m.refuses("read-only", "rm", bucket+"/early")
	m.proxy.inject(nil)
	m.finish(m.start(source, bucket), "") // puts the older version of "damaged" below the newer one
	want := importHistory(t, old, bucket)
	m.wantHistory(bucket, want)

	empty := func(w http.ResponseWriter) bool { _, _ = io.WriteString(w, "<ListVersionsResult/>"); return true }
	for failure, listing := range map[string]func(http.ResponseWriter, *http.Request) bool{
		"lists no objects": func(w http.ResponseWriter, _ *http.Request) bool { return empty(w) },
		"does not list it": func(w http.ResponseWriter, r *http.Request) bool {
			return (r.URL.Query().Has("key-marker") || r.URL.Query().Get("prefix") != "") && empty(w)
		},
		"s3:ListBucket": func(w http.ResponseWriter, r *http.Request) bool {
			return r.URL.Query().Has("key-marker") && importRefuse(w, http.StatusForbidden, "AccessDenied")
		},
	} {
		m.proxy.inject(func(w http.ResponseWriter, r *http.Request, _ http.Handler) bool {
			return importLists(r) && listing(w, r)
		})
		m.finish(m.start(source, bucket, "--final"), failure)
	}
	m.proxy.inject(nil)
	m.wantHistory(bucket, want)
	m.finish(m.start(source, bucket, "--release"), "")
	m.ais("rm", bucket+"/early")
}

// bitRot damages more objects than an import copies at once.
func (m minioImport) bitRot(t *testing.T) {
	const bucket = "rotten"
	m.source.Bucket(bucket, false)
	damaged := replicateKeys("bad", 65)
	for _, key := range append(damaged, "good") {
		importPut(t, m.source.Client, bucket, key, strings.Repeat("x", 140_000), minio.PutObjectOptions{})
	}
	files, err := filepath.Glob(filepath.Join(m.source.Drive(), bucket, "bad*", "*", "part.1"))
	importOK(t, err)
	for _, file := range files {
		importOK(t, os.WriteFile(file, make([]byte, 140_032), 0o600))
	}
	m.ais("bucket", "create", bucket)
	if x := m.finish(m.start("old/"+bucket, bucket, "--final"), `skipped: 65; the first is "bad0"`); !strings.Contains(x.Error, "unreadable") {
		t.Errorf("got %q, want MinIO's reason", x.Error)
	}
	m.ais("stat", bucket+"/good")
	for _, key := range damaged {
		importOK(t, m.source.Client.RemoveObject(t.Context(), bucket, key, minio.RemoveObjectOptions{}))
	}
	m.finish(m.start("old/"+bucket, bucket, "--final"), "")
}

// destinations imports into a bucket with a quota and default encryption, and into an erasure-coded one with a target away.
func (m minioImport) destinations(t *testing.T) {
	const bucket, keys = "mixed", 8
	old, root := m.source.Client, newRaw(m.asked)
	m.source.Bucket(bucket, false)
	for i := range keys {
		importPut(t, old, bucket, fmt.Sprint("key-", i), strings.Repeat("x", 1+i*40_000), minio.PutObjectOptions{})
	}
	want := importHistory(t, old, bucket)

	m.ais("bucket", "create", "limited")
	importOK(t, m.local.SetBucketEncryption(t.Context(), "limited", sse.NewConfigurationSSES3()))
	m.ais("bucket", "props", "limited", "quota_bytes=100Ki")
	id := m.start("old/"+bucket, "limited", "--final")
	m.awaitJob(m.asked, id, "meets the quota", func(x *api.Xaction) bool { return strings.Contains(x.Why, "quota") })
	m.refuses("read-only", "put", "-", "limited/new")
	m.ais("bucket", "props", "limited", "quota_bytes=none")
	m.finish(id, "")
	encrypted := importHistory(t, m.local, "limited")
	if got := strings.Join(encrypted, "\n"); strings.Count(got, "AES256") != keys || strings.ReplaceAll(got, "AES256", "") != strings.Join(want, "\n") {
		t.Errorf("got\n%s\nwant these, encrypted:\n%s", got, strings.Join(want, "\n"))
	}

	root.want(t, 201, "coded", `POST /v1/buckets {"name":"@","policy":"ec=1+1","min_copies":1}`) // one of two disks will be away
	m.awaitSettled(hangMax)
	away := m.nodes[1]
	away.stop()
	m.finish(m.start("old/"+bucket, "coded", "--final"), "")
	m.wantHistory("coded", want)
	m.begin(away)
	m.awaitSettled(hangMax)
	m.ais("start", "ec", "coded")
	m.ais("wait", "ec")
	m.wantHistory("coded", want)
	if read := m.nodes[0].counter("ais_coded_read_bytes_total") + away.counter("ais_coded_read_bytes_total"); read == 0 {
		t.Error("no imported object was read from shards")
	}
}

func (m minioImport) kills(t *testing.T) {
	const bucket = "killed"
	old := m.source.Client
	m.source.Bucket(bucket, true)
	for i := range 24 {
		importPut(t, old, bucket, fmt.Sprint("key-", i%6), "the same in every version", minio.PutObjectOptions{})
		if i%5 == 0 {
			importOK(t, old.RemoveObject(t.Context(), bucket, fmt.Sprint("key-", i%6), minio.RemoveObjectOptions{}))
		}
	}
	importPutParts(t, old, bucket, "a-parts", minio.PutObjectOptions{}, 1, 2, 3)
	m.ais("bucket", "create", bucket)

	var allowed, passed, secondParts atomic.Int64
	allowed.Store(8)
	m.proxy.inject(func(w http.ResponseWriter, r *http.Request, _ http.Handler) bool {
		switch part := r.URL.Query().Get("partNumber"); {
		case part == "2":
			secondParts.Add(1)
		case part == "3" && allowed.Load() < 1000, part == "" && importDownloads(r) && passed.Load() >= allowed.Load():
			return importRefuse(w, http.StatusServiceUnavailable, "SlowDown")
		case part == "" && importDownloads(r):
			passed.Add(1)
		}
		return false
	})
	awaitAllowed := func() {
		eventually(t, hangMax, "the import has downloaded what it may", func() error {
			if passed.Load() < allowed.Load() {
				return fmt.Errorf("%d of %d", passed.Load(), allowed.Load())
			}
			return nil
		})
	}
	id := m.start("old/"+bucket, bucket, "--final")
	awaitAllowed()
	eventually(t, hangMax, "two parts are stored", func() error {
		for u := range m.local.ListIncompleteUploads(t.Context(), bucket, "", true) {
			if page, err := (minio.Core{Client: m.local}).ListObjectParts(t.Context(), bucket, u.Key, u.UploadID, 0, 10); err == nil && len(page.ObjectParts) == 2 {
				return nil
			}
		}
		return io.EOF
	})
	downloaded := secondParts.Load()
	m.source.Kill()
	allowed.Store(16)
	m.source.Restart()
	awaitAllowed()
	targets := m.others(m.asked) // the runner and both homes
	for _, n := range targets {
		n.kill()
	}
	allowed.Store(1000)
	m.begin(targets...)
	m.finish(id, "")
	m.proxy.inject(nil)
	m.wantHistory(bucket, importHistory(t, old, bucket))
	if again := secondParts.Load() - downloaded; again > 0 {
		t.Errorf("a stored part was downloaded %d more times", again)
	}
	for u := range m.local.ListIncompleteUploads(t.Context(), bucket, "", true) {
		t.Errorf("an upload is left: %+v", u)
	}
}

func (m minioImport) remoteKeys(t *testing.T) {
	if _, err := m.try(m.source.AccessKey+"\nwrong-secret\n", "remote", "add", "direct", m.source.URL); err == nil || !strings.Contains(err.Error(), "rejects the secret key") {
		t.Errorf("a wrong secret: got %v", err)
	}
	m.refuses(`remote "direct" does not exist`, "start", "import", "direct/photos", "photos", "--force")
	m.refuses("REMOTE/BUCKET", "start", "import", "old", "photos")
	m.finish(m.start("old/absent", "photos", "--force"), "has no bucket")
	m.proxy.inject(func(w http.ResponseWriter, _ *http.Request, _ http.Handler) bool {
		return importRefuse(w, http.StatusForbidden, "InvalidAccessKeyId")
	})
	m.finish(m.start("old/photos", "photos", "--force"), "does not know the access key")
	m.ais("rm", "photos/own") // a job that never began has left the bucket writable

	m.ais("user", "create", "user", "--policy", "readwrite", "--access-key", "USERKEY", "--secret-key", "user-secret")
	user := newRaw(m.asked)
	user.key, user.secret = "USERKEY", "user-secret"
	user.want(t, 403, "", "GET /v1/remotes")

	shown := m.ais("remote", "ls", "--json") + string(exportOf(t, m.asked))
	for _, n := range m.nodes {
		shown += n.logText() + auditFiles(t, n)[0]
	}
	if !strings.Contains(shown, "POST /v1/remotes") || strings.Contains(shown, m.source.SecretKey) || strings.Contains(shown, m.source.AccessKey) {
		t.Error("the audit log lacks the remote, or a list, log or export shows its keys")
	}
	m.ais("remote", "rm", "old")
}

func TestImportFromAnotherCluster(t *testing.T) {
	t.Parallel()
	const bucket = "data"
	there, f := startNode(t), startFleet(t, 1)
	old, r, none := importClient(t, there.address(), rootKey, rootSecret), newImportRig(t, f, f.nodes[0]), minio.PutObjectOptions{}
	customer, err := encrypt.NewSSEC(bytes.Repeat([]byte{7}, 32))
	importOK(t, err)
	named, err := encrypt.NewSSEKMS("payroll", nil)
	importOK(t, err)
	importOK(t, old.MakeBucket(t.Context(), bucket, minio.MakeBucketOptions{}))
	for _, key := range []string{"in/replaced", "in/deleted", "in/a//b", "in/taken", "outside"} {
		importPut(t, old, bucket, key, "first", none)
	}
	importPut(t, old, bucket, "in/customer", "unreadable", minio.PutObjectOptions{ServerSideEncryption: customer})
	importPut(t, old, bucket, "in/named", "its ETag is no MD5", minio.PutObjectOptions{ServerSideEncryption: named})
	importPutParts(t, old, bucket, "in/named-parts", minio.PutObjectOptions{ServerSideEncryption: named}, 1, 2)
	newRaw(there).must(t, call{method: "PUT", path: "/data/in/expires", body: []byte("x"), header: http.Header{"Expires": {"0"}, "X-Amz-Checksum-Crc32": {"jNwWgw=="}}})
	r.ais("bucket", "create", bucket)
	importPut(t, r.local, bucket, "in/taken", "local", none)
	r.addRemote("site", there.url(), rootKey, rootSecret)

	if x := r.finish(r.start("site/data/in/", bucket), "SSE-C"); !strings.Contains(x.Error, "skipped: 2;") || !strings.Contains(r.asked.logText(), "in/taken") {
		t.Errorf("got %q, want two objects, and the second in the log", x.Error)
	}
	importPut(t, old, bucket, "in/replaced", "other", none)
	for _, key := range []string{"in/deleted", "in/customer", "in/taken"} {
		importOK(t, old.RemoveObject(t.Context(), bucket, key, minio.RemoveObjectOptions{}))
	}
	r.asked.stop() // the keys of the remote must outlast a change of the cluster secret
	r.asked.useSecret("another "+clusterSecret, clusterSecret)
	r.asked.start()
	there.kill()
	id := r.start("site/data/in/", bucket, "--final")
	there.start()
	if x := r.finish(id, ""); x.Objects > 1 { // a copy whose answer was lost is not counted
		t.Errorf("the second pass copied %d objects, want 1", x.Objects)
	}
	special := []string{"outside", "in/taken", "in/named", "in/named-parts", "in/expires"}
	r.wantHistory(bucket, importHistory(t, old, bucket, special...), special...)
	for key, want := range map[string]string{"in/taken": "local", "in/named": "its ETag is no MD5", "in/named-parts": strings.Repeat("a", 5<<20) + strings.Repeat("b", 1000)} {
		if got := r.ais("cat", bucket+"/"+key); got != want {
			t.Errorf("%s: got %.40q", key, got)
		}
	}
	header := newRaw(r.asked).must(t, call{method: "HEAD", path: "/data/in/expires", header: http.Header{"X-Amz-Checksum-Mode": {"ENABLED"}}}).header
	if header.Get("Expires") != "0" || header.Get("X-Amz-Checksum-Crc32") != "jNwWgw==" {
		t.Errorf("got the headers %v", header)
	}
	if _, err := r.local.StatObject(t.Context(), bucket, "outside", minio.StatObjectOptions{}); err == nil {
		t.Error("a key outside the prefix was imported")
	}
}
