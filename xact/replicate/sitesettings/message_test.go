package sitesettings

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/xact/remote"
)

func TestAnOlderSiteGetsNoSettings(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v1/openapi.yaml" {
			t.Errorf("the site got %s %s", r.Method, r.URL)
		}
		_, _ = w.Write([]byte("openapi: 3.0.3\ninfo:\n  title: ais REST API\n  version: \"1\"\n"))
	}))
	defer server.Close()
	client, err := remote.NewClient(sockets.OS(), &control.Remote{Name: "second", URL: server.URL}, remote.Keys{Access: "key", Secret: "secret"}, 1)
	if err != nil {
		t.Fatal(err)
	}
	_, err = overHTTP{client}.inventory(t.Context(), 1)
	if !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), "upgrade that site to 0.6.0 and finalize, or newer") {
		t.Errorf("got %v, want the upgrade step", err)
	}
}
