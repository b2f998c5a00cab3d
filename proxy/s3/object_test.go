package s3

import (
	"bytes"
	"crypto/md5"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
)

func quotedMD5(b []byte) string {
	sum := md5.Sum(b)
	return `"` + hex.EncodeToString(sum[:]) + `"`
}

func TestPutAndGet(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	for _, n := range []int{0, 1, 4 << 10, 64<<10 + 1, 3 << 20} {
		body := pattern(n)
		key := fmt.Sprintf("size/%d", n)
		put, err := w.client.PutObject(t.Context(), &awss3.PutObjectInput{Bucket: aws.String("bucket"), Key: &key, Body: bytes.NewReader(body)})
		if err != nil {
			t.Fatalf("put %d bytes: %v", n, err)
		}
		if got, want := aws.ToString(put.ETag), quotedMD5(body); got != want {
			t.Errorf("put %d bytes: got tag %s, want %s", n, got, want)
		}
		get, err := w.client.GetObject(t.Context(), &awss3.GetObjectInput{Bucket: aws.String("bucket"), Key: &key})
		if err != nil {
			t.Fatalf("get %d bytes: %v", n, err)
		}
		if got := readAll(t, get.Body); !bytes.Equal(got, body) {
			t.Errorf("get %d bytes: got %d others", n, len(got))
		}
		if aws.ToString(get.ETag) != quotedMD5(body) || aws.ToInt64(get.ContentLength) != int64(n) {
			t.Errorf("get %d bytes: got tag %s, length %d", n, aws.ToString(get.ETag), aws.ToInt64(get.ContentLength))
		}
	}
}

func TestObjectHeaders(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	sent := map[string]string{
		"Content-Type": "text/x-test; charset=utf-8", "Cache-Control": "max-age=60", "Content-Disposition": `attachment; filename="a b"`,
		"Content-Encoding": "gzip", "Content-Language": "de", "Expires": "Thu, 01 Dec 2033 16:00:00 GMT",
		"X-Amz-Website-Redirect-Location": "/elsewhere", "X-Amz-Storage-Class": "STANDARD_IA",
		"X-Amz-Meta-Colour": "blue", "X-Amz-Meta-Long-Name": "=?UTF-8?q?gr=C3=BCn?=",
	}
	var headers []string
	for name, value := range sent {
		headers = append(headers, name, value)
	}
	headers = append(headers, "X-Amz-Tagging", "a=1&b=2")
	w.expect(200, "", "PUT", "/bucket/key", "hello", headers...)
	get := w.expect(200, "", "GET", "/bucket/key", "")
	head := w.expect(200, "", "HEAD", "/bucket/key", "")
	for name, want := range sent {
		if got := get.header.Get(name); got != want {
			t.Errorf("GET: %s: got %q, want %q", name, got, want)
		}
	}
	for name := range get.header {
		if name == "Date" || name == "X-Amz-Request-Id" {
			continue
		}
		if g, h := get.header.Get(name), head.header.Get(name); g != h {
			t.Errorf("%s: GET says %q, HEAD says %q", name, g, h)
		}
	}
	for name, want := range map[string]string{"Content-Length": "5", "Accept-Ranges": "bytes", "Server": "ais",
		"X-Amz-Tagging-Count": "2", "X-Amz-Id-2": "bm9kZS0x", "Etag": quotedMD5([]byte("hello"))} {
		if got := head.header.Get(name); got != want {
			t.Errorf("HEAD: %s: got %q, want %q", name, got, want)
		}
	}
	if id := get.header.Get("X-Amz-Request-Id"); len(id) != 16 || id == head.header.Get("X-Amz-Request-Id") {
		t.Errorf("x-amz-request-id: got %q and %q, want two different ids of 16 digits", id, head.header.Get("X-Amz-Request-Id"))
	}
	if _, err := time.Parse(http.TimeFormat, get.header.Get("Last-Modified")); err != nil {
		t.Errorf("Last-Modified: %v", err)
	}

	w.put("bucket", "plain", "x")
	if got := w.do("PUT", "/bucket/bare", "x"); got.status != 200 {
		t.Fatalf("put without headers: %d", got.status)
	}
	if got := w.do("HEAD", "/bucket/bare", "").header.Get("Content-Type"); got != "binary/octet-stream" {
		t.Errorf("content type of an object without one: got %q", got)
	}
}

func TestBadAttributes(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	for _, c := range []struct {
		status      int
		code        string
		name, value string
	}{
		{400, "MetadataTooLarge", "X-Amz-Meta-Big", strings.Repeat("x", 2046)},
		{200, "", "X-Amz-Meta-Big", strings.Repeat("x", 2045)},
		{400, "InvalidStorageClass", "X-Amz-Storage-Class", "SHINY"},
		{400, "InvalidStorageClass", "X-Amz-Storage-Class", "GLACIER"},
		{200, "", "X-Amz-Storage-Class", "STANDARD"},
		{400, "InvalidRedirectLocation", "X-Amz-Website-Redirect-Location", "elsewhere"},
		{400, "InvalidTag", "X-Amz-Tagging", "a=1%3F"},
		{400, "InvalidArgument", "X-Amz-Tagging", "a=1&a=2"},
		{200, "", "X-Amz-Acl", "private"},
		{200, "", "X-Amz-Acl", "bucket-owner-full-control"},
		{400, "AccessControlListNotSupported", "X-Amz-Acl", "public-read"},
		{400, "InvalidArgument", "X-Amz-Acl", "everyone"},
		{400, "AccessControlListNotSupported", "X-Amz-Grant-Read", `id="x"`},
		{501, "NotImplemented", "X-Amz-Future", "1"},
		{400, "InvalidArgument", "X-Amz-Server-Side-Encryption-Customer-Algorithm", "AES256"},
		{400, "InvalidArgument", "X-Amz-Object-Lock-Mode", "GOVERNANCE"},
		{400, "InvalidRequest", "X-Amz-Object-Lock-Legal-Hold", "ON"},
		{400, "InvalidDigest", "Content-Md5", "nonsense"},
		{400, "InvalidDigest", "Content-Md5", ""},
		{400, "InvalidDigest", "Content-Md5", "YWJj"},
		{400, "BadDigest", "Content-Md5", "1B2M2Y8AsgTpgAmY7PhCfg=="},
		{400, "InvalidRequest", "X-Amz-Checksum-Crc32", "nonsense"},
		{400, "BadDigest", "X-Amz-Checksum-Crc32", "AAAAAA=="},
		{400, "InvalidRequest", "X-Amz-Sdk-Checksum-Algorithm", "CRC32"},
		{400, "InvalidRequest", "X-Amz-Sdk-Checksum-Algorithm", "XXHASH"},
	} {
		w.expect(c.status, c.code, "PUT", "/bucket/key-"+c.code, "hello", c.name, c.value)
	}
	w.expect(400, "InvalidRequest", "PUT", "/bucket/two", "hello", "X-Amz-Checksum-Crc32", "NhCmhg==", "X-Amz-Checksum-Crc32c", "mnG7TA==")
	w.expect(400, "InvalidArgument", "PUT", "/bucket/part?partNumber=1", "hello")
	for _, key := range []string{"key-BadDigest", "key-InvalidRequest", "two", "part", "key-NotImplemented"} {
		w.expect(404, "NoSuchKey", "GET", "/bucket/"+key, "")
	}
}

func TestRanges(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	for _, n := range []int{100, 10000} { // one that the reader has in hand, one that it streams
		body := string(pattern(n))
		w.put("bucket", "key", body)
		for _, c := range []struct {
			header     string
			status     int
			from, to   int
			contentRng string
		}{
			{"bytes=0-9", 206, 0, 10, "bytes 0-9/N"},
			{"bytes=90-", 206, 90, n, "bytes 90-E/N"},
			{"bytes=-5", 206, n - 5, n, "bytes S-E/N"},
			{"bytes=0-1,3-4", 200, 0, n, ""},
			{"rubbish", 200, 0, n, ""},
		} {
			want := strings.NewReplacer("N", itoa(int64(n)), "E", itoa(int64(n-1)), "S", itoa(int64(n-5))).Replace(c.contentRng)
			for _, method := range []string{"GET", "HEAD"} {
				got := w.do(method, "/bucket/key", "", "Range", c.header)
				if got.status != c.status || got.header.Get("Content-Range") != want || got.header.Get("Content-Length") != itoa(int64(c.to-c.from)) {
					t.Errorf("%s %s of %d: got %d, %q, length %s, want %d, %q", method, c.header, n, got.status,
						got.header.Get("Content-Range"), got.header.Get("Content-Length"), c.status, want)
				}
				if method == "GET" && got.body != body[c.from:c.to] {
					t.Errorf("GET %s of %d: got %d other bytes", c.header, n, len(got.body))
				}
			}
		}
		got := w.expect(416, "InvalidRange", "GET", "/bucket/key", "", "Range", fmt.Sprintf("bytes=%d-", n))
		if want := "bytes */" + itoa(int64(n)); got.header.Get("Content-Range") != want {
			t.Errorf("416: got Content-Range %q, want %q", got.header.Get("Content-Range"), want)
		}
	}
	etag := w.do("HEAD", "/bucket/key", "").header.Get("Etag")
	if got := w.do("GET", "/bucket/key", "", "Range", "bytes=0-1", "If-Range", etag); got.status != 206 {
		t.Errorf("If-Range with the tag: got %d, want 206", got.status)
	}
	if got := w.do("GET", "/bucket/key", "", "Range", "bytes=0-1", "If-Range", `"0123"`); got.status != 200 {
		t.Errorf("If-Range with another tag: got %d, want 200", got.status)
	}
}

func TestConditionalReads(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	w.put("bucket", "key", "hello")
	head := w.do("HEAD", "/bucket/key", "")
	tag, at := head.header.Get("Etag"), head.header.Get("Last-Modified")
	modified, err := time.Parse(http.TimeFormat, at)
	if err != nil {
		t.Fatal(err)
	}
	before, after := modified.Add(-time.Minute).Format(http.TimeFormat), modified.Add(time.Minute).Format(http.TimeFormat)
	other := `"00000000000000000000000000000000"`
	for _, c := range []struct {
		status  int
		headers []string
	}{
		{200, []string{"If-Match", tag}},
		{200, []string{"If-Match", strings.Trim(tag, `"`)}},
		{200, []string{"If-Match", other + ", " + tag}},
		{200, []string{"If-Match", "*"}},
		{412, []string{"If-Match", other}},
		{412, []string{"If-Match", "rubbish"}},
		{412, []string{"If-Match", "W/" + tag}},
		{304, []string{"If-None-Match", tag}},
		{304, []string{"If-None-Match", "W/" + tag}},
		{304, []string{"If-None-Match", "*"}},
		{200, []string{"If-None-Match", other}},
		{200, []string{"If-None-Match", "rubbish"}},
		{304, []string{"If-Modified-Since", at}},
		{304, []string{"If-Modified-Since", after}},
		{200, []string{"If-Modified-Since", before}},
		{200, []string{"If-Modified-Since", "rubbish"}},
		{200, []string{"If-Unmodified-Since", at}},
		{412, []string{"If-Unmodified-Since", before}},
		{200, []string{"If-Match", tag, "If-Unmodified-Since", before}},
		{304, []string{"If-None-Match", tag, "If-Modified-Since", before}},
		{200, []string{"If-None-Match", other, "If-Modified-Since", after}},
		{412, []string{"If-Match", other, "If-None-Match", tag}},
	} {
		for _, method := range []string{"GET", "HEAD"} {
			got := w.do(method, "/bucket/key", "", c.headers...)
			if got.status != c.status {
				t.Errorf("%s with %q: got %d, want %d", method, c.headers, got.status, c.status)
			}
			if got.status == 304 && (got.header.Get("Etag") != tag || got.header.Get("Last-Modified") != at || got.body != "") {
				t.Errorf("%s with %q: got 304 with tag %q, %q, body %q", method, c.headers, got.header.Get("Etag"), got.header.Get("Last-Modified"), got.body)
			}
		}
	}
}

func TestConditionalWrites(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	w.expect(404, "NoSuchKey", "PUT", "/bucket/key", "zero", "If-Match", "*")
	w.expect(200, "", "PUT", "/bucket/key", "one", "If-None-Match", "*")
	w.expect(412, "PreconditionFailed", "PUT", "/bucket/key", "two", "If-None-Match", "*")
	w.expect(412, "PreconditionFailed", "PUT", "/bucket/key", "two", "If-Match", quotedMD5([]byte("zero")))
	w.expect(200, "", "PUT", "/bucket/key", "two", "If-Match", quotedMD5([]byte("one")))
	w.expect(412, "PreconditionFailed", "DELETE", "/bucket/key", "", "If-Match", quotedMD5([]byte("one")))
	w.expect(412, "PreconditionFailed", "DELETE", "/bucket/key", "", "X-Amz-If-Match-Size", "4")
	w.expect(400, "InvalidArgument", "DELETE", "/bucket/key", "", "X-Amz-If-Match-Size", "x")
	if got := w.do("GET", "/bucket/key", ""); got.body != "two" {
		t.Errorf("after refused writes: got %q, want two", got.body)
	}
	w.expect(204, "", "DELETE", "/bucket/key", "", "If-Match", quotedMD5([]byte("two")), "X-Amz-If-Match-Size", "3")
	w.expect(404, "NoSuchKey", "GET", "/bucket/key", "")
	w.expect(204, "", "DELETE", "/bucket/key", "")
	w.expect(404, "NoSuchKey", "DELETE", "/bucket/key", "", "If-Match", quotedMD5([]byte("two")))
}

func TestAnEmptyPutNeedsNoLengthIfItHasTheDigest(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	r := w.request("PUT", "/bucket/key", "")
	if err := w.signer.SignHTTP(r, auth.EmptySHA256, time.Now()); err != nil {
		t.Fatal(err)
	}
	raw := "PUT /bucket/key HTTP/1.1\r\nHost: " + w.addr + "\r\n"
	for name := range r.Header {
		raw += name + ": " + r.Header.Get(name) + "\r\n"
	}
	if got := w.raw(raw + "\r\n"); !strings.HasPrefix(got, "HTTP/1.1 200 ") {
		t.Errorf("got %q", got)
	}
	w.expect(200, "", "GET", "/bucket/key", "")
}

func TestBodies(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	// No length at all.
	r := w.request("PUT", "/bucket/key", "")
	if err := w.signer.SignHTTP(r, "", time.Now()); err != nil {
		t.Fatal(err)
	}
	raw := "PUT /bucket/key HTTP/1.1\r\nHost: " + w.addr + "\r\n"
	for name := range r.Header {
		raw += name + ": " + r.Header.Get(name) + "\r\n"
	}
	if got := w.raw(raw + "\r\n"); !strings.HasPrefix(got, "HTTP/1.1 411 ") || !strings.Contains(got, "MissingContentLength") {
		t.Errorf("PUT without a length: got %q", got)
	}
	// One byte short, then the client is gone.
	if got := w.raw(raw + "Content-Length: 10\r\n\r\n012345678"); !strings.HasPrefix(got, "HTTP/1.1 400 ") || !strings.Contains(got, "IncompleteBody") {
		t.Errorf("PUT of a body that is cut off: got %q", got)
	}
	if got := w.raw(raw + "Content-Length: 5368709121\r\n\r\n012345678"); !strings.HasPrefix(got, "HTTP/1.1 400 ") || !strings.Contains(got, "EntityTooLarge") {
		t.Errorf("PUT of more than 5 GiB: got %q", got)
	}
	if got := w.raw(raw + "Content-Length: 0\r\n\r\n"); !strings.HasPrefix(got, "HTTP/1.1 200 ") {
		t.Errorf("PUT of nothing: got %q", got)
	}
	if got := w.raw(raw + "Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n6\r\n world\r\n0\r\n\r\n"); !strings.HasPrefix(got, "HTTP/1.1 200 ") {
		t.Errorf("PUT of a chunked body: got %q", got)
	}
	if got := w.do("GET", "/bucket/key", ""); got.body != "hello world" {
		t.Errorf("after a chunked PUT: got %q", got.body)
	}
	if got := w.raw(raw + "Expect: 100-continue\r\nContent-Length: 5368709121\r\n\r\n"); strings.Contains(got, "100 Continue") || !strings.Contains(got, "EntityTooLarge") {
		t.Errorf("a body that is too large must be refused before it is sent: got %q", got)
	}
	if got := w.raw(raw + "Expect: 100-continue\r\nContent-Length: 2\r\n\r\nhi"); !strings.Contains(got, "200 OK") {
		t.Errorf("PUT that expects 100: got %q", got)
	}
	bad := strings.Replace(raw, "Signature=", "Signature=0", 1)
	if got := w.raw(bad + "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n"); strings.Contains(got, "100 Continue") || !strings.Contains(got, " 40") {
		t.Errorf("a wrong signature must be refused before the body is sent: got %q", got)
	}
	signed := w.request("PUT", "/bucket/hashed", "hello")
	if err := w.signer.SignHTTP(signed, auth.EmptySHA256, time.Now()); err != nil {
		t.Fatal(err)
	}
	if got := w.send(signed); got.code() != "XAmzContentSHA256Mismatch" {
		t.Errorf("a body with another hash: got %d %s", got.status, got.code())
	}
	w.expect(404, "NoSuchKey", "GET", "/bucket/hashed", "")
}

func TestChecksums(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	body := pattern(70000)
	for _, a := range types.ChecksumAlgorithm("").Values() {
		switch a {
		case "CRC32", "CRC32C", "CRC64NVME", "SHA1", "SHA256":
		default:
			continue // newer ones, which ais does not compute
		}
		key := "sum-" + string(a)
		for _, reader := range []io.Reader{bytes.NewReader(body), io.MultiReader(bytes.NewReader(body))} {
			in := &awss3.PutObjectInput{Bucket: aws.String("bucket"), Key: &key, Body: reader, ChecksumAlgorithm: a, ContentLength: aws.Int64(int64(len(body)))}
			if _, err := w.client.PutObject(t.Context(), in); err != nil && !strings.Contains(err.Error(), "unseekable") {
				t.Fatalf("put with %s: %v", a, err)
			}
		}
		head, err := w.client.HeadObject(t.Context(), &awss3.HeadObjectInput{Bucket: aws.String("bucket"), Key: &key, ChecksumMode: types.ChecksumModeEnabled})
		if err != nil {
			t.Fatalf("head with %s: %v", a, err)
		}
		got := aws.ToString(head.ChecksumCRC32) + aws.ToString(head.ChecksumCRC32C) + aws.ToString(head.ChecksumCRC64NVME) +
			aws.ToString(head.ChecksumSHA1) + aws.ToString(head.ChecksumSHA256)
		if got == "" || head.ChecksumType != types.ChecksumTypeFullObject {
			t.Errorf("head with %s: got checksum %q of type %q", a, got, head.ChecksumType)
		}
		// The SDK checks what it gets against the header.
		get, err := w.client.GetObject(t.Context(), &awss3.GetObjectInput{Bucket: aws.String("bucket"), Key: &key, ChecksumMode: types.ChecksumModeEnabled})
		if err != nil {
			t.Fatalf("get with %s: %v", a, err)
		}
		if got := readAll(t, get.Body); !bytes.Equal(got, body) {
			t.Errorf("get with %s: other bytes", a)
		}
		if got := w.do("HEAD", "/bucket/"+key, ""); got.header.Get("X-Amz-Checksum-Type") != "" {
			t.Errorf("head without checksum mode: got a checksum")
		}
	}
}

// TestTrailers sends unsigned aws-chunked bodies with trailing checksums, right and wrong.
func TestTrailers(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	send := func(trailer, behind string, headers ...string) *reply {
		body := "5\r\nhello\r\n0\r\n" + behind + "\r\n"
		r := w.request("PUT", "/bucket/key", body, append(headers, "Content-Encoding", "aws-chunked",
			"X-Amz-Decoded-Content-Length", "5", "X-Amz-Trailer", trailer)...)
		if err := w.signer.SignHTTP(r, auth.StreamingUnsignedTrailer, time.Now()); err != nil {
			t.Fatal(err)
		}
		return w.send(r)
	}
	for _, c := range []struct {
		name            string
		trailer, behind string
		status          int
		code            string
	}{
		{"right", "x-amz-checksum-crc32", "x-amz-checksum-crc32:NhCmhg==\r\n", 200, ""},
		{"wrong", "x-amz-checksum-crc32", "x-amz-checksum-crc32:AAAAAA==\r\n", 400, "BadDigest"},
		{"no base64", "x-amz-checksum-crc32", "x-amz-checksum-crc32:!\r\n", 400, "InvalidRequest"},
		{"missing", "x-amz-checksum-crc32", "", 400, "MalformedTrailerError"},
		{"another than announced", "x-amz-checksum-crc32", "x-amz-checksum-crc32c:mnG7TA==\r\n", 400, "MalformedTrailerError"},
		{"of no checksum", "x-amz-meta-x", "x-amz-meta-x:1\r\n", 400, "InvalidRequest"},
	} {
		got := send(c.trailer, c.behind)
		if got.status != c.status || got.code() != c.code {
			t.Errorf("trailer %s: got %d %s, want %d %s", c.name, got.status, got.code(), c.status, c.code)
		}
	}
	head := w.do("HEAD", "/bucket/key", "", "X-Amz-Checksum-Mode", "ENABLED")
	if head.header.Get("X-Amz-Checksum-Crc32") != "NhCmhg==" || head.header.Get("Content-Encoding") != "" || head.header.Get("Content-Length") != "5" {
		t.Errorf("after a chunked PUT: got headers %v", head.header)
	}
}

func TestOverrides(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	w.put("bucket", "key", "hello")
	got := w.do("GET", "/bucket/key?response-content-type=text%2Fodd&response-cache-control=no-cache&response-content-disposition=inline%0D%0AX-Evil:1", "")
	if got.header.Get("Content-Type") != "text/odd" || got.header.Get("Cache-Control") != "no-cache" {
		t.Errorf("overrides: got %q, %q", got.header.Get("Content-Type"), got.header.Get("Cache-Control"))
	}
	if got.header.Get("X-Evil") != "" {
		t.Errorf("an override put a header of its own into the reply")
	}
}

func TestPresigned(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	put := w.request("PUT", "/bucket/key", "hello")
	if err := w.signer.PresignHTTP(put, time.Minute, time.Now()); err != nil {
		t.Fatal(err)
	}
	if got := w.send(put); got.status != 200 {
		t.Fatalf("presigned PUT: got %d %s", got.status, got.body)
	}
	get := w.request("GET", "/bucket/key", "")
	if err := w.signer.PresignHTTP(get, time.Minute, time.Now()); err != nil {
		t.Fatal(err)
	}
	if got := w.send(get); got.status != 200 || got.body != "hello" {
		t.Errorf("presigned GET: got %d %q", got.status, got.body)
	}
	w.expect(200, "", "PUT", "/bucket/key", "hello", "X-Amz-Checksum-Crc32", "NhCmhg==")
	get = w.request("GET", "/bucket/key?x-amz-checksum-mode=ENABLED", "")
	if err := w.signer.PresignHTTP(get, time.Minute, time.Now()); err != nil {
		t.Fatal(err)
	}
	if got := w.send(get); got.header.Get("X-Amz-Checksum-Crc32") != "NhCmhg==" {
		t.Errorf("presigned GET with checksum mode: got headers %v", got.header)
	}
	for query, want := range map[string]int{"annotation&annotationName=a": 501, "part&partNumber=1": 501, "part=2": 200} {
		get = w.request("GET", "/bucket/key?"+query, "")
		if err := w.signer.PresignHTTP(get, time.Minute, time.Now()); err != nil {
			t.Fatal(err)
		}
		if got := w.send(get); got.status != want {
			t.Errorf("presigned GET with ?%s: got %d, want %d", query, got.status, want)
		}
	}
}

// TestPresignedAttributes: signers move headers into the query, where a value may hold any byte.
func TestPresignedAttributes(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	for _, c := range []struct {
		query  string
		status int
	}{
		{"x-amz-meta-colour=blue&x-amz-acl=private&x-amz-tagging=a%3D1", 200},
		{"X-Amz-Meta-Colour=blue", 200},
		{"x-amz-meta-colour=blue%0D%0AX-Evil:1", 400},
		{"x-amz-meta-colour%0D%0AX-Evil=1", 400},
		{"x-amz-acl=public-read", 400},
	} {
		put := w.request("PUT", "/bucket/key?"+c.query, "hello")
		if err := w.signer.PresignHTTP(put, time.Minute, time.Now()); err != nil {
			t.Fatal(err)
		}
		if got := w.send(put); got.status != c.status {
			t.Errorf("presigned with %s: got %d %s, want %d", c.query, got.status, got.body, c.status)
		}
	}
	if got := w.do("HEAD", "/bucket/key", "").header.Get("X-Amz-Meta-Colour"); got != "blue" {
		t.Errorf("metadata by the query: got %q, want blue", got)
	}
}

func TestVirtualHost(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	w.expect(200, "", "PUT", "/v1/dir//name", "hello", "Host", "bucket.s3.test")
	if got := w.do("GET", "/bucket/v1/dir//name", ""); got.body != "hello" {
		t.Errorf("stored by host, read by path: got %d %q", got.status, got.body)
	}
	got := w.do("GET", "/?prefix=v1", "", "Host", "bucket.s3.test")
	if !strings.Contains(got.body, "<Key>v1/dir//name</Key>") {
		t.Errorf("list by host: got %s", got.body)
	}
	w.expect(404, "NoSuchBucket", "GET", "/", "", "Host", "nothing.s3.test")
}

// TestHostileNames stores names that would mean something elsewhere, beside each other.
func TestHostileNames(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	names := []string{"a", "a/", "a/b", "a//b", "/lead", "//", "p/../x", "..", ".", "./", "a b", "a+b", "a%2Bb", "a%20b", "a?b", "a#b", "a&b=c",
		"a;b", "a:b", "http://x/y", "a\\b", "a\"b", "<a>", "a'b", "\x01\x1f", "\x7f", "tab\there", "nl\nhere", "cr\rhere", "grün", "日本/語", "😀",
		"\u202e", "\uFFFE", strings.Repeat("x", 1024), strings.Repeat("d/", 512), "con", "a*b", "~", "-rf", "v1/objects/b/x", "%", "%zz", "\x00nul"}
	for _, name := range names {
		target := "/bucket/" + string(appendEscaped(nil, name))
		w.expect(200, "", "PUT", target, "body of "+name)
	}
	for _, name := range names {
		target := "/bucket/" + string(appendEscaped(nil, name))
		if got := w.do("GET", target, ""); got.status != 200 || got.body != "body of "+name {
			t.Errorf("%q: got %d %q", name, got.status, got.body)
		}
	}
	out, err := w.client.ListObjectsV2(t.Context(), &awss3.ListObjectsV2Input{Bucket: aws.String("bucket"), EncodingType: types.EncodingTypeUrl})
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]bool{}
	for _, o := range out.Contents {
		name, _ := unescape(aws.ToString(o.Key))
		got[name] = true
	}
	for _, name := range names {
		if !got[name] {
			t.Errorf("%q is not in the list", name)
		}
	}
	for _, name := range names {
		w.expect(204, "", "DELETE", "/bucket/"+string(appendEscaped(nil, name)), "")
	}
	w.expect(204, "", "DELETE", "/bucket", "")
}

// appendEscaped percent-encodes every byte but letters, digits and slashes, so that no client or
// proxy finds a meaning in a path.
func appendEscaped(b []byte, name string) []byte {
	for i := range len(name) {
		if c := name[i]; c == '/' || urlPlain[c] && c != '.' && c != '*' {
			b = append(b, c)
		} else {
			b = append(b, '%', hexUpper[c>>4], hexUpper[c&15])
		}
	}
	return b
}

// TestStoreErrors: what the store says reaches the client in his words.
// TestManyHeaders: all headers together have a limit, and the signature is not looked at beyond it.
func TestManyHeaders(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	w.expect(200, "", "PUT", "/bucket/a", "x", "X-Custom", strings.Repeat("d", 7<<10))
	got := w.expect(400, "RequestHeaderSectionTooLarge", "PUT", "/bucket/b", "x", "X-Custom", strings.Repeat("d", 8<<10))
	if !strings.Contains(got.body, "<MaxSizeAllowed>8192</MaxSizeAllowed>") {
		t.Errorf("got %s, want to be told the limit", got.body)
	}
}

func TestStoreErrors(t *testing.T) {
	broken := newMemory("bucket")
	w := newWorld(t, func(c *setup) { c.Objects = broken })
	w.bucket("bucket")
	for _, c := range []struct {
		fault  ais.Error
		status int
		code   string
	}{
		{ais.Error{Kind: ais.Exhausted, Message: "no space"}, 507, "InsufficientStorage"},
		{ais.Error{Kind: ais.Unavailable, Message: "starting"}, 503, "ServiceUnavailable"},
		{ais.Error{Kind: ais.Corrupt, Message: "bad block"}, 500, "InternalError"},
	} {
		broken.fault.Store(&c.fault)
		got := w.expect(c.status, c.code, "PUT", "/bucket/key", "hello")
		if retry := got.header.Get("Retry-After"); (retry != "") != (c.status == 503) {
			t.Errorf("%d: got Retry-After %q", c.status, retry)
		}
		if head := w.do("HEAD", "/bucket/key", ""); c.status != 507 && head.body != "" {
			t.Errorf("HEAD: got %d with a body", head.status)
		}
	}
}

func TestContentMD5(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	sum := md5.Sum([]byte("hello"))
	w.expect(200, "", "PUT", "/bucket/key", "hello", "Content-Md5", base64.StdEncoding.EncodeToString(sum[:]))
}
