package bootstrap

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/discovery"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/sockets/listen"
	"github.com/ais/ais/internal/transport/join"
)

const (
	requestTimeout = 5 * time.Second
	notFormed      = "the node is waiting to form or join a cluster"
)

// serve answers status questions on ln until stop is called. Other requests get 503, but see Options.ProbedAsMinIO.
func serve(ctx context.Context, ln net.Listener, o *Options, status func() discovery.Status) (stop func(), err error) {
	log := o.Log
	handshakes, err := join.NewServer(join.Options{Secret: o.Secret, Random: rand.Reader, Logger: log, Answer: discovery.Responder(status),
		Admit: func(context.Context, string, []byte) ([]byte, error) {
			return nil, ais.Errorf(ais.Unavailable, notFormed)
		}})
	if err != nil {
		_ = ln.Close()
		return nil, err
	}
	server := &http.Server{Handler: handler{handshakes, time.Now(), o.ProbedAsMinIO}, ReadTimeout: requestTimeout, WriteTimeout: requestTimeout,
		MaxHeaderBytes: 16 << 10, ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug)}
	server.SetKeepAlivesEnabled(false)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = server.Serve(listen.Retrying(ctx, ln, log)) // ends only with ctx or Close, and closes ln
	}()
	return func() {
		_ = server.Close()
		<-ended
	}, nil
}

type handler struct {
	handshakes *join.Server
	began      time.Time
	asMinIO    bool
}

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if h.asMinIO && (r.Method == http.MethodGet || r.Method == http.MethodHead) {
		w.Header().Set("X-Minio-Server-Status", "offline")
		if httpserver.IsLivenessPath(r.URL.Path) || r.URL.Path == "/minio/health/ready" {
			return
		}
	}
	if r.Method != http.MethodPost || r.URL.Path != join.Path {
		refuse(w, r)
		return
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, join.MessageMost))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	remote, _, _ := net.SplitHostPort(r.RemoteAddr)
	status, reply := h.handshakes.Handle(r.Context(), ais.Instant(time.Since(h.began)), remote, body)
	w.Header().Set("Content-Type", "application/octet-stream")
	w.WriteHeader(status)
	_, _ = w.Write(reply) // the sender asks again
}

// refuse answers a client with 503 in the error format of the API that it called, so that it can show the message.
func refuse(w http.ResponseWriter, r *http.Request) {
	const message = notFormed + "; start the other nodes of its bootstrap list, or see its log for the reason"
	id := rand.Text()
	contentType, body := "application/xml", fmt.Sprintf("<Error><Code>ServiceUnavailable</Code><Message>%s</Message><RequestId>%s</RequestId></Error>", message, id)
	if strings.HasPrefix(r.URL.Path, "/v1/") {
		contentType, body = "application/json", fmt.Sprintf(`{"error":{"kind":%q,"message":%q,"resource":"","request_id":%q}}`, ais.Unavailable, message, id)
	}
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("X-Amz-Request-Id", id)
	w.Header().Set("Retry-After", "1")
	w.WriteHeader(http.StatusServiceUnavailable)
	_, _ = io.WriteString(w, body) // the client may have gone
}
