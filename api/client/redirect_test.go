package client

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestARedirectToANodeWithAnotherSchemeFallsBack(t *testing.T) {
	for scheme, newServer := range map[string]func(http.Handler) *httptest.Server{"http": httptest.NewTLSServer, "https": httptest.NewServer} {
		home := newServer(http.NotFoundHandler())
		t.Cleanup(home.Close)
		c := clientOf(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Get("redirect") != "false" {
				http.Redirect(w, r, scheme+"://"+home.Listener.Addr().String()+r.URL.Path, http.StatusTemporaryRedirect)
			} else if body, err := io.ReadAll(r.Body); err != nil || string(body) != "content" {
				t.Errorf("the endpoint got %q, %v; want the whole body", body, err)
			}
		})
		if _, err := c.do(t.Context(), &call{method: http.MethodPut, path: "/v1/objects/b/key", body: strings.NewReader("content"), size: 7}); err != nil {
			t.Errorf("a redirect to %s: %v", scheme, err)
		}
	}
}
