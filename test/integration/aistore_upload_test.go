package integration

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
)

// aistoreUpload is a multipart upload, with the requests of the Python SDK.
type aistoreUpload struct {
	t      *testing.T
	c      aistoreClient
	target string
}

func (c aistoreClient) upload(t *testing.T, object string) aistoreUpload {
	t.Helper()
	id := c.want(t, 200, "POST "+object+` {"action":"mpt-upload","name":"","value":null}`).body
	return aistoreUpload{t, c, object + "&uploadId=" + string(id)}
}

func (u aistoreUpload) part(status, number int, content string, headers ...string) {
	u.t.Helper()
	u.c.want(u.t, status, fmt.Sprintf("PUT %s&partNumber=%d %s", u.target, number, content), headers...)
}

func (u aistoreUpload) complete(status int, numbers ...int) {
	u.t.Helper()
	var parts []string
	for _, n := range numbers {
		parts = append(parts, fmt.Sprintf(`{"part-number":%d,"etag":""}`, n))
	}
	u.c.want(u.t, status, "POST "+u.target+` {"action":"mpt-complete","name":"","value":[`+strings.Join(parts, ",")+"]}")
}

// makeGuardedBucket makes a bucket with default encryption, versions and a default retention.
func makeGuardedBucket(t *testing.T, s3 *raw, name string) {
	t.Helper()
	s3.want(t, 200, name, "PUT /@", "X-Amz-Bucket-Object-Lock-Enabled", "true")
	s3.want(t, 200, name, `PATCH /v1/buckets/@ {"object_lock":"governance 1 days"}`)
	s3.want(t, 200, name, "PUT /@?encryption <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"+
		"<SSEAlgorithm>aws:kms</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>")
}

func wantGuarded(t *testing.T, s3 *raw, path, content string) {
	t.Helper()
	got := s3.want(t, 200, "", "GET "+path)
	h := got.header
	if string(got.body) != content || h.Get("X-Amz-Server-Side-Encryption") != "aws:kms" || h.Get("X-Amz-Object-Lock-Mode") != "GOVERNANCE" || h.Get("X-Amz-Version-Id") == "" {
		t.Errorf("%s: got %.40q with %v, want %.40q as an encrypted and locked version", path, got.body, h, content)
	}
}

func aistoreUploads(t *testing.T, root, reader, writer aistoreClient, s3 *raw) {
	const object = "objects/parts/k?provider=ais"
	makeGuardedBucket(t, s3, "parts")
	large := strings.Repeat("x", ais.PartMin)
	reader.want(t, 403, "POST "+object+` {"action":"mpt-upload"}`)

	u := writer.upload(t, object) // who may neither list parts nor read
	u.complete(400)
	u.part(400, 1, "")
	u.part(400, 10001, "x")
	u.part(400, 1, "x", "Ais-Checksum-Type", "crc32c", "Ais-Checksum-Value", "00000000")
	u.part(200, 2, "end")
	u.part(200, 1, large)
	aistoreUpload{t, reader, u.target}.part(403, 2, "bad")
	aistoreUpload{t, reader, u.target}.complete(403, 1, 2)
	for _, numbers := range [][]int{{1}, {1, 1}, {1, 3}, {1, 2, 3}} {
		u.complete(400, numbers...)
	}
	root.want(t, 404, "GET "+object)
	u.complete(200, 2, 1)
	u.complete(404, 2, 1)
	wantGuarded(t, s3, "/parts/k", large+"end")
	h := root.want(t, 200, "HEAD "+object+"&props=chunked,etag").header
	if h.Get("Ais-Chunks-Count") != "2" || h.Get("Ais-Chunks-Max-Chunk-Size") != fmt.Sprint(ais.PartMin) || !strings.HasSuffix(h.Get("Etag"), `-2"`) || h.Get("Last-Modified") != "" {
		t.Errorf("got %v, want two chunks, their ETag and no time", h)
	}

	u = writer.upload(t, object) // of small parts; one is replaced, and one is appended
	u.part(200, 3, "c")
	u.part(200, 1, "old")
	u.part(200, 1, "a")
	appended := "PUT " + u.target + "&partNumber=2&append_type="
	for _, status := range []int{200, 400} {
		handle := writer.want(t, 200, appended+"append b").header.Get("Ais-Append-Handle")
		writer.want(t, 400, "PUT "+object+"&append_type=flush&append_handle="+handle)
		writer.want(t, status, appended+"flush&append_handle="+handle)
	}
	u.complete(200, 3, 1, 2)
	wantGuarded(t, s3, "/parts/k", "abc")

	u = root.upload(t, object) // whose part is replaced behind the back of its temporary copy
	u.part(200, 1, "a")
	u.part(200, 2, "b")
	_, id, _ := strings.Cut(u.target, "uploadId=")
	s3.want(t, 200, "", "PUT /parts/k?partNumber=1&uploadId="+id+" z", "Content-Md5", "+63p42o/NtPWdsG4CEUd1w==")
	u.complete(400, 1, 2)
	u.part(200, 2, large)
	u.complete(400, 1, 2)
	root.want(t, 200, "DELETE "+u.target+` {"action":"mpt-abort"}`)
	u.complete(404, 1, 2)
	if got := string(s3.want(t, 200, "", "GET /parts?uploads").body); strings.Contains(got, "<Upload>") {
		t.Errorf("got %s, want no open upload", got)
	}
	wantGuarded(t, s3, "/parts/k", "abc")
}
