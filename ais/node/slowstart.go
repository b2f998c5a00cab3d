package node

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/httpserver"
)

// slowStartAfter is how long the stores may take to open before the public port answers probes. Many scripts take a
// passing liveness probe for readiness, and in an ordinary start they stay right.
const slowStartAfter = time.Second

// answerProbesDuring runs a step of the start that can take hours, such as an index rebuild. If it is slow, the public port
// passes liveness probes until the node serves. A supervisor would otherwise restart the node, and with it the step.
func (n *node) answerProbesDuring(ctx context.Context, step func()) {
	if !n.surroundings.ProbedOnPublicPort {
		step()
		return
	}
	var closePort func()
	var opening sync.WaitGroup
	running, ended := context.WithCancel(ctx)
	opening.Go(func() {
		if flow.Sleep(running, slowStartAfter) == nil {
			closePort = n.answerProbes(ctx)
		}
	})
	step()
	ended()
	opening.Wait()
	if closePort != nil {
		n.release.public = closePort
		n.closers = append(n.closers, func() error { closePort(); return nil })
	}
}

// answerProbes returns nil if the port cannot be opened.
func (n *node) answerProbes(ctx context.Context) (closePort func()) {
	ln, err := n.listenEarly(ctx)
	if err != nil {
		n.log.Warn("cannot answer probes on the public port during the start", "err", err)
		return nil
	}
	server := &http.Server{Handler: http.HandlerFunc(serveStarting), ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second,
		ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)}
	server.SetKeepAlivesEnabled(false)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(ln) }) // it ends with closePort
	return func() {
		_ = server.Close() // it serves nothing that could be lost
		serving.Wait()
	}
}

func serveStarting(w http.ResponseWriter, r *http.Request) {
	if httpserver.IsLivenessPath(r.URL.Path) && (r.Method == http.MethodGet || r.Method == http.MethodHead) {
		return
	}
	w.Header().Set("Content-Type", "application/xml")
	w.Header().Set("Retry-After", "1")
	w.WriteHeader(http.StatusServiceUnavailable)
	_, _ = io.WriteString(w, "<Error><Code>ServiceUnavailable</Code><Message>ais is starting: it is opening its disks, or waits for disks or hosts that its log names.</Message></Error>") // the client may be gone
}
