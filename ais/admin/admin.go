package admin

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sockets/listen"
)

// Health is what the node says of itself.
type Health struct {
	ID       string   `json:"id"`       // of the node; "" until it is known
	PID      int      `json:"pid"`      // of the process, so that a caller knows that it asked the right one
	Ready    bool     `json:"ready"`    // takes requests
	Problems []string `json:"problems"` // what an operator should look at; may be there while Ready
	// Planned is "maintenance" or "decommission" if the node has started, but an operator has taken it out of service.
	Planned string `json:"planned,omitempty"`
}

// Options are the parts that the port shows.
type Options struct {
	Metrics prometheus.Gatherer
	Health  func() Health
	// Gate decides about a request from another machine; its error is the reason of the refusal.
	Gate func(*http.Request) error
	Log  *slog.Logger
	// MetricsToken is a bearer token that opens /metrics and nothing else. "": there is none.
	MetricsToken string
	// Connections bounds the open connections. 0: no limit.
	Connections int
	// Repaired is the further condition of /readyz?repaired. It is asked only while the node is ready. nil: there is none.
	Repaired func() bool
}

// Server is the port. New starts nothing.
type Server struct {
	opt     Options
	handler http.Handler
}

// New makes the server.
func New(opt Options) *Server {
	s := &Server{opt: opt}
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(opt.Metrics, promhttp.HandlerOpts{
		ErrorLog: slog.NewLogLogger(opt.Log.Handler(), slog.LevelWarn), ErrorHandling: promhttp.ContinueOnError}))
	mux.HandleFunc("GET /healthz", s.healthz)
	mux.HandleFunc("GET /readyz", s.readyz)
	mux.HandleFunc("GET /debug/pprof/", pprof.Index) // and the named profiles: heap, goroutine, …
	mux.HandleFunc("GET /debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	mux.Handle("GET /debug/pprof/mutex", newMutexProfile())
	mux.Handle("GET /debug/pprof/block", newBlockProfile())
	s.handler = s.guard(mux)
	return s
}

// drainMax is how long a request in flight may still take at the end: profiles run for longer, and
// nobody wants the node to wait for them.
const drainMax = 2 * time.Second

// Run serves on l until ctx is canceled, and closes l.
func (s *Server) Run(ctx context.Context, l net.Listener) error {
	server := &http.Server{
		Handler:        s.handler,
		ReadTimeout:    10 * time.Second,
		WriteTimeout:   time.Minute, // pprof extends it by the length of a profile
		IdleTimeout:    time.Minute,
		MaxHeaderBytes: 16 << 10,
		ErrorLog:       slog.NewLogLogger(s.opt.Log.Handler(), slog.LevelWarn),
		BaseContext:    func(net.Listener) context.Context { return ctx },
	}
	if s.opt.Connections > 0 {
		server.ConnState = (&connectionLimit{most: s.opt.Connections}).track
	}
	stopped := make(chan error, 1)
	release := context.AfterFunc(ctx, func() {
		end, cancel := context.WithTimeout(context.WithoutCancel(ctx), drainMax)
		defer cancel()
		err := server.Shutdown(end)
		if err != nil {
			err = server.Close()
		}
		stopped <- err
	})
	err := server.Serve(listen.Retrying(ctx, l, s.opt.Log))
	if release() { // ctx is not canceled: the listener failed
		return ais.Errorf(ais.Internal, "admin port: %w", err)
	}
	if err := <-stopped; err != nil {
		return ais.Errorf(ais.Internal, "admin port: stop: %w", err)
	}
	if !errors.Is(err, http.ErrServerClosed) {
		return ais.Errorf(ais.Internal, "admin port: %w", err)
	}
	return nil
}

// guard lets in whoever asks from this machine or has the metrics token, and asks the gate about all others. A health
// check that the gate refuses still gets its status.
func (s *Server) guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Content-Type-Options", "nosniff")
		if !fromHere(r) && !s.hasMetricsToken(r) {
			if err := s.opt.Gate(r); err != nil {
				s.serveUnauthorized(w, r, err)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// fromHere reports whether a request comes from this machine: not only from a proxy on it, and not
// from a page in a browser on it that got here by a name of its own (DNS rebinding).
func fromHere(r *http.Request) bool {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil || !peer.Addr().Unmap().IsLoopback() {
		return false
	}
	for _, h := range []string{"Forwarded", "X-Forwarded-For", "X-Real-Ip"} {
		if r.Header.Get(h) != "" {
			return false
		}
	}
	host, _, err := net.SplitHostPort(r.Host)
	if err != nil {
		host = r.Host
	}
	addr, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && addr.Unmap().IsLoopback()
}

func (s *Server) healthz(w http.ResponseWriter, _ *http.Request) {
	s.writeHealth(w, http.StatusOK, s.opt.Health())
}

// readiness is the node's health under the conditions that a request for /readyz names.
func (s *Server) readiness(r *http.Request) Health {
	h := s.opt.Health()
	if h.Ready && r.URL.Query().Has("repaired") && s.opt.Repaired != nil && !s.opt.Repaired() {
		h.Ready = false
		h.Problems = append(h.Problems, "redundancy has not been restored since this node joined or returned")
	}
	return h
}

func (s *Server) readyz(w http.ResponseWriter, r *http.Request) {
	h := s.readiness(r)
	status := http.StatusOK
	if !h.Ready {
		w.Header().Set("Retry-After", "1")
		status = http.StatusServiceUnavailable
	}
	s.writeHealth(w, status, h)
}

func (s *Server) writeHealth(w http.ResponseWriter, status int, h Health) {
	if h.Problems == nil {
		h.Problems = []string{} // a list, not null
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	if err := json.NewEncoder(w).Encode(h); err != nil {
		s.opt.Log.Warn("admin: reply not sent", "error", err)
	}
}
