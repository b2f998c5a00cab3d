package remote

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/pem"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/program/sockets"
	"github.com/ais/ais/internal/testing/miniotest"
	"github.com/ais/ais/internal/testport"
	"github.com/ais/ais/seal"
)

// newPool returns a pool over a state of its own, and a function that applies a command to that state.
func newPool(t *testing.T) (*Pool, func(control.Command) error) {
	key, err := seal.Generate(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	view := control.NewView()
	apply := func(c control.Command) (err error) {
		view, _, err = view.Apply(view.Index()+1, c)
		return err
	}
	if err := apply(control.ClusterInit{Cluster: 1}); err != nil {
		t.Fatal(err)
	}
	p := NewPool(sockets.OS(), func() *control.View { return view }, func(context.Context) (*seal.Key, error) { return key, nil }, 0)
	t.Cleanup(p.Close)
	return p, apply
}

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

func TestCAFile(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<ListAllMyBucketsResult/>") }))
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	server.StartTLS()
	defer server.Close()
	p, _ := newPool(t)
	r := control.Remote{Name: "old", URL: server.URL}
	if _, err := p.Define(t.Context(), r, "key", "secret"); err == nil || !strings.Contains(err.Error(), "not trusted") {
		t.Errorf("without the CA: got %v", err)
	}
	certificate := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	r.CA = string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: []byte("secret")}))
	if _, err := p.Define(t.Context(), r, "key", "secret"); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("a file without a certificate: got %v", err)
	}
	r.CA += certificate
	if got, err := p.Define(t.Context(), r, "key", "secret"); err != nil || got.CA != certificate {
		t.Errorf("got %q, %v, want only the certificate", got.CA, err)
	}
}

func TestRemoteInUseStays(t *testing.T) {
	_, apply := newPool(t)
	for i, c := range []struct {
		command control.Command
		refused bool
	}{
		{control.RemotePut{Remote: control.Remote{Name: "a"}}, false},
		{control.RemotePut{Remote: control.Remote{Name: "a"}}, true},
		{control.RemotePut{Remote: control.Remote{Name: "ab"}}, false},
		{control.RemotePut{Remote: control.Remote{Name: "b"}}, false},
		{control.BucketCreate{Bucket: ais.Bucket{Name: "bucket", Properties: map[string]string{control.RemotePropertyPrefix + "use": "ab/x"}}}, false},
		{control.XactionCreate{Xaction: control.Xaction{ID: "j", Kind: "import", Parameters: map[string]string{control.RemoteParameter: "b/x"}}}, false},
		{control.RemoteDelete{Name: "ab"}, true},
		{control.RemoteDelete{Name: "b"}, true},
		{control.RemoteDelete{Name: "a"}, false},
		{control.RemoteDelete{Name: "a"}, true},
	} {
		if err := apply(c.command); (err != nil) != c.refused {
			t.Errorf("command %d, %+v: got %v, want refused = %t", i, c.command, err, c.refused)
		}
	}
}
