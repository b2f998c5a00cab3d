package s3

import (
	"archive/tar"
	"bytes"
	"context"
	"encoding/base64"
	"os"
	"strings"
	"testing"

	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/member"
)

// newBulkTown has a bucket in which bob may write below bob/. The key "full" cannot be stored.
func newBulkTown(t *testing.T) *town {
	dir := t.TempDir()
	w := newTown(t, func(c *setup) {
		c.TemporaryFile = func() (member.Spill, error) { return os.CreateTemp(dir, "") }
		c.PutAnywhere = func(ctx context.Context, r *ais.PutRequest) error {
			if r.Name == "full" {
				return ais.NounErrorf(ais.Exhausted, ais.NounQuota, "the bucket is full")
			}
			_, err := c.Objects.Put(ctx, r)
			return err
		}
	})
	w.tell(`
		alice PUT /bucket = 200
		alice PUT /bucket?policy <<{"Statement":{"Effect":"Allow","Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::bucket/bob/*"}} = 204`)
	return w
}

func tarOf(t *testing.T, members ...tar.Header) string {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, h := range members {
		if err := w.WriteHeader(&h); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write(pattern(int(h.Size))); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestBulkUploadStoresItsMembers(t *testing.T) {
	w := newBulkTown(t)
	var body bytes.Buffer
	packer := s2.NewWriter(&body)
	_, err := packer.Write([]byte(tarOf(t, tar.Header{Name: "./"}, tar.Header{Name: "./d/"}, tar.Header{Name: "a", Size: 300000},
		tar.Header{Name: "/a", Size: 9, PAXRecords: map[string]string{"minio.metadata.Content-Type": "a/b"}})))
	if err != nil || packer.Close() != nil {
		t.Fatal(err)
	}
	got := w.as("bob", "PUT", "/bucket/bob/tar", body.String(), headerUnpack, "true", headerUnpackPrefix, "bob", "X-Amz-Meta-Colour", "red")
	if got.status != 200 {
		t.Fatal(got)
	}
	got = w.as("alice", "GET", "/bucket/bob/a", "")
	if h := got.header; got.body != string(pattern(9)) || h.Get("Content-Type") != "a/b" || h.Get("X-Amz-Meta-Colour") != "red" || h.Get(headerUnpack) != "" {
		t.Errorf("got %.20q with %v, want the last member of that name", got.body, h)
	}
	w.as("alice", "PUT", "/bucket/tar", tarOf(t, tar.Header{Name: "skipped/"}), headerUnpack, "true", headerUnpackNoFolders, "true")
	if list := w.as("alice", "GET", "/bucket", "").body; strings.Count(list, "<Key>") != 2 || !strings.Contains(list, "<Key>bob/d/<") {
		t.Errorf("got %s, want bob/a and bob/d/", list)
	}
	got = w.as("alice", "PUT", "/bucket/tar", tarOf(t, tar.Header{Name: "full"}), headerUnpack, "true")
	if got.code() != "QuotaExceeded" || !strings.Contains(got.body, "Member") {
		t.Errorf("a member that cannot be stored: got %v", got)
	}
}

func TestBulkUploadFormats(t *testing.T) {
	w := newBulkTown(t)
	bzipped, err := base64.StdEncoding.DecodeString("QlpoOTFBWSZTWVpvX/sAAG37gMmAAAFAAHWAAAhyIt6QCAggAFRCnqaaGTTEGZR+oJIiDRoAAaUlaOhB7FCEQ6nYNKNSBDAxe82RBhGTmSTvtzR70Qmrf8KygfASMzIsC7kinChILTev/YA=")
	if err != nil {
		t.Fatal(err)
	}
	packer, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ key, content, body string }{
		{"bzip2", "meow", string(bzipped)},
		{"zstd", string(pattern(9)), string(packer.EncodeAll([]byte(tarOf(t, tar.Header{Name: "zstd", Size: 9})), nil))},
		{"BZh9", string(pattern(9)), tarOf(t, tar.Header{Name: "BZh9", Size: 9})},
		{"file", string(pattern(9)), tarOf(t, tar.Header{Name: "link", Typeflag: tar.TypeSymlink, Linkname: "file"}, tar.Header{Name: "file", Size: 9})},
	} {
		if got := w.as("alice", "PUT", "/bucket/tar", c.body, headerUnpack, "true"); got.status != 200 {
			t.Errorf("%s: got %v", c.key, got)
		}
		if got := w.as("alice", "GET", "/bucket/"+c.key, ""); got.body != c.content {
			t.Errorf("%s: got %q, want %q", c.key, got.body, c.content)
		}
	}
	w.tell("alice GET /bucket/link = 404 NoSuchKey")
}

func TestARefusedBulkUploadStoresNothing(t *testing.T) {
	w := newBulkTown(t)
	first := tar.Header{Name: "bob/a", Size: 2000}
	good := tarOf(t, first)
	withRecord := func(name, value string) string {
		return tarOf(t, first, tar.Header{Name: "bob/b", PAXRecords: map[string]string{name: value}})
	}
	for name, c := range map[string]struct {
		body, code string
		headers    []string
	}{
		"a member elsewhere":    {tarOf(t, first, tar.Header{Name: "bob/../alice"}), "AccessDenied", nil},
		"a prefix elsewhere":    {good, "AccessDenied", []string{headerUnpackPrefix, "alice"}},
		"tags without a permit": {withRecord("minio.metadata.X-Amz-Tagging", "a=b"), "AccessDenied", nil},
		"a version id":          {withRecord("minio.versionId", "1"), "NotImplemented", nil},
		"a hard link":           {tarOf(t, first, tar.Header{Name: "bob/b", Typeflag: tar.TypeLink, Linkname: "a"}), "InvalidRequest", nil},
		"a huge zstd window":    {"\x28\xb5\x2f\xfd\x00\xa0\x01\x00\x00", "InvalidRequest", nil},
		"a cut file":            {good[:1000], "InvalidRequest", nil},
		"two files":             {good + good, "InvalidRequest", nil},
		"no tar file":           {"hello", "InvalidRequest", nil},
		"another digest":        {good, "BadDigest", []string{"Content-Md5", md5Of("x")}},
		"a condition":           {good, "NotImplemented", []string{"If-None-Match", "*"}},
	} {
		if got := w.as("bob", "PUT", "/bucket/bob/tar", c.body, append(c.headers, headerUnpack, "true")...); got.code() != c.code {
			t.Errorf("%s: got %d %s, want %s", name, got.status, got.body, c.code)
		}
	}
	for name, got := range map[string]*reply{
		"anonymous":    w.as("", "PUT", "/bucket/bob/tar", good, headerUnpack, "true"),
		"in the query": w.as("bob", "PUT", "/bucket/bob/tar?"+headerUnpack+"=true", good),
		"multipart":    w.as("bob", "POST", "/bucket/bob/tar?uploads", "", headerUnpack, "true"),
	} {
		if got.status != 501 {
			t.Errorf("%s: got %v", name, got)
		}
	}
	if list := w.as("alice", "GET", "/bucket", "").body; strings.Contains(list, "<Key>") {
		t.Errorf("got %s", list)
	}
}

func TestAFileWithTheNameOfAFolderReplacesNoObject(t *testing.T) {
	w := newBulkTown(t)
	// Go writes no such file. The long name is in a PAX record, which has no checksum.
	name := strings.Repeat("a", 200)
	for size, want := range []int{200, 400} {
		body := tarOf(t, tar.Header{Name: name, Size: 9}, tar.Header{Name: name + "!", Size: int64(size)})
		got := w.as("alice", "PUT", "/bucket/tar", strings.Replace(body, name+"!", name+"/", 1), headerUnpack, "true")
		if kept := w.as("alice", "GET", "/bucket/"+name, ""); got.status != want || len(kept.body) != 9 {
			t.Errorf("size %d: got %v, and then %v", size, got, kept)
		}
	}
}

func TestAStoredTarFileDoesNotAskItsCopierToUnpackIt(t *testing.T) {
	w := newBulkTown(t)
	body := tarOf(t, tar.Header{Name: "alice/precious"})
	for _, agent := range []string{importAgent, ais.CacheAgent} {
		w.as("bob", "PUT", "/bucket/bob/"+agent, body, headerUnpack, "true", "User-Agent", agent)
		got := w.as("alice", "GET", "/bucket/bob/"+agent, "")
		if got.body != body || got.header.Get(headerUnpack) != "" || got.header.Get(headerMissingMeta) != "1" {
			t.Errorf("%s: got %d with %v", agent, got.status, got.header)
		}
	}
	if got := w.as("alice", "GET", "/bucket?list-type=2&metadata=true", ""); got.status != 200 || strings.Contains(got.body, headerUnpack) {
		t.Errorf("got %v", got)
	}
}
