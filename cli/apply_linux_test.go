package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"

	"github.com/rogpeppe/go-internal/testscript"
)

// expand FILE…: replaces the variables in files by their values.
func expandFiles(ts *testscript.TestScript, _ bool, args []string) {
	for _, name := range args {
		ts.Check(os.WriteFile(ts.MkAbs(name), []byte(os.Expand(ts.ReadFile(name), ts.Getenv)), 0o600))
	}
}

// serve-issuer VARIABLE: serves the discovery document of an OpenID provider, and sets the variable to its URL.
func serveIssuer(ts *testscript.TestScript, _ bool, args []string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprintf(w, `{"issuer": "http://%s", "token_endpoint": "http://%[1]s/token", "authorization_endpoint": "http://%[1]s/auth", "jwks_uri": "http://%[1]s/keys"}`, r.Host)
	}))
	ts.Defer(server.Close)
	ts.Setenv(args[0], server.URL)
}
