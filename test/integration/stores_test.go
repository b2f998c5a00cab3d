package integration

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/sse"

	"github.com/ais/ais/test/cloudtest"
	"github.com/ais/ais/test/miniotest"
	"github.com/ais/ais/test/storetest"
)

// storeCase is a real store or the imitation of a cloud, and what it can hold.
type storeCase struct {
	name           string
	kind           storetest.Kind // "" is another cluster, unless there is a dialect
	dialect        cloudtest.Dialect
	login          string // at a cloud
	versions, tags bool
	hides, blanks  bool     // it hides keys; it takes keys of only white space
	keys           []string // beyond storeKeys
}

// storeKeys are in another order by their bytes than by their path segments.
var storeKeys = []string{"a b/ü+&?%20", "data/part-0", "data/x/y", "data-1/z", "data.csv", "docs/index.html", "docs.html", "zebra"}

// storeRig is a cluster with a store as its remote "second".
type storeRig struct {
	storeCase
	replicateRig
	archive archiveRig
	cloud   *cloudtest.Cloud // nil for a real store
}

func TestEveryJobWithEveryStore(t *testing.T) {
	t.Parallel()
	longest := strings.Repeat("long/", 204) + "keys"
	for _, c := range []storeCase{
		{name: "MinIO", kind: storetest.MinIO, versions: true, tags: true, hides: true},
		{name: "Garage", kind: storetest.Garage, blanks: true, keys: []string{longest, "zebra/below"}},
		{name: "SeaweedFS", kind: storetest.SeaweedFS, versions: true, tags: true},
		{name: "ais", versions: true, tags: true, blanks: true, keys: []string{longest, "zebra/below", "/a//../b"}},
		{name: "AWS", dialect: cloudtest.AWS(), login: "web identity", tags: true},
		{name: "AWS with KMS", dialect: cloudtest.AWSWithKMS(), login: "session", tags: true},
		{name: "GCS", dialect: cloudtest.GCS()},
		{name: "R2", dialect: cloudtest.R2()},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			f := startFleet(t, 1)
			s := storeRig{storeCase: c, archive: newArchiveRig(t, f, f.nodes[0])}
			s.importRig, s.keys = s.archive.importRig, append(c.keys, storeKeys...)
			switch {
			case c.dialect != cloudtest.Dialect{}:
				s.cloud = cloudtest.Start(t, c.dialect)
				s.there = importClient(t, strings.TrimPrefix(s.cloud.URL, "http://"), cloudtest.AccessKey, cloudtest.SecretKey)
				s.addCloud("second", c.login)
				f.run(t, "export and apply", s.reapplying)
			case c.kind == "":
				there := startNode(t)
				s.there = importClient(t, there.address(), rootKey, rootSecret)
				s.addRemote("second", there.url(), rootKey, rootSecret)
				s.addRemote("paged", there.url(), rootKey, rootSecret)
				f.run(t, "what only ais holds", func(t *testing.T) { s.oddHeaders(t, there) })
			default:
				store := storetest.Start(t, c.kind)
				s.there = store.Client
				s.addRemote("second", store.URL, store.AccessKey, store.SecretKey)
				if c.versions {
					s.addRemote("paged", startImportProxy(t, &miniotest.Server{Client: store.Client, AccessKey: store.AccessKey, SecretKey: store.SecretKey}).url, "any", "any")
				}
				if _, err := s.try(store.AccessKey+"\nwrong\n", "remote", "add", "typo", store.URL); err == nil || !strings.Contains(err.Error(), "rejects the secret key") {
					t.Errorf("a wrong secret: got %v", err)
				}
			}
			f.run(t, "import and cutover", s.importing)
			if c.versions {
				f.run(t, "import of versions", s.importingVersions)
			}
			f.run(t, "replication", s.replicating)
			if c.blanks {
				f.run(t, "blank keys", s.blankKeys)
			}
			f.run(t, "archiving", s.archiving)
			f.run(t, "cache", s.caching)
			if s.cloud != nil {
				f.run(t, "damaged writes", s.damagedWrites)
				f.run(t, "damaged downloads", s.damagedDownloads)
				f.run(t, "a public dataset", s.publicDataset)
			}
			if c.login == "web identity" {
				f.run(t, "who may name a file", s.identityNeedsRoot)
			}
			if c.dialect.Encryption == "aws:kms" {
				f.run(t, "no digest", s.hiddenDigest)
			}
		})
	}
}

func (s storeRig) fill(t *testing.T, c *minio.Client, bucket string) {
	o := minio.PutObjectOptions{ContentType: "text/x-odd", CacheControl: "no-cache", UserMetadata: map[string]string{"Note": "a b"}}
	if c == s.local { // minio-go cannot send these to Garage
		o.UserMetadata["Note"], o.ContentDisposition = "two  spaces", "inline;  filename=a"
	}
	if s.tags {
		o.UserTags = map[string]string{"k": "v w"}
	}
	for _, key := range s.keys {
		importPut(t, c, bucket, key, "content of "+key, o)
	}
	importPutParts(t, c, bucket, "parts", minio.PutObjectOptions{ContentType: "text/plain"}, 1, 2)
}

func (s storeRig) wantImported(t *testing.T, bucket string) {
	t.Helper()
	if got, want := replicateContents(t, s.local, bucket), replicateContents(t, s.there, bucket); !slices.Equal(got, want) || len(want) == 0 {
		t.Fatalf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func (s storeRig) importing(t *testing.T) {
	const bucket = "source"
	importOK(t, s.there.MakeBucket(t.Context(), bucket, minio.MakeBucketOptions{}))
	s.fill(t, s.there, bucket)
	s.ais("bucket", "create", bucket)
	s.finish(s.start("second/"+bucket, bucket), "")
	s.wantImported(t, bucket)

	for _, key := range []string{"data/x/y", "data-1/z"} {
		importOK(t, s.there.RemoveObject(t.Context(), bucket, key, minio.RemoveObjectOptions{}))
	}
	importPut(t, s.there, bucket, "docs.html", "changed", minio.PutObjectOptions{})
	cmd := exec.CommandContext(t.Context(), program, "start", "import", "second/"+bucket, bucket, "--final", "--progress")
	cmd.Env = append(environment(), "AIS_ENDPOINT="+s.asked.url(), "AIS_ACCESS_KEY="+rootKey, "AIS_SECRET_KEY="+rootSecret)
	if out, err := cmd.CombinedOutput(); err != nil || strings.Contains(string(out), "does not list a key such as") != s.hides {
		t.Fatalf("the cutover: got %v, want a warning of hidden keys = %t in\n%s", err, s.hides, out)
	}
	s.wantImported(t, bucket)
	s.put(bucket, "writable", "new")
}

// importingVersions lists in pages of three. SeaweedFS then drops dir.txt.
func (s storeRig) importingVersions(t *testing.T) {
	const bucket = "versions"
	importOK(t, s.there.MakeBucket(t.Context(), bucket, minio.MakeBucketOptions{}))
	importOK(t, s.there.EnableVersioning(t.Context(), bucket))
	keys := []string{"dir.txt", "dir/a", "dir/b", "dir/c", "dir/d", "edited", "edited", "deleted"}
	for i, key := range keys {
		importPut(t, s.there, bucket, key, fmt.Sprint(i), minio.PutObjectOptions{})
	}
	importOK(t, s.there.RemoveObject(t.Context(), bucket, "deleted", minio.RemoveObjectOptions{}))
	s.ais("bucket", "create", bucket)
	s.finish(s.start("paged/"+bucket, bucket, "--final"), "")
	var got []string
	for o := range s.local.ListObjectsIter(t.Context(), bucket, minio.ListObjectsOptions{Recursive: true, WithVersions: true}) {
		importOK(t, o.Err)
		got = append(got, o.Key)
	}
	if want := slices.Sorted(slices.Values(append(keys, "deleted"))); !slices.Equal(got, want) || s.ais("cat", bucket+"/edited") != "6" {
		t.Errorf("got %q, want %q with the last edit on top", got, want)
	}
}

func (s storeRig) replicating(t *testing.T) {
	const bucket = "replicated"
	s.bind(bucket)
	if s.dialect.Encryption != "" { // as its copies will be
		importOK(t, s.local.SetBucketEncryption(t.Context(), bucket, sse.NewConfigurationSSES3()))
	}
	s.fill(t, s.local, bucket)
	if s.dialect.Cloudflare {
		importPutParts(t, s.local, bucket, "uneven", minio.PutObjectOptions{ContentType: "text/plain"}, 1, 2, 3)
	}
	s.flush("", bucket)
	s.wantEqual(bucket)

	s.ais("rm", bucket+"/data.csv")
	importPut(t, s.local, bucket, "docs.html", "changed", minio.PutObjectOptions{ContentType: "text/html"})
	importPut(t, s.there, bucket, "data-0/stray", "not from the bucket", minio.PutObjectOptions{})
	s.flush("", bucket, "--prune")
	s.wantEqual(bucket)
}

// blankKeys sends keys that minio-go refuses to the store, and imports them from there.
func (s storeRig) blankKeys(t *testing.T) {
	keys, raw := []string{" ", "\t\n", "\u3000"}, newRaw(s.asked)
	s.bind("blank")
	for _, key := range keys {
		raw.must(t, call{method: "PUT", path: "/blank/" + key, body: []byte(key)})
	}
	s.flush("", "blank")
	s.ais("bucket", "create", "blank-back")
	s.finish(s.start("second/blank", "blank-back", "--final"), "")
	for _, key := range keys {
		if got := raw.must(t, call{method: "GET", path: "/blank-back/" + key}).body; string(got) != key {
			t.Errorf("%q: got %q", key, got)
		}
	}
}

func (s storeRig) archiving(t *testing.T) {
	const bucket = "archived"
	importOK(t, s.there.MakeBucket(t.Context(), "cold", minio.MakeBucketOptions{}))
	s.ais("bucket", "create", bucket)
	s.put(bucket, "small", "a//b", "deleted", strings.Repeat("k", 500), strings.Repeat("k", 1024))
	s.put(bucket, strings.Repeat("0123456789abcdef", 1<<20)+"!", "large")
	want := importHistory(t, s.local, bucket, "deleted")
	s.archive.setRules(bucket)
	s.ais("bucket", "props", bucket, "archive=second/cold")
	s.archive.await(bucket, "released", 5)
	s.ais("rm", bucket+"/deleted")
	s.archive.job("", "archive-clean", bucket)
	if copies := archivedCopies(t, s.there, "cold", ""); len(copies) != 4 {
		t.Errorf("after the cleanup the store has %q, want 4 copies", copies)
	}
	s.archive.restore(s.archive.await(bucket, "released", 4)...)
	s.archive.await(bucket, "restored", 4)
	s.wantHistory(bucket, want)
}

// caching writes through a cached bucket, and reads what the store got from another client.
func (s storeRig) caching(t *testing.T) {
	importOK(t, s.there.MakeBucket(t.Context(), "backend", minio.MakeBucketOptions{}))
	s.ais("bucket", "create", "cached")
	s.ais("bucket", "props", "cached", "backend=second/backend")
	body := strings.Repeat("0123456789", 30_000)
	s.put("cached", body, "with an MD5")
	_, err := s.local.PutObject(t.Context(), "cached", "without", strings.NewReader(body), int64(len(body)), minio.PutObjectOptions{DisableContentSha256: true})
	importOK(t, err)
	importPutParts(t, s.local, "cached", "written", minio.PutObjectOptions{}, 1, 2)
	importPutParts(t, s.there, "backend", "read", minio.PutObjectOptions{}, 1, 2)
	for _, key := range []string{"with an MD5", "without", "written", "read"} {
		o, err := s.there.GetObject(t.Context(), "backend", key, minio.GetObjectOptions{})
		importOK(t, err)
		want, err := io.ReadAll(o)
		importOK(t, errors.Join(err, o.Close()))
		s.wantContent(t, "cached", key, want)
	}
}

// oddHeaders sends an object to another cluster, and imports it from there. The prefix makes it travel by S3.
func (s storeRig) oddHeaders(t *testing.T, there *node) {
	header := http.Header{"Content-Disposition": {"attachment; filename=\"9.41\u202fAM\u3000\ta\u00a0 b.png\""}, "X-Amz-Tagging": {"city=Z%C3%BCrich&%E6%9D%B1=a%20b"},
		"X-Amz-Meta-Edges": {"=?UTF-8?q?_a=09b_?="}, "X-Amz-Meta-Wide": {"=?UTF-8?q?=E3=80=80?="}, "X-Amz-Meta-Words": {"=?UTF-8?q?=3D=3FUTF-8=3Fq=3Fx=3F=3D?="}}
	importOK(t, s.there.MakeBucket(t.Context(), "odd", minio.MakeBucketOptions{}))
	s.ais("bucket", "create", "odd")
	s.ais("bucket", "create", "back")
	newRaw(s.asked).must(t, call{method: "PUT", path: "/odd/key", body: []byte("x"), header: header})
	s.ais("bucket", "props", "odd", "replicate=second/odd/in")
	s.flush("", "odd")
	s.finish(s.start("second/odd", "back", "--final"), "")
	describe := func(n *node, bucket, key string) string {
		o, err := archiveClient(t, n, rootKey, rootSecret).Stat(t.Context(), bucket, key, "")
		importOK(t, err)
		delete(o.Metadata, "ais-replica")
		raw, path := newRaw(n), "/"+bucket+"/"+key
		return fmt.Sprintf("%q %q %s", o.Metadata, raw.must(t, call{method: "HEAD", path: path}).header.Get("Content-Disposition"),
			raw.must(t, call{method: "GET", path: path, query: url.Values{"tagging": {""}}}).body)
	}
	want := describe(s.asked, "odd", "key")
	for _, got := range []string{describe(there, "odd", "in/key"), describe(s.asked, "back", "in/key")} {
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
