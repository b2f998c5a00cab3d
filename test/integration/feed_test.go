package integration

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"mime/multipart"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"

	api "github.com/ais/ais/api/client"
)

// feedMirror has the sizes and ETags of a bucket's objects from its change feed alone.
type feedMirror struct {
	t              testing.TB
	c              *raw
	bucket, cursor string
	objects        map[string]string
}

// followFeed turns the feed of a bucket on and reads it to its end.
func followFeed(t testing.TB, c *raw, bucket string) *feedMirror {
	t.Helper()
	c.want(t, 200, bucket, `PATCH /v1/buckets/@ {"feed":true}`)
	f := &feedMirror{t: t, c: c, bucket: bucket, objects: map[string]string{}}
	f.read()
	return f
}

// read returns the changes since the last call.
func (f *feedMirror) read() (all []api.Change) {
	f.t.Helper()
	for more := true; more; {
		var page api.ChangePage
		importOK(f.t, json.Unmarshal(f.c.want(f.t, 200, f.bucket, "GET /v1/buckets/@/changes?cursor="+f.cursor).body, &page))
		for _, c := range page.Changes {
			if f.objects[c.Name] = fmt.Sprint(c.Size, " ", c.ETag); c.Deleted {
				delete(f.objects, c.Name)
			}
		}
		all, f.cursor, more = append(all, page.Changes...), page.Cursor, page.More
	}
	return all
}

func (f *feedMirror) wantEqualToListing() {
	f.t.Helper()
	f.read()
	listed, c := map[string]string{}, importClient(f.t, strings.TrimPrefix(f.c.url, "http://"), rootKey, rootSecret)
	for o := range c.ListObjectsIter(f.t.Context(), f.bucket, minio.ListObjectsOptions{Recursive: true}) {
		importOK(f.t, o.Err)
		listed[o.Key] = fmt.Sprint(o.Size, " ", o.ETag)
	}
	if !maps.Equal(f.objects, listed) {
		f.t.Errorf("bucket %s: the feed gives %v, the listing %v", f.bucket, f.objects, listed)
	}
}

// wantExpired checks that the cursor gets 410, and starts again.
func (f *feedMirror) wantExpired() {
	f.t.Helper()
	f.c.want(f.t, http.StatusGone, f.bucket, "GET /v1/buckets/@/changes?cursor="+f.cursor)
	f.cursor, f.objects = "", map[string]string{}
	f.wantEqualToListing()
}

func TestFeedAndQuotaThroughANodeWithoutData(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1)
	proxy := f.add("--roles", "proxy")
	c := newRaw(proxy)

	c.want(t, 200, "vault", "PUT /@", "X-Amz-Bucket-Object-Lock-Enabled", "true")
	c.want(t, 200, "vault", "PUT /@?encryption <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"+
		"<SSEAlgorithm>aws:kms</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>")
	feed := followFeed(t, c, "vault")
	version := c.want(t, 200, "vault", "PUT /@/deed secret").header.Get("X-Amz-Version-Id")
	wantEvent := func(step, want string) {
		t.Helper()
		var got []string
		for _, change := range feed.read() {
			got = append(got, fmt.Sprint(change.Event, " ", change.Version == version, " ", change.Size))
		}
		if strings.Join(slices.Compact(got), ",") != want {
			t.Errorf("after %s: got %q, want %q", step, got, want)
		}
		feed.wantEqualToListing()
	}
	wantEvent("a PUT", "written true 6")
	c.want(t, 200, "vault", "PUT /@/deed?legal-hold <LegalHold><Status>ON</Status></LegalHold>")
	wantEvent("a legal hold", "written true 6")
	c.want(t, 403, "vault", "DELETE /@/deed?versionId="+version)
	wantEvent("a refused delete", "")
	c.want(t, 200, "vault", "PUT /@/deed?legal-hold <LegalHold><Status>OFF</Status></LegalHold>")
	c.want(t, 204, "vault", "DELETE /@/deed?versionId="+version)
	wantEvent("a delete", "removed true 0")

	c.want(t, 200, "small", "PUT /@")
	c.want(t, 200, "vault", "PUT /@/large "+strings.Repeat("x", 2000))
	wantCLI(t, proxy, "", "bucket", "props", "small", "quota_bytes=1Ki")
	upload := between(string(c.want(t, 200, "small", "POST /@/parts?uploads").body), "<UploadId>", "<")
	for name, got := range map[string]reply{
		"a form":      postForm(t, proxy, "small", strings.Repeat("x", 2000)),
		"a copy":      c.ask(t, "small", "PUT /@/copy", "X-Amz-Copy-Source", "/vault/large"),
		"a part copy": c.ask(t, "small", "PUT /@/parts?partNumber=1&uploadId="+upload, "X-Amz-Copy-Source", "/vault/large"),
	} {
		if got.status != http.StatusForbidden || !bytes.Contains(got.body, []byte("QuotaExceeded")) {
			t.Errorf("%s over the quota: got %v", name, got)
		}
	}
	if got := postForm(t, proxy, "small", "fits"); got.status != http.StatusNoContent {
		t.Errorf("a form within the quota: got %v", got)
	}
	if got := names(c.list(t, "small", true, 10)); len(got) != 1 {
		t.Errorf("the bucket has %q, want only the form that fits", got)
	}
}

// postForm uploads a file as a browser does, and returns the first answer that is not 503.
func postForm(t *testing.T, n *node, bucket, content string) (got reply) {
	policy := base64.StdEncoding.EncodeToString(fmt.Appendf(nil, `{"expiration":"2999-01-01T00:00:00Z","conditions":[{"bucket":%q},{"key":"posted"}]}`, bucket))
	mac := hmac.New(sha1.New, []byte(rootSecret))
	mac.Write([]byte(policy))
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for _, field := range [][2]string{{"key", "posted"}, {"AWSAccessKeyId", rootKey}, {"policy", policy}, {"signature", base64Of(mac.Sum(nil))}, {"file", content}} {
		importOK(t, form.WriteField(field[0], field[1]))
	}
	importOK(t, form.Close())
	eventually(t, hangMax, "the form is answered", func() error {
		response, err := plain.Post(n.url()+"/"+bucket, form.FormDataContentType(), bytes.NewReader(body.Bytes()))
		if err != nil {
			return err
		}
		if got, err = readReply(response); err == nil && got.status == http.StatusServiceUnavailable {
			return fmt.Errorf("got %v", got)
		}
		return err
	})
	return got
}

func TestFeedExpiresWhenKeysAreLost(t *testing.T) {
	t.Parallel()
	disks := []string{filepath.Join(t.TempDir(), "m"), filepath.Join(t.TempDir(), "m")}
	f := startFleet(t, 1, "--mountpath", disks[0], "--mountpath", disks[1], "--allow-shared-filesystem")
	n := f.nodes[0]
	f.smallBucket("single", "copies=1")
	feed := followFeed(t, newRaw(n), "single")
	wantLoss := func(cause string) {
		t.Helper()
		before := len(feed.objects)
		if feed.wantExpired(); len(feed.objects) >= before {
			t.Fatalf("%s has cost none of %d objects", cause, before)
		}
	}

	n.stop()
	importOK(t, os.RemoveAll(disks[1]))
	n.start()
	f.agree(hangMax)
	eventually(t, hangMax, "the disk is forgotten", func() error {
		return newRaw(n).rest(t.Context(), "POST", "/v1/cluster/nodes/"+f.id(n)+"/forget?force=true&mountpath="+disks[1], nil, nil)
	})
	wantLoss("a forgotten disk")

	victim := value{"victim", 2, 20_000}
	storeValue(t, n, "single", victim)
	feed.read()
	n.stop()
	for _, name := range regularFiles(t, disks[0]) {
		content, err := os.ReadFile(filepath.Join(disks[0], name))
		importOK(t, err)
		if filepath.Ext(name) == ".vol" && bytes.Contains(content, victim.bytes()[:64]) {
			importOK(t, os.WriteFile(filepath.Join(disks[0], name), make([]byte, len(content)), 0o600))
		}
	}
	importOK(t, os.RemoveAll(filepath.Join(disks[0], ".ais", "index")))
	n.start()
	eventually(t, hangMax, "the loss is accepted", func() error {
		return newRaw(n).rest(t.Context(), "POST", "/v1/nodes/"+f.id(n)+"/mountpaths/accept-loss", map[string]string{"path": disks[0]}, nil)
	})
	wantLoss("damage without an index")

	n.stop()
	n.start()
	feed.wantEqualToListing() // the same damage expires no cursor again
}
