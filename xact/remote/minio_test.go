package remote

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/miniotest"
	"github.com/ais/ais/test/testport"
)

func TestMinIOAsRemote(t *testing.T) {
	server := miniotest.Start(t)
	server.Bucket("photos", false)
	p, apply := newPool(t)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<html><br></html>") }))
	defer web.Close()
	for _, c := range []struct{ url, access, secret, want string }{
		{server.URL, "unknown", server.SecretKey, "does not know the access key"},
		{server.URL, server.AccessKey, "wrong-secret", "rejects the secret key"},
		{server.URL, server.AccessKey, "", "needs an access key and a secret key"},
		{fmt.Sprint("http://127.0.0.1:", testport.Take(t, 1)), server.AccessKey, server.SecretKey, "is unreachable"},
		{web.URL, server.AccessKey, server.SecretKey, "does not answer like an S3 service"},
		{server.URL + "/photos", server.AccessKey, server.SecretKey, "must not contain a bucket"},
		{"http://key:" + server.SecretKey + "@127.0.0.1:1", server.AccessKey, server.SecretKey, "must not contain keys"},
		{strings.TrimPrefix(server.URL, "http://"), server.AccessKey, server.SecretKey, "must have the form"},
	} {
		_, err := p.Define(t.Context(), control.Remote{Name: "old", URL: c.url}, c.access, c.secret)
		if !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), server.SecretKey) {
			t.Errorf("%s: got %v, want kind Invalid and %q", c.url, err, c.want)
		}
	}

	r, err := p.Define(t.Context(), control.Remote{Name: "old", URL: " " + strings.ToUpper(server.URL) + "/"}, server.AccessKey, server.SecretKey+"\r\n")
	if err != nil || r.URL != server.URL {
		t.Fatalf("got URL %q, %v", r.URL, err)
	}
	if bytes.Contains(r.Sealed, []byte(server.SecretKey)) || bytes.Contains(r.Sealed, []byte(server.AccessKey)) {
		t.Error("the keys are readable")
	}
	if err := apply(control.RemotePut{Remote: r}); err != nil {
		t.Fatal(err)
	}
	c, err := p.Client(t.Context(), "old")
	if err != nil {
		t.Fatal(err)
	}
	get := func(bucket string) error {
		_, err := c.Bucket(bucket).Stat(t.Context(), "absent", Read{})
		return err
	}
	if err := get("photos"); VerdictOf(err) != Absent {
		t.Errorf("a missing key: got %v", err)
	}
	if err := get("absent"); !ais.IsKind(err, ais.NotFound) || VerdictOf(err) != Misconfigured {
		t.Errorf("a missing bucket: got %v", err)
	}

	r.URL, r.Revision = web.URL, c.revision
	if err := apply(control.RemotePut{Remote: r}); err != nil {
		t.Fatal(err)
	}
	if _, err := p.Client(t.Context(), "old"); !ais.IsKind(err, ais.Denied) {
		t.Errorf("keys sealed for another URL: got %v, want kind Denied", err)
	}
}
