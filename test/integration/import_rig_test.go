package integration

import (
	"bytes"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/signer"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/miniotest"
)

// importRig is a cluster that imports through the commands of an operator.
type importRig struct {
	*fleet
	asked *node
	local *minio.Client
}

func newImportRig(t testing.TB, f *fleet, asked *node) *importRig {
	return &importRig{f, asked, importClient(t, asked.address(), rootKey, rootSecret)}
}

func importClient(t testing.TB, address, key, secret string) *minio.Client {
	t.Helper()
	transport := &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: 32}
	t.Cleanup(transport.CloseIdleConnections)
	c, err := minio.New(address, &minio.Options{Creds: credentials.NewStaticV4(key, secret, ""), Region: region, Transport: onlyUnavailable{t, transport}, MaxRetries: 60})
	importOK(t, err)
	return c
}

// onlyUnavailable fails the test at any status but 503 that minio-go would hide by a retry. The number of 503s in a
// failover depends on the speed of the machine.
type onlyUnavailable struct {
	t    testing.TB
	next http.RoundTripper
}

func (o onlyUnavailable) RoundTrip(r *http.Request) (*http.Response, error) {
	reply, err := o.next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	switch reply.StatusCode {
	case http.StatusRequestTimeout, http.StatusTooManyRequests, http.StatusInternalServerError, http.StatusBadGateway, http.StatusGatewayTimeout:
		o.t.Errorf("%s %s: got %s", r.Method, r.URL, reply.Status)
	}
	return reply, nil
}

func importOK(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// try runs a command. stdin holds the keys for 'ais remote add'.
func (r *importRig) try(stdin string, args ...string) (string, error) {
	out, _, err := r.command(stdin, nil, args...)
	return out, err
}

// command is try with further variables. It also returns the standard error.
func (r *importRig) command(stdin string, env []string, args ...string) (_, _ string, _ error) {
	cmd := exec.CommandContext(r.t.Context(), program, args...)
	cmd.Env = slices.Concat(environment(), []string{"AIS_ENDPOINT=" + r.asked.url(), "AIS_ACCESS_KEY=" + rootKey, "AIS_SECRET_KEY=" + rootSecret}, env)
	var stderr strings.Builder
	cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("ais %s: %w: %s", strings.Join(args, " "), err, &stderr)
	}
	return string(out), stderr.String(), err
}

func (r *importRig) ais(args ...string) string {
	r.t.Helper()
	out, err := r.try("", args...)
	importOK(r.t, err)
	return out
}

func (r *importRig) refuses(want string, args ...string) {
	r.t.Helper()
	if _, err := r.try("", args...); err == nil || !strings.Contains(err.Error(), want) {
		r.t.Errorf("%v: got %v, want an error with %q", args, err, want)
	}
}

func (r *importRig) addRemote(name, url, key, secret string) {
	r.t.Helper()
	eventually(r.t, hangMax, "the remote is added", func() error { // the command level rises soon after the start
		_, err := r.try(key+"\n"+secret+"\n", "remote", "add", name, url, "--force")
		return err
	})
}

func (r *importRig) start(args ...string) string {
	r.t.Helper()
	var x api.Xaction
	importOK(r.t, json.Unmarshal([]byte(r.ais(append([]string{"start", "import", "--json"}, args...)...)), &x))
	return x.ID
}

// finish waits for a job, which must fail with an error that contains failure, or complete if that is empty.
func (r *importRig) finish(id, failure string) *api.Xaction {
	r.t.Helper()
	x := r.awaitJob(r.asked, id, "ends", func(x *api.Xaction) bool { return completed(x) || x.State == "failed" })
	if completed(x) != (failure == "") || failure != "" && !strings.Contains(x.Error, failure) {
		r.t.Fatalf("the import is %s with the error %q, want %q", x.State, x.Error, failure)
	}
	return x
}

// importHistory describes every version of a bucket as a client sees it, except for its id and the keys in skip.
func importHistory(t testing.TB, c *minio.Client, bucket string, skip ...string) (lines []string) {
	t.Helper()
	for o := range c.ListObjectsIter(t.Context(), bucket, minio.ListObjectsOptions{Recursive: true, WithVersions: true}) {
		importOK(t, o.Err)
		if slices.Contains(skip, o.Key) {
			continue
		}
		line := fmt.Sprintf("%q at %d marker=%t", o.Key, o.LastModified.UnixMilli(), o.IsDeleteMarker)
		if !o.IsDeleteMarker {
			body, info, header, err := minio.Core{Client: c}.GetObject(t.Context(), bucket, o.Key, minio.GetObjectOptions{VersionID: o.VersionID})
			importOK(t, err)
			sum := sha256.New()
			_, err = io.Copy(sum, body)
			importOK(t, err)
			importOK(t, body.Close())
			line += fmt.Sprintf(" %d bytes %.8x etag=%s %v", o.Size, sum.Sum(nil), o.ETag, info.UserMetadata)
			for _, name := range []string{"Content-Type", "Content-Encoding", "Cache-Control", "Content-Disposition", "Content-Language", "Expires",
				"X-Amz-Object-Lock-Mode", "X-Amz-Server-Side-Encryption"} {
				line += "|" + header.Get(name)
			}
			line += fmt.Sprintf(" until=%.19s hold=%t", header.Get("X-Amz-Object-Lock-Retain-Until-Date"), header.Get("X-Amz-Object-Lock-Legal-Hold") == "ON")
			if info.UserTagCount > 0 {
				tags, err := c.GetObjectTagging(t.Context(), bucket, o.Key, minio.GetObjectTaggingOptions{VersionID: o.VersionID})
				importOK(t, err)
				line += fmt.Sprint(" ", tags.ToMap())
			}
		}
		lines = append(lines, line)
	}
	return lines
}

func (r *importRig) wantHistory(bucket string, want []string, skip ...string) {
	r.t.Helper()
	if got := importHistory(r.t, r.local, bucket, skip...); !slices.Equal(got, want) || len(want) == 0 {
		r.t.Fatalf("bucket %s has\n%s\nwant\n%s", bucket, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func importPut(t testing.TB, c *minio.Client, bucket, key, body string, o minio.PutObjectOptions) string {
	t.Helper()
	o.SendContentMd5, o.DisableContentSha256 = true, true
	info, err := c.PutObject(t.Context(), bucket, key, strings.NewReader(body), int64(len(body)), o)
	importOK(t, err)
	return info.VersionID
}

// importPutParts uploads parts of unequal sizes with the given numbers.
func importPutParts(t testing.TB, c *minio.Client, bucket, key string, o minio.PutObjectOptions, numbers ...int) {
	t.Helper()
	core := minio.Core{Client: c}
	id, err := core.NewMultipartUpload(t.Context(), bucket, key, o)
	importOK(t, err)
	var parts []minio.CompletePart
	for i, number := range numbers {
		body := bytes.Repeat([]byte{byte('a' + i)}, 5<<20+i)
		if i == len(numbers)-1 {
			body = body[:1000]
		}
		sum := md5.Sum(body)
		part, err := core.PutObjectPart(t.Context(), bucket, key, id, number, bytes.NewReader(body), int64(len(body)),
			minio.PutObjectPartOptions{DisableContentSha256: true, Md5Base64: base64.StdEncoding.EncodeToString(sum[:])})
		importOK(t, err)
		parts = append(parts, minio.CompletePart{PartNumber: number, ETag: part.ETag})
	}
	_, err = core.CompleteMultipartUpload(t.Context(), bucket, key, id, parts, minio.PutObjectOptions{})
	importOK(t, err)
}

// importFault answers a request in place of the source, and reports whether it did. next is the source.
type importFault func(w http.ResponseWriter, r *http.Request, next http.Handler) bool

// importProxy stands before MinIO, cuts listings into pages of three entries, and injects faults.
type importProxy struct {
	url   string
	fault atomic.Pointer[importFault]
}

func startImportProxy(t testing.TB, source *miniotest.Server) *importProxy {
	transport := &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: 64}
	next := &httputil.ReverseProxy{Transport: transport,
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
		Rewrite: func(p *httputil.ProxyRequest) {
			p.SetURL(source.Client.EndpointURL())
			if query := p.Out.URL.Query(); importLists(p.In) {
				query.Set("max-keys", "3")
				p.Out.URL.RawQuery = query.Encode()
			}
			p.Out = signer.SignV4(*p.Out, source.AccessKey, source.SecretKey, "", region)
		}}
	p := &importProxy{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if fault := p.fault.Load(); fault == nil || *fault == nil || !(*fault)(w, r, next) {
			next.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(func() { server.CloseClientConnections(); server.Close(); transport.CloseIdleConnections() })
	p.url = server.URL
	return p
}

func (p *importProxy) inject(f importFault) { p.fault.Store(&f) }

func importLists(r *http.Request) bool { return r.URL.Query().Has("prefix") }

func importDownloads(r *http.Request) bool {
	query := r.URL.Query()
	query.Del("versionId")
	query.Del("partNumber")
	return r.Method == http.MethodGet && len(query) == 0 && strings.Count(strings.Trim(r.URL.Path, "/"), "/") > 0
}

// importAlter answers with the source's reply after change has edited its body. The length stays as declared.
func importAlter(w http.ResponseWriter, r *http.Request, next http.Handler, change func([]byte) []byte) bool {
	reply := httptest.NewRecorder()
	next.ServeHTTP(reply, r)
	maps.Copy(w.Header(), reply.Header())
	w.WriteHeader(reply.Code)
	_, _ = w.Write(change(reply.Body.Bytes())) // the client may be gone
	return true
}

func importRefuse(w http.ResponseWriter, status int, code string) bool {
	w.WriteHeader(status)
	_, _ = fmt.Fprintf(w, "<Error><Code>%s</Code><Message>injected</Message><RequestId>1</RequestId></Error>", code)
	return true
}
