package remote

import (
	"context"
	"crypto/rand"
	"encoding/pem"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/sockets"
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
