package restapi_test

import (
	"archive/zip"
	"bytes"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/api/client"
)

// zipOf returns an uncompressed zip of names and contents, given in turn.
func zipOf(t *testing.T, files ...string) string {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for file := range slices.Chunk(files, 2) {
		w, err := z.CreateHeader(&zip.FileHeader{Name: file[0]})
		if err == nil {
			_, err = io.WriteString(w, file[1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func portableClient(t *testing.T, s *service, key, secret string) *client.Client {
	t.Helper()
	c, err := client.New(client.Options{Endpoint: s.endpoint, AccessKey: key, Secret: secret, Transport: s.http})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestMembers(t *testing.T) {
	t.Parallel()
	s := start(t)
	shard := zipOf(t, "a b/ü.txt", "0123456789", "empty", "")
	s.raw(t, "POST", "/v1/buckets", `{"name":"shards"}`, nil)
	s.raw(t, "PUT", "/v1/objects/shards/s", shard, func(r *http.Request) { r.Header.Set("Content-Encoding", "br") })
	s.raw(t, "PUT", "/v1/objects/shards/damaged", strings.Replace(shard, "0123", "3210", 1), nil)
	s.raw(t, "PUT", "/v1/objects/shards/text", "text", nil)
	const name = "member=a%20b%2F%C3%BC.txt"
	for _, c := range []struct {
		method, target, byteRange string
		status                    int
		want                      string
	}{
		{"GET", "s?" + name, "", 200, "0123456789"},
		{"GET", "s?" + name, "bytes=-3", 206, "789"},
		{"GET", "s?" + name, "bytes=10-", 416, "10 bytes"},
		{"HEAD", "s?" + name, "", 200, ""},
		{"GET", "s?member=empty", "", 200, ""},
		{"GET", "s?members=false", "", 200, shard},
		{"GET", "s?member=b", "", 404, "no member"},
		{"GET", "absent?member=b", "", 404, "NotFound"},
		{"GET", "s?member=", "", 400, "1 to 4096 bytes"},
		{"GET", "s?members", "", 400, "true or false"},
		{"GET", "s?member=a&members=true", "", 400, "only one"},
		{"GET", "text?members=true", "", 400, "not a tar"},
		{"GET", "damaged?" + name, "", 400, "CRC-32"},
		{"PUT", "s?member=empty", "", 400, "unknown query parameter"},
		{"DELETE", "s?member=empty", "", 400, "unknown query parameter"},
	} {
		status, header, body := s.raw(t, c.method, "/v1/objects/shards/"+c.target, "", func(r *http.Request) {
			if c.byteRange != "" {
				r.Header.Set("Range", c.byteRange)
			}
		})
		if status != c.status || !strings.Contains(body, c.want) || status < 300 && body != c.want {
			t.Errorf("%s %s %s: got %d %q, want %d %q", c.method, c.target, c.byteRange, status, body, c.status, c.want)
		}
		if c.method == "HEAD" && (header.Get("Content-Length") != "10" || header.Get("Content-Encoding") != "") {
			t.Errorf("HEAD of a member: got %v, want its length and not the shard's encoding", header)
		}
	}

	c := portableClient(t, s, rootKey, rootSecret)
	if got, err := client.Members(t.Context(), c, "shards", "s", ""); err != nil || !slices.Equal(got, []client.Member{{Name: "a b/ü.txt", Size: 10}, {Name: "empty"}}) {
		t.Errorf("list: got %v, %v", got, err)
	}
	o, body, err := s.client(t, rootKey, rootSecret).Get(t.Context(), "shards", "s", &client.GetOptions{Member: "a b/ü.txt", Offset: 2, Size: 3})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = body.Close() }()
	if got, _ := io.ReadAll(body); string(got) != "234" || o.Size != 10 {
		t.Errorf("a range of a member: got %q of %d bytes", got, o.Size)
	}
	if _, err := client.Members(t.Context(), portableClient(t, s, otherKey, otherSecret), "shards", "s", ""); err == nil || !strings.Contains(err.Error(), "Denied") {
		t.Errorf("list by another user: got %v, want a denial", err)
	}
}
