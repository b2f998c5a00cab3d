package admission

import (
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/proxy/gate"
)

// AdmitRoot lets a request from another machine pass if it is signed with a root key. For /metrics, ViewCluster is enough.
func (s *Server) AdmitRoot(r *http.Request) error {
	d := s.Load()
	if d == nil {
		return ais.Errorf(ais.Unavailable, "the node is starting")
	}
	path, query := r.URL.EscapedPath(), r.URL.RawQuery
	id, _, err := d.Verifier.Authenticate(&auth.Request{Method: []byte(r.Method), RawPath: []byte(path), RawQuery: []byte(query),
		Host: []byte(r.Host), ContentLength: r.ContentLength, Headers: httpHeaders(r.Header), Now: time.Now()})
	switch {
	case err != nil:
		return err
	case id.User != nil && !id.Root && path == "/metrics":
		host, _, _ := net.SplitHostPort(r.RemoteAddr)
		c := d.Gate.NewCaller()
		c.Reset(r.Context(), id, gate.Recorded{"aws:sourceip": host, "aws:securetransport": strconv.FormatBool(r.TLS != nil)}, time.Now())
		return c.May(gate.ViewCluster)
	case !id.Root:
		return ais.Errorf(ais.Denied, "access key %q is not a root key", id.AccessKey)
	}
	return nil
}

// httpHeaders shows net/http's headers in the way that auth reads them.
type httpHeaders http.Header

// VisitAll implements auth.Headers.
func (h httpHeaders) VisitAll(f func(name, value []byte)) {
	for name, values := range h {
		for _, v := range values {
			f([]byte(name), []byte(v))
		}
	}
}
