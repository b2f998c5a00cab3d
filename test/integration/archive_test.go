package integration

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/encrypt"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
	"github.com/ais/ais/test/miniotest"
)

// archiveRig is a cluster whose buckets have archives.
type archiveRig struct {
	*importRig
	rest *client.Client
}

func newArchiveRig(t *testing.T, f *fleet, asked *node) archiveRig {
	return archiveRig{newImportRig(t, f, asked), archiveClient(t, asked, rootKey, rootSecret)}
}

func archiveClient(t *testing.T, n *node, key, secret string) *client.Client {
	c, err := client.New(client.Options{Endpoint: n.url(), AccessKey: key, Secret: secret})
	importOK(t, err)
	t.Cleanup(c.Close)
	return c
}

const archiveRules = `<LifecycleConfiguration><Rule><ID>cold</ID><Status>Enabled</Status><Filter><ObjectSizeGreaterThan>0</ObjectSizeGreaterThan></Filter>
<Transition><Days>0</Days><StorageClass>GLACIER</StorageClass></Transition><NoncurrentVersionTransition><NoncurrentDays>0</NoncurrentDays>
<StorageClass>DEEP_ARCHIVE</StorageClass></NoncurrentVersionTransition></Rule></LifecycleConfiguration>`

func (r archiveRig) setRules(bucket string) {
	newRaw(r.asked).must(r.t, call{method: "PUT", path: "/" + bucket, query: map[string][]string{"lifecycle": {""}}, body: []byte(archiveRules)})
}

func (r archiveRig) inState(bucket, state string) (all []client.ObjectVersion, err error) {
	for q := (client.ListQuery{Limit: 3}); ; {
		page, err := r.rest.ListArchive(r.t.Context(), bucket, state, q)
		if err != nil {
			return nil, err
		}
		for _, e := range page.Objects {
			all = append(all, client.ObjectVersion{Bucket: bucket, Name: e.Name, Version: e.Version})
		}
		if q.After, q.AfterVersion = page.Next, page.NextVersion; q.After == "" {
			return all, nil
		}
	}
}

func (r archiveRig) await(bucket, state string, count int) (all []client.ObjectVersion) {
	r.t.Helper()
	eventually(r.t, jobWait, fmt.Sprintf("%d versions are in the state %q", count, state), func() (err error) {
		if all, err = r.inState(bucket, state); err == nil && len(all) != count {
			err = fmt.Errorf("%d are", len(all))
		}
		return err
	})
	return all
}

func (r archiveRig) restore(versions ...client.ObjectVersion) {
	r.t.Helper()
	for _, v := range versions {
		_, err := r.rest.Restore(r.t.Context(), v, 1)
		importOK(r.t, err)
	}
}

// job runs a job, which must fail with an error that contains failure, or complete if that is empty.
func (r archiveRig) job(failure string, args ...string) {
	r.t.Helper()
	var x client.Xaction
	eventually(r.t, jobWait, "the job starts", func() error {
		importOK(r.t, json.Unmarshal([]byte(r.ais(append([]string{"start", "--json"}, args...)...)), &x))
		if x.State == "duplicate" {
			return fmt.Errorf("%+v", x)
		}
		return nil
	})
	r.finish(x.ID, failure)
}

func archivedCopies(t testing.TB, c *minio.Client, bucket, prefix string) (keys []string) {
	for o := range c.ListObjectsIter(t.Context(), bucket, minio.ListObjectsOptions{Prefix: prefix, Recursive: true}) {
		importOK(t, o.Err)
		if !strings.Contains(o.Key, "/token.") {
			keys = append(keys, o.Key)
		}
	}
	return keys
}

// minioArchive archives to a real MinIO, through a node that stores no objects.
type minioArchive struct {
	archiveRig
	cold  *miniotest.Server
	proxy *importProxy
}

func TestArchiveToMinIO(t *testing.T) {
	t.Parallel()
	requireProgram(t, "aws")
	cold := miniotest.Start(t)
	cold.Bucket("cold", false)
	f := startFleet(t, 2)
	m := minioArchive{newArchiveRig(t, f, f.add("--roles", "proxy")), cold, startImportProxy(t, cold)}
	f.awaitVoters(hangMax, m.asked, 3)
	m.addRemote("far", m.proxy.url, cold.AccessKey, cold.SecretKey)
	f.run(t, "a faulty remote", m.faults)
	f.run(t, "kills", m.kills)
	f.run(t, "cycle", m.cycle)
	f.run(t, "cleanup", m.cleanup)
	f.run(t, "erasure coding", m.coded)
	f.run(t, "loss", m.loss)
}

func TestArchiveSurvivesAPruneAndACanceledRestore(t *testing.T) {
	t.Parallel()
	cold, f := miniotest.Start(t), startFleet(t, 1)
	cold.Bucket("cold", false)
	m := minioArchive{newArchiveRig(t, f, f.nodes[0]), cold, startImportProxy(t, cold)}
	m.addRemote("far", m.proxy.url, cold.AccessKey, cold.SecretKey)
	m.addRemote("alias", cold.Client.EndpointURL().String(), cold.AccessKey, cold.SecretKey)
	m.fill("films", 1, 100)
	importPut(t, m.local, "films", strings.Repeat("l", 600), "its key is in the metadata", minio.PutObjectOptions{})
	want := importHistory(t, m.local, "films")
	m.ais("bucket", "props", "films", "archive=far/cold/site")
	stubs := m.await("films", "released", 2)
	replica := path.Dir(m.copies("site/")[0]) + "/report.null.YQ.data"
	importPut(t, cold.Client, "cold", "stale", "x", minio.PutObjectOptions{})
	m.ais("bucket", "create", "orders")
	importPut(t, m.local, "orders", replica, "x", minio.PutObjectOptions{})
	m.ais("bucket", "props", "orders", "replicate=alias/cold")
	m.job("", "replicate", "orders", "--prune")
	m.job("", "archive-clean")
	if got := m.copies(""); len(got) != 3 || !slices.Contains(got, replica) {
		t.Errorf("the remote has %q, want two archive copies and the replica", got)
	}
	m.proxy.inject(func(_ http.ResponseWriter, r *http.Request, _ http.Handler) bool { <-r.Context().Done(); return true })
	m.restore(stubs[0])
	if out := m.ais("archive", "cancel", "films/"+stubs[0].Name); !strings.Contains(out, "released") {
		t.Errorf("after a canceled restore: %s", out)
	}
	m.proxy.inject(nil)
	m.restore(stubs...)
	m.await("films", "restored", 2)
	m.wantHistory("films", want)
}

func (m minioArchive) copies(prefix string) []string {
	return archivedCopies(m.t, m.cold.Client, "cold", prefix)
}

func (m minioArchive) awaitCopies(prefix string, count int) {
	m.t.Helper()
	eventually(m.t, jobWait, fmt.Sprintf("the remote has %d copies", count), func() error {
		if got := m.copies(prefix); len(got) != count {
			return fmt.Errorf("it has %q", got)
		}
		return nil
	})
}

// fill makes a bucket with some objects, and returns its history.
func (m minioArchive) fill(bucket string, count, size int, options ...string) []string {
	m.ais(append([]string{"bucket", "create", bucket}, options...)...)
	for i := range count {
		importPut(m.t, m.local, bucket, fmt.Sprint("key-", i), strings.Repeat(fmt.Sprint("content ", i%10), size/9), minio.PutObjectOptions{})
	}
	m.setRules(bucket)
	return importHistory(m.t, m.local, bucket)
}

func (m minioArchive) faults(t *testing.T) {
	const bucket = "faulty"
	want := m.fill(bucket, 3, 1000)
	m.proxy.inject(func(w http.ResponseWriter, _ *http.Request, _ http.Handler) bool {
		return importRefuse(w, http.StatusForbidden, "InvalidAccessKeyId")
	})
	m.ais("bucket", "props", bucket, "archive=far/cold", "--force")
	m.await(bucket, "pending", 3)
	m.job("does not know the access key", "archive", bucket)

	m.proxy.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) bool {
		return importDownloads(r) && importAlter(w, r, next, func(b []byte) []byte { return bytes.Replace(b, []byte("content"), []byte("CONTENT"), 1) })
	})
	m.job("reads back with another SHA-256", "archive", bucket)
	m.await(bucket, "pending", 3)
	m.wantHistory(bucket, want)

	var seen sync.Map
	m.proxy.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) bool {
		count, _ := seen.LoadOrStore(r.Method+r.URL.String(), new(atomic.Int64))
		switch n := count.(*atomic.Int64).Add(1); {
		case n == 1 && r.URL.RawQuery != "location=":
			return importRefuse(w, http.StatusServiceUnavailable, "SlowDown")
		case n == 2 && importDownloads(r):
			return importAlter(w, r, next, func(b []byte) []byte { return b[:len(b)/2] })
		}
		return false
	})
	m.job("", "archive", bucket)
	stubs := m.await(bucket, "released", 3)
	m.proxy.inject(nil)
	m.job("", "archive-clean", bucket)

	copies, originals := m.copies(bucket), [2][]byte{}
	for i := range originals {
		o, err := m.cold.Client.GetObject(t.Context(), "cold", copies[i], minio.GetObjectOptions{})
		importOK(t, err)
		originals[i], err = io.ReadAll(o)
		importOK(t, err)
	}
	importPut(t, m.cold.Client, "cold", copies[0], strings.ToUpper(string(originals[0])), minio.PutObjectOptions{})
	importOK(t, m.cold.Client.RemoveObject(t.Context(), "cold", copies[1], minio.RemoveObjectOptions{}))
	m.job("the archived copy on remote", "archive-inspect", bucket, "--all")
	m.await(bucket, "failed", 2)
	if status := m.ais("show", "cluster"); !strings.Contains(strings.Join(strings.Fields(status), " "), "missing or damaged (2)") {
		t.Errorf("the status does not report the damage:\n%s", status)
	}
	eventually(t, jobWait, "the metric counts the damage", func() error {
		got, err := m.asked.askAdmin(t.Context(), "/metrics")
		if err == nil && !strings.Contains(got, `ais_bucket_archive_damaged_objects{bucket="faulty"} 2`) {
			err = io.EOF
		}
		return err
	})
	m.restore(stubs...)
	m.await(bucket, "restored", 1)
	failed := m.await(bucket, "failed", 2)
	m.refuses("cannot be restored: the archived copy on remote", "cat", bucket+"/"+failed[0].Name)
	for i, original := range originals {
		importPut(t, m.cold.Client, "cold", copies[i], string(original), minio.PutObjectOptions{})
	}
	m.restore(failed...)
	m.await(bucket, "restored", 3)
	m.wantHistory(bucket, want)

	importOK(t, m.cold.Client.RemoveObject(t.Context(), "cold", copies[1], minio.RemoveObjectOptions{}))
	for _, v := range stubs { // the second release must notice that a copy is gone
		m.ais("archive", "add", bucket+"/"+v.Name)
	}
	m.job("", "archive", bucket)
	m.await(bucket, "released", 3)
	m.awaitCopies(bucket, 3)
}

func (m minioArchive) kills(t *testing.T) {
	const bucket = "killed"
	want, targets := m.fill(bucket, 6, 3<<20), m.others(m.asked)
	// interrupted kills both sides while a download is half done.
	interrupted := func(begin func()) {
		reached, over := make(chan struct{}, 1), make(chan struct{})
		m.proxy.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) bool {
			if !importDownloads(r) {
				return false
			}
			importAlter(w, r, next, func(b []byte) []byte { return b[:len(b)*3/4] })
			select {
			case reached <- struct{}{}:
			default:
			}
			select {
			case <-over:
			case <-r.Context().Done():
			}
			return true
		})
		begin()
		eventually(t, jobWait, "a download has begun", func() error {
			if len(reached) == 0 {
				return io.EOF
			}
			return nil
		})
		for _, n := range targets {
			n.kill()
		}
		m.cold.Kill()
		m.proxy.inject(nil)
		close(over)
		m.cold.Restart()
		m.begin(targets...)
	}
	interrupted(func() {
		m.ais("bucket", "props", bucket, "archive=far/cold")
		m.await(bucket, "pending", 6) // the automatic job starts, although it has just failed for another bucket
	})
	stubs := m.await(bucket, "released", 6)
	interrupted(func() { m.restore(stubs...) })
	m.await(bucket, "restored", 6)
	m.wantHistory(bucket, want)
}

func (m minioArchive) cycle(t *testing.T) {
	const bucket, count = "photos", 9
	ctx, none := t.Context(), minio.PutObjectOptions{}
	importOK(t, m.local.MakeBucket(ctx, bucket, minio.MakeBucketOptions{ObjectLocking: true}))
	for _, key := range []string{"a b/ü+&?%20//..", strings.Repeat("k", 300), strings.Repeat("l", 1024), "edited", "edited"} {
		importPut(t, m.local, bucket, key, "content of "+key, none)
	}
	importPut(t, m.local, bucket, "empty", "", none)
	importPut(t, m.local, bucket, "locked", "kept", minio.PutObjectOptions{LegalHold: minio.LegalHoldEnabled, UserTags: map[string]string{"k": "v"}})
	importPut(t, m.local, bucket, "secret", "in the clear", minio.PutObjectOptions{ServerSideEncryption: encrypt.NewSSE()})
	importPutParts(t, m.local, bucket, "parts", none, 2, 7)
	importPutParts(t, m.local, bucket, "parts-secret", minio.PutObjectOptions{ServerSideEncryption: encrypt.NewSSE()}, 1, 2, 3, 4, 5)
	want := importHistory(t, m.local, bucket)
	m.setRules(bucket)
	m.job("", "expire", bucket)
	m.await(bucket, "", 0) // the rules alone do nothing

	m.ais("bucket", "props", bucket, "archive=far/cold/site")
	stubs := m.await(bucket, "released", count)
	m.refuses("in use", "remote", "rm", "far")
	m.refuses("is archived: restore it first", "cat", bucket+"/parts")
	m.refuses("is archived: restore it first", "cp", "s3://"+bucket+"/parts", "s3://killed/copy")
	m.refuses("is archived: restore it first", "sync", "s3://"+bucket, "s3://killed/synced")
	m.job("is archived", "copy-bucket", bucket, "killed")
	for _, method := range []string{"GET", "PUT"} {
		got, err := newRaw(m.asked).do(ctx, call{method: method, path: "/" + bucket + "/parts",
			header: map[string]http.Header{"PUT": {"X-Amz-Copy-Source": {bucket + "/secret"}}}[method]})
		if err != nil || got.status != http.StatusForbidden || got.code != "InvalidObjectState" {
			t.Errorf("%s: got %v, %v", method, got, err)
		}
	}
	for o := range m.local.ListObjectsIter(ctx, bucket, minio.ListObjectsOptions{Prefix: "edited", WithVersions: true}) {
		if class := map[bool]string{true: "GLACIER", false: "DEEP_ARCHIVE"}[o.IsLatest]; o.StorageClass != class || o.Size != int64(len("content of edited")) {
			t.Errorf("listed: got %+v, want the class %s", o, class)
		}
	}
	locked := stubs[slices.IndexFunc(stubs, func(v client.ObjectVersion) bool { return v.Name == "locked" })]
	m.refuses("legal hold", "rm", bucket+"/locked", "--version", locked.Version)
	if u, err := m.rest.Usage(ctx, bucket); err != nil || u.ReleasedBytes != u.Bytes || u.Bytes < 25<<20 {
		t.Errorf("usage: got %+v, %v", u, err)
	}

	rebuilt := m.others(m.asked)[0]
	rebuilt.stop()
	importOK(t, os.RemoveAll(filepath.Join(rebuilt.mountpath(), ".ais", "index")))
	m.begin(rebuilt)
	m.add()
	m.await(bucket, "released", count)
	m.awaitSettled(jobWait)

	aws := func(args ...string) error {
		return tool(ctx, []string{"AWS_DEFAULT_REGION=" + region, "AWS_ACCESS_KEY_ID=" + rootKey, "AWS_SECRET_ACCESS_KEY=" + rootSecret, "AWS_EC2_METADATA_DISABLED=true"},
			"aws", append([]string{"--endpoint-url", m.asked.url()}, args...)...)
	}
	importOK(t, aws("s3api", "restore-object", "--bucket", bucket, "--key", "parts-secret", "--restore-request", "Days=2,GlacierJobParameters={Tier=Bulk}"))
	m.await(bucket, "restored", 1)
	importOK(t, aws("s3", "cp", "s3://"+bucket+"/parts-secret", filepath.Join(t.TempDir(), "file"))) // it skips an object that is not restored
	m.restore(stubs...)
	m.await(bucket, "restored", count)
	m.wantHistory(bucket, want)
	if part, err := m.local.StatObject(ctx, bucket, "parts", minio.StatObjectOptions{PartNumber: 7}); err != nil || part.Size != 1000 || part.Restore == nil || part.Restore.OngoingRestore {
		t.Errorf("part 7: got %+v, %v", part, err)
	}
	m.job("", "copy-bucket", bucket+"/parts", "killed")
	eventually(t, hangMax, "the object is copied", func() error {
		_, err := m.try("", "cp", "s3://"+bucket+"/parts-secret", "s3://killed/copy")
		return err
	})
	for _, key := range []string{"parts", "parts-secret", "copy"} {
		if o, err := m.rest.ArchiveState(ctx, client.ObjectVersion{Bucket: "killed", Name: key}); err != nil || o.State != "resident" {
			t.Errorf("a copy: got %+v, %v, want no archive state", o, err)
		}
	}
}

func (m minioArchive) cleanup(t *testing.T) {
	ctx, before := t.Context(), m.copies("site/")
	stranger := before[0][:strings.Index(before[0][len("site/"):], "/")+len("site/")] + "/notes.txt"
	importPut(t, m.cold.Client, "cold", stranger, "not a copy", minio.PutObjectOptions{})
	m.ais("rm", "photos/secret") // only adds a delete marker
	for _, v := range m.await("photos", "restored", len(before)) {
		if len(v.Name) >= 300 {
			importOK(t, m.rest.Delete(ctx, v.Bucket, v.Name, v.Version))
		} else {
			_, err := m.rest.RequestArchive(ctx, v, "")
			importOK(t, err)
		}
	}
	left := len(before) - 2
	m.await("photos", "released", left)
	m.job("", "archive-clean")
	m.awaitCopies("site/", left+1)

	m.ais("bucket", "props", "photos", "archive=off")
	m.ais("bucket", "rm", "--force", "killed", "faulty")
	eventually(t, jobWait, "the archive is removed", func() error {
		b, err := m.rest.Bucket(ctx, "photos")
		if err == nil && b.Archive != "" {
			err = fmt.Errorf("it is %s", b.ArchiveState)
		}
		return err
	})
	m.awaitCopies("site/", 1)  // by the job that removed it
	m.job("", "archive-clean") // the automatic job may still rest after the wrong keys
	m.awaitCopies("", 1)
	m.await("photos", "", 0)
	if got := importHistory(t, m.local, "photos"); len(got) != left+2 {
		t.Errorf("got %q, want %d versions, the empty object and a marker", got, left)
	}
}

func (m minioArchive) coded(t *testing.T) {
	const bucket = "coded"
	want := m.fill(bucket, 12, 1<<20, "--policy", "ec=2+1")
	shards := func() (count int) {
		for _, n := range m.others(m.asked) {
			count += len(shardsOf(t, n))
		}
		return count
	}
	if m.job("", "ec", bucket); shards() == 0 {
		t.Fatal("nothing was erasure-coded")
	}
	m.ais("bucket", "props", bucket, "archive=far/cold")
	stubs := m.await(bucket, "released", 12)
	eventually(t, jobWait, "vacuum has freed the shards", func() error {
		if n := shards(); n > 0 {
			return fmt.Errorf("%d are left", n)
		}
		return nil
	})
	m.restore(stubs...)
	m.await(bucket, "restored", 12)
	m.wantHistory(bucket, want)
}

func (m minioArchive) loss(t *testing.T) {
	const bucket, count = "single", 24
	m.fill(bucket, count, 100, "--policy", "copies=1")
	m.ais("bucket", "props", bucket, "archive=far/cold")
	m.await(bucket, "released", count)
	lost := m.nodes[len(m.nodes)-1]
	id := m.id(lost)
	m.set(map[string]string{"cluster.out_after": "1s"})
	lost.kill()
	eventually(t, jobWait, "the node is forgotten", func() error {
		_, err := m.try("", "cluster", "forget", id, "--force")
		return err
	})
	m.job("the cleanup is suspended", "archive-clean", bucket)
	m.awaitCopies(bucket, count)
	var kept []client.ObjectVersion
	eventually(t, jobWait, "the bucket is listed", func() (err error) { kept, err = m.inState(bucket, ""); return err })
	m.job("", "archive-clean", bucket, "--force")
	m.awaitCopies(bucket, len(kept))
}

func TestArchiveToAnotherClusterAndByAgent(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1)
	r := newArchiveRig(t, f, f.nodes[0])
	f.run(t, "another cluster", r.anotherCluster)
	f.run(t, "an agent", r.agent)
}

func (r archiveRig) anotherCluster(t *testing.T) {
	const bucket = "data"
	there := startNode(t)
	far := importClient(t, there.address(), rootKey, rootSecret)
	importOK(t, far.MakeBucket(t.Context(), "cold", minio.MakeBucketOptions{}))
	r.addRemote("site", there.url(), rootKey, rootSecret)
	r.ais("bucket", "create", bucket)
	for want, value := range map[string]string{"does not exist": "absent/cold", "REMOTE/BUCKET": "site", "segment": "site/cold/a/../b", "has no bucket": "site/nope"} {
		r.refuses(want, "bucket", "props", bucket, "archive="+value)
	}
	customer, err := encrypt.NewSSEC(bytes.Repeat([]byte{7}, 32))
	importOK(t, err)
	importPut(t, r.local, bucket, "customer", "by the client's key", minio.PutObjectOptions{ServerSideEncryption: customer})
	importPutParts(t, r.local, bucket, "parts", minio.PutObjectOptions{}, 1, 2, 3, 4, 5)
	r.refuses("has no archive", "archive", "add", bucket+"/parts")
	r.ais("bucket", "props", bucket, "archive=site/cold")
	r.refuses("has the archive", "bucket", "props", bucket, "archive=external")
	r.refuses("is not archived", "archive", "restore", bucket+"/parts")
	r.ais("archive", "add", bucket+"/customer")
	r.ais("archive", "add", bucket+"/parts")
	stubs := r.await(bucket, "released", 2)

	r.ais("bucket", "create", "imported")
	r.addRemote("self", r.asked.url(), rootKey, rootSecret)
	r.finish(r.start("self/"+bucket+"/parts", "imported"), "has archived the object")

	importOK(t, far.MakeBucket(t.Context(), "mirror", minio.MakeBucketOptions{}))
	r.ais("bucket", "create", "both")
	r.ais("bucket", "props", "both", "replicate=site/mirror")
	r.refuses("is inside the remote location", "bucket", "props", "both", "archive=site/mirror/old")
	r.ais("bucket", "props", "both", "archive=site/cold/both")

	there.kill()
	importPut(t, r.local, "both", "key", "replicated first", minio.PutObjectOptions{})
	r.setRules("both")
	r.job("", "expire", "both")
	r.await("both", "", 0)
	restore := call{method: "POST", path: "/" + bucket + "/parts", query: map[string][]string{"restore": {""}}}
	for _, step := range []struct {
		days   string
		status int
	}{{"0", 400}, {"1", 202}, {"1", 409}} {
		restore.body = []byte("<RestoreRequest><Days>" + step.days + "</Days></RestoreRequest>")
		if got, err := newRaw(r.asked).do(t.Context(), restore); err != nil || got.status != step.status {
			t.Errorf("restore for %s days: got %v, %v, want %d", step.days, got, err, step.status)
		}
	}
	if got := newRaw(r.asked).must(t, call{method: "HEAD", path: restore.path}).header; got.Get("X-Amz-Restore") != `ongoing-request="true"` || got.Get("X-Amz-Storage-Class") != "GLACIER" {
		t.Errorf("HEAD during the restore: got %v", got)
	}
	r.restore(stubs...)
	there.start()
	r.job("", "stage", bucket)
	r.await(bucket, "restored", 2)
	o, err := r.local.GetObject(t.Context(), bucket, "customer", minio.GetObjectOptions{ServerSideEncryption: customer})
	importOK(t, err)
	if got, err := io.ReadAll(o); err != nil || string(got) != "by the client's key" {
		t.Errorf("got %q, %v", got, err)
	}

	r.ais("rm", bucket+"/parts")
	copies := archivedCopies(t, far, "cold", bucket)
	_, err = minio.Core{Client: far}.NewMultipartUpload(t.Context(), "cold", strings.Replace(copies[0], ".", "X.", 1), minio.PutObjectOptions{})
	importOK(t, err)
	r.job("", "archive-clean", bucket)
	if got := archivedCopies(t, far, "cold", bucket); len(got) != 1 {
		t.Errorf("got the copies %q, want one", got)
	}
	for u := range far.ListIncompleteUploads(t.Context(), "cold", "", true) {
		t.Errorf("an upload is left: %+v", u)
	}

	eventually(t, jobWait, "the replicated object is archived", func() error {
		r.job("", "expire", "both")
		if marked, err := r.inState("both", ""); err != nil || len(marked) == 0 {
			return fmt.Errorf("it is not marked: %v", err)
		}
		return nil
	})
	r.await("both", "released", 1)
	r.job("", "replicate", "both", "--resync", "--prune")
	if o, err := far.StatObject(t.Context(), "mirror", "key", minio.StatObjectOptions{}); err != nil || o.Size != int64(len("replicated first")) {
		t.Errorf("the replica of a stub: got %+v, %v", o, err)
	}
}

func (r archiveRig) agent(t *testing.T) {
	const bucket = "tape"
	ctx := t.Context()
	importOK(t, r.local.MakeBucket(ctx, bucket, minio.MakeBucketOptions{ObjectLocking: true}))
	importPutParts(t, r.local, bucket, "parts", minio.PutObjectOptions{ServerSideEncryption: encrypt.NewSSE()}, 1, 2)
	importPut(t, r.local, bucket, "locked", "kept", minio.PutObjectOptions{LegalHold: minio.LegalHoldEnabled})
	want := importHistory(t, r.local, bucket)
	for _, policy := range []string{"readwrite", "readonly"} {
		r.ais("user", "create", policy, "--policy", policy, "--access-key", "KEY"+policy, "--secret-key", "user-secret")
	}
	agent, reader := archiveClient(t, r.asked, "KEYreadwrite", "user-secret"), archiveClient(t, r.asked, "KEYreadonly", "user-secret")
	refused := func(kind ais.Kind) func(any, error) {
		return func(_ any, err error) {
			t.Helper()
			if !ais.IsKind(err, kind) {
				t.Errorf("got %v, want an error of kind %s", err, kind)
			}
		}
	}
	refused(ais.Denied)(agent.ChangeBucket(ctx, bucket, client.BucketChange{Archive: new("external")}))
	r.ais("bucket", "props", bucket, "archive=external")
	r.setRules(bucket)

	tape := map[string][]byte{}
	for _, v := range r.await(bucket, "pending", 2) {
		state, err := agent.ArchiveState(ctx, v)
		importOK(t, err)
		stored, err := agent.ReadStored(ctx, v)
		importOK(t, err)
		tape[state.ID], err = io.ReadAll(stored)
		importOK(t, err)
		importOK(t, stored.Close())
		sum := fmt.Sprintf("%x", sha256.Sum256(tape[state.ID]))
		refused(ais.Precondition)(r.rest.Release(ctx, v, state.ID))
		refused(ais.Invalid)(agent.ConfirmCopy(ctx, v, state.ID, strings.Repeat("0", 64)))
		refused(ais.Denied)(reader.ConfirmCopy(ctx, v, state.ID, sum))
		_, err = agent.ConfirmCopy(ctx, v, state.ID, sum)
		importOK(t, err)
		refused(ais.Precondition)(r.rest.Release(ctx, v, "another"))
		if v.Name == "locked" {
			refused(ais.Denied)(agent.Release(ctx, v, state.ID))
			_, err = r.rest.Release(ctx, v, state.ID)
		} else {
			_, err = agent.Release(ctx, v, state.ID)
		}
		importOK(t, err)
		refused(ais.Precondition)(agent.ReadStored(ctx, v))
		refused(ais.Denied)(reader.Restore(ctx, v, 1))
		_, err = agent.FailRestore(ctx, v, state.ID, "no drive")
		importOK(t, err)
	}
	r.restore(r.await(bucket, "failed", 2)...)
	for _, v := range r.await(bucket, "restoring", 2) {
		state, err := agent.ArchiveState(ctx, v)
		importOK(t, err)
		refused(ais.Invalid)(agent.Stage(ctx, v, bytes.NewReader(make([]byte, state.Size)), state.Size))
		_, err = agent.Stage(ctx, v, bytes.NewReader(tape[state.Locator]), state.Size)
		importOK(t, err)
	}
	r.wantHistory(bucket, want)
}
