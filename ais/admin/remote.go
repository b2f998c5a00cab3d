package admin

import (
	"crypto/sha256"
	"crypto/subtle"
	"io"
	"net/http"
	"strings"
)

// hasMetricsToken reports whether r asks for /metrics with the configured bearer token.
func (s *Server) hasMetricsToken(r *http.Request) bool {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if s.opt.MetricsToken == "" || r.URL.Path != "/metrics" || !strings.EqualFold(scheme, "Bearer") {
		return false
	}
	got, want := sha256.Sum256([]byte(token)), sha256.Sum256([]byte(s.opt.MetricsToken)) // hides the length too
	return subtle.ConstantTimeCompare(got[:], want[:]) == 1
}

// serveUnauthorized answers a remote request that the gate refused. Health checks get a status without any details.
func (s *Server) serveUnauthorized(w http.ResponseWriter, r *http.Request, refusal error) {
	read := r.Method == http.MethodGet || r.Method == http.MethodHead
	switch {
	case read && r.URL.Path == "/readyz" && !s.readiness(r).Ready:
		w.Header().Set("Retry-After", "1")
		http.Error(w, "not ready", http.StatusServiceUnavailable)
	case read && (r.URL.Path == "/readyz" || r.URL.Path == "/healthz"):
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = io.WriteString(w, "ok\n") // fails only if the client has left
	default:
		http.Error(w, "from another machine, sign the request with a root key, or send the bearer token in AIS_METRICS_TOKEN for /metrics: "+
			refusal.Error(), http.StatusForbidden)
	}
}
