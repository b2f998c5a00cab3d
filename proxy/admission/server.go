package admission

import (
	"bytes"
	"sync/atomic"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/trace"
	"github.com/ais/ais/proxy"
	"github.com/ais/ais/proxy/gate"
)

// Handler serves one API. *api.Handler is one.
type Handler interface {
	Serve(*fasthttp.RequestCtx)
	ErrorBody(status int, message, requestID string) (contentType string, body []byte)
}

// S3Handler also serves health probes, which need no lease. *s3.Handler is one.
type S3Handler interface {
	Handler
	ServeProbe(*fasthttp.RequestCtx) bool
}

// Handlers is everything that is built for one configuration.
type Handlers struct {
	S3        S3Handler
	API       Handler
	Verifier  *auth.Verifier
	Gate      *gate.Gate     // of S3 and API, and of jobs
	Envelopes gate.Envelopes // encrypts what jobs write
	Audit     Auditing
	KeepAlive func(*fasthttp.RequestCtx) *httpserver.KeepAlive
	Domains   []string // s3.domain
	Sites     []string // s3.website_domain
}

// Server dispatches requests to the newest Handlers. Set State, and call Store, before the first request.
type Server struct {
	State    *nodestate.State
	handlers atomic.Pointer[Handlers]
}

// Store replaces the handlers.
func (s *Server) Store(h *Handlers) { s.handlers.Store(h) }

// Load returns the handlers, or nil while the node is starting.
func (s *Server) Load() *Handlers { return s.handlers.Load() }

// Started reports whether there are handlers.
func (s *Server) Started() bool { return s.Load() != nil }

// Domains implements proxy.Config.Domains.
func (s *Server) Domains() []string { return s.Load().Domains }

// Sites implements proxy.Config.Sites.
func (s *Server) Sites() []string { return s.Load().Sites }

// Verifier implements proxy.Config.Verifier.
func (s *Server) Verifier() proxy.Verifier { return s.Load().Verifier }

// KeepAlive implements httpserver.Config.KeepAlive.
func (s *Server) KeepAlive(ctx *fasthttp.RequestCtx) *httpserver.KeepAlive {
	return s.Load().KeepAlive(ctx)
}

// Front returns the server as the handlers of a port.
func (s *Server) Front() httpserver.Handlers {
	return httpserver.Handlers{
		S3: s.serveS3, API: s.serveAPI,
		S3Error: func(status int, message, id string) (string, []byte) {
			return s.Load().S3.ErrorBody(status, message, id)
		},
		APIError: func(status int, message, id string) (string, []byte) {
			return s.Load().API.ErrorBody(status, message, id)
		},
	}
}

func (s *Server) serveS3(ctx *fasthttp.RequestCtx) {
	if h := s.Load().S3; !h.ServeProbe(ctx) {
		s.serveLeased(ctx, h)
	}
}

func (s *Server) serveAPI(ctx *fasthttp.RequestCtx) {
	h := s.Load().API
	if path, _ := httpserver.Target(ctx); needsNoLease(path) {
		h.Serve(ctx)
		return
	}
	s.serveLeased(ctx, h)
}

// needsNoLease reports whether a REST path is about the cluster, its nodes or their disks. Operators need these most
// when something is wrong: a node that has just lost a disk has no lease until the map records the loss.
// The console asks who is signed in before it shows any of that.
func needsNoLease(path []byte) bool {
	return bytes.HasPrefix(path, []byte("/v1/cluster")) || bytes.HasPrefix(path, []byte("/v1/nodes/")) ||
		string(path) == "/v1/join" || string(path) == "/v1/whoami" || string(path) == "/v1/openapi.yaml"
}

func (s *Server) serveLeased(ctx *fasthttp.RequestCtx, h Handler) {
	if err := s.State.Lease(); err != nil {
		refuse(ctx, h, ais.StaleMap, err) // nothing was done, so the gateway may try again
		return
	}
	h.Serve(ctx)
	// A streamed body is an object, which was opened under the lease, and cannot be taken back.
	if err := s.State.Lease(); err != nil && !ctx.Response.IsBodyStream() && !s.handedOver(ctx) {
		refuse(ctx, h, ais.Unavailable, err)
	}
}

// handedOver reports whether a request is an upload that outlasted this node's removal from service. It was
// committed under the new home's lease.
func (s *Server) handedOver(ctx *fasthttp.RequestCtx) bool {
	upload := ctx.IsPut() || len(ctx.Request.Header.MultipartFormBoundary()) > 0
	self, ok := s.State.Map().Node(s.State.Self())
	return upload && ctx.Response.StatusCode() < fasthttp.StatusBadRequest && ok && self.State != cmap.Alive
}

func refuse(ctx *fasthttp.RequestCtx, h Handler, kind ais.Kind, err error) {
	httpserver.SetFailure(ctx, ais.Errorf(kind, "%w", err))
	httpserver.RecordOf(ctx).Fail(trace.Failure{Cause: trace.NoLease, Err: err})
	contentType, body := h.ErrorBody(fasthttp.StatusServiceUnavailable, err.Error(), string(httpserver.RequestID(ctx)))
	ctx.Response.SetStatusCode(fasthttp.StatusServiceUnavailable)
	ctx.Response.Header.SetContentType(contentType)
	ctx.Response.Header.Set("Retry-After", "1")
	ctx.Response.SetBodyRaw(body)
}
