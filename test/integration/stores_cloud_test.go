package integration

import (
	"bytes"
	"compress/gzip"
	"crypto/md5"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/test/cloudtest"
)

// The steps of TestEveryJobWithEveryStore for the imitations of public clouds.

func (s storeRig) file(name, text string) string {
	path := filepath.Join(s.t.TempDir(), name)
	importOK(s.t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// addCloud defines a remote as a site behind a firewall would: with TLS, through a proxy, and with the bucket in the host name.
func (s storeRig) addCloud(name, login string) {
	args := []string{"remote", "add", name, "https://" + cloudtest.Host, "--force", "--virtual-host", "--proxy", s.cloud.URL, "--ca-file", s.file("ca.pem", s.cloud.CA)}
	env := []string{"AIS_REMOTE_PROXY_LOGIN=" + cloudtest.ProxyLogin}
	switch login {
	case "anonymous":
		args = append(args, "--anonymous")
	case "web identity":
		args = append(args, "--web-identity-file", s.file("token", s.cloud.NewIdentity()), "--role-arn", cloudtest.Role)
	case "session":
		keys := s.cloud.NewSession()
		env = append(env, "AIS_REMOTE_ACCESS_KEY="+keys.AccessKeyID, "AIS_REMOTE_SECRET_KEY="+keys.SecretAccessKey, "AIS_REMOTE_SESSION_TOKEN="+keys.SessionToken)
	default:
		env = append(env, "AIS_REMOTE_ACCESS_KEY="+cloudtest.AccessKey, "AIS_REMOTE_SECRET_KEY="+cloudtest.SecretKey)
	}
	eventually(s.t, hangMax, "the remote is added", func() error { // the command level rises soon after the start
		_, _, err := s.command("", env, args...)
		return err
	})
}

// reapplying removes the remote, and restores it from an export. The further steps use that one.
func (s storeRig) reapplying(t *testing.T) {
	exported := s.ais("export")
	if shown := exported + s.ais("remote", "ls", "--json"); strings.Contains(shown, "p@ss") || strings.Contains(shown, cloudtest.SecretKey) {
		t.Errorf("a secret is shown in\n%s", shown)
	}
	file, keys := s.file("cluster.yaml", exported), s.cloud.NewSession()
	s.ais("apply", "-f", file) // it needs no secret to change nothing
	s.ais("remote", "rm", "second")
	s.refuses("needs proxy_login", "apply", "-f", file)
	if s.login != "session" {
		keys.AccessKeyID, keys.SecretAccessKey = cloudtest.AccessKey, cloudtest.SecretKey
	}
	_, _, err := s.command("", []string{"REMOTE_SECOND_PROXY_LOGIN=" + cloudtest.ProxyLogin, "REMOTE_SECOND_ACCESS_KEY=" + keys.AccessKeyID,
		"REMOTE_SECOND_SECRET_KEY=" + keys.SecretAccessKey, "REMOTE_SECOND_SESSION_TOKEN=" + keys.SessionToken}, "apply", "-f", file)
	importOK(t, err)
	if got := s.ais("export"); got != exported {
		t.Errorf("got\n%s\nwant\n%s", got, exported)
	}
}

// identityNeedsRoot has an administrator name a file of the nodes.
func (s storeRig) identityNeedsRoot(t *testing.T) {
	const user = `{"name":"ann","policies":["admin"],"access_key":"ann-key","secret_key":"the-secret-key-of-ann"}`
	newRaw(s.asked).must(t, call{method: "POST", path: "/v1/users", body: []byte(user)})
	before := s.cloud.Exchanges()
	_, _, err := s.command("", []string{"AIS_ACCESS_KEY=ann-key", "AIS_SECRET_KEY=the-secret-key-of-ann"},
		"remote", "add", "other", s.cloud.URL, "--web-identity-file", s.file("token", "eyJhbGciOiJSUzI1NiJ9.e30.c2ln"))
	if err == nil || !strings.Contains(err.Error(), "requires a root key") || s.cloud.Exchanges() != before {
		t.Errorf("got %v", err)
	}
}

// publicDataset reads a bucket that allows only to list and to get.
func (s storeRig) publicDataset(t *testing.T) {
	const bucket = cloudtest.PublicPrefix
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	_, _ = io.WriteString(packer, strings.Repeat("sample ", 1000)) // it writes to memory
	importOK(t, packer.Close())
	s.cloud.Bucket(bucket)
	importPut(t, s.there, bucket, "packed", packed.String(), minio.PutObjectOptions{ContentEncoding: "gzip"})
	s.addCloud("open", "anonymous")
	s.ais("bucket", "create", bucket)
	_, warnings, err := s.command("", nil, "start", "import", "open/"+bucket, bucket, "--final", "--progress")
	if err != nil || !strings.Contains(warnings, "only current objects") {
		t.Errorf("got %v, want a warning in\n%s", err, warnings)
	}
	s.wantContent(t, bucket, "packed", packed.Bytes())
	s.ais("bucket", "create", "dataset")
	s.ais("bucket", "props", "dataset", "backend=open/"+bucket)
	s.wantContent(t, "dataset", "packed", packed.Bytes())
}

// content reads an object of the cluster without a retry.
func (s storeRig) content(t *testing.T, bucket, key string) ([]byte, error) {
	address, err := s.local.PresignedGetObject(t.Context(), bucket, key, hangMax, nil)
	importOK(t, err)
	reply, err := (&http.Client{Transport: &http.Transport{DisableCompression: true, DisableKeepAlives: true}}).Get(address.String())
	if err != nil {
		return nil, err
	}
	defer func() { _ = reply.Body.Close() }() // it was only read
	if reply.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("status %s", reply.Status)
	}
	return io.ReadAll(reply.Body)
}

func (s storeRig) wantContent(t *testing.T, bucket, key string, want []byte) {
	t.Helper()
	if got, err := s.content(t, bucket, key); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s/%s: got %d bytes, %v, want %d", bucket, key, len(got), err, len(want))
	}
}

// damagedDownloads imports and caches an object of one part and one of two, first with a wrong byte.
func (s storeRig) damagedDownloads(t *testing.T) {
	const bucket = "damaged"
	s.cloud.Bucket(bucket)
	importPut(t, s.there, bucket, "whole", "content", minio.PutObjectOptions{})
	importPutParts(t, s.there, bucket, "parts", minio.PutObjectOptions{}, 1, 2)
	s.ais("bucket", "create", bucket)
	s.ais("bucket", "create", "damaged-cache")
	s.ais("bucket", "props", "damaged-cache", "backend=second/"+bucket)
	s.cloud.DamagesDownloads.Store(true)
	s.finish(s.start("second/"+bucket, bucket), "do not match")
	for _, key := range []string{"whole", "parts"} {
		for _, reader := range []string{bucket, "damaged-cache"} {
			if got, err := s.content(t, reader, key); err == nil {
				t.Errorf("%s/%s: got %d damaged bytes", reader, key, len(got))
			}
		}
	}
	s.cloud.DamagesDownloads.Store(false)
	size := 0
	for _, key := range []string{"whole", "parts"} {
		want, _ := s.cloud.Content(bucket, key)
		s.wantContent(t, "damaged-cache", key, want)
		size += len(want)
	}
	s.cloud.Downloaded.Store(0)
	s.finish(s.start("second/"+bucket, bucket, "--final"), "")
	if got := s.cloud.Downloaded.Load(); got != int64(size) && !s.dialect.Google { // which ignores the first request's part number
		t.Errorf("the import has downloaded %d bytes for %d", got, size)
	}
	s.wantImported(t, bucket)
}

// damagedWrites writes through a cache to a store that gets a wrong byte and takes it.
func (s storeRig) damagedWrites(t *testing.T) {
	s.cloud.IgnoresDigests.Store(true)
	defer s.cloud.IgnoresDigests.Store(false)
	s.cloud.DamagesUploads.Store(1)
	body := []byte(strings.Repeat(rand.Text(), 20_000))
	_, err := s.local.PutObject(t.Context(), "cached", "retried", bytes.NewReader(body), int64(len(body)), minio.PutObjectOptions{DisableContentSha256: true})
	if got, _ := s.cloud.Content("backend", "retried"); err != nil || !bytes.Equal(got, body) || s.cloud.DamagesUploads.Load() != 0 {
		t.Errorf("after the client's retry the store has other bytes: %v", err)
	}
}

// hiddenDigest imports an object that was encrypted with SSE-KMS before Amazon added a checksum to each.
func (s storeRig) hiddenDigest(t *testing.T) {
	const bucket, content = "hidden", "content"
	s.cloud.Bucket(bucket)
	importPut(t, s.there, bucket, "key", content, minio.PutObjectOptions{})
	s.cloud.Intercept(func(w http.ResponseWriter, r *http.Request, store http.Handler) {
		importAlter(withoutChecksum{w}, r, store, slices.Clone)
	})
	defer s.cloud.Intercept(nil)
	s.cloud.Downloaded.Store(0)
	s.ais("bucket", "create", bucket)
	s.finish(s.start("second/"+bucket, bucket, "--final"), "")
	o, err := s.local.StatObject(t.Context(), bucket, "key", minio.StatObjectOptions{})
	if got := s.cloud.Downloaded.Load(); err != nil || got != int64(len(content)) || o.ETag != fmt.Sprintf("%x", md5.Sum([]byte(content))) {
		t.Errorf("got %v, the ETag %s, and a download of %d bytes", err, o.ETag, got)
	}
}

type withoutChecksum struct{ http.ResponseWriter }

func (w withoutChecksum) WriteHeader(status int) {
	w.Header().Del("X-Amz-Checksum-Crc64nvme")
	w.ResponseWriter.WriteHeader(status)
}
