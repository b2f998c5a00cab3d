//go:build linux

package firststart

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/cli/internal/minio/serverimport"
	"github.com/ais/ais/internal/httpserver"
)

const logEvery = 5 * time.Second

// progress is how far a takeover is. It answers the requests of that time. Anybody can read it, so it names no bucket.
type progress struct {
	log *slog.Logger

	mu     sync.Mutex
	text   string
	logged time.Time
}

func (p *progress) surveyed(keys int64) { p.walked("surveying", keys) }

func (p *progress) tried(keys int64) { p.walked("compressing on trial", keys) }

func (p *progress) checked(keys int64) { p.walked("checking for changes", keys) }

func (p *progress) walked(step string, keys int64) {
	if keys%1000 == 0 {
		p.set(fmt.Sprintf("%s: %d keys so far", step, keys))
	}
}

func (p *progress) copied(now serverimport.Progress) {
	p.set(fmt.Sprintf("%s: %d of %d buckets, %d of %d MiB", now.Step, now.Buckets, now.BucketsTotal, now.Bytes>>20, now.BytesTotal>>20))
}

func (p *progress) set(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.text = text
	if time.Since(p.logged) >= logEvery {
		p.logged = time.Now()
		p.log.Info("taking over MinIO's drive", "progress", text)
	}
}

func (p *progress) sentence() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.text == "" {
		return "ais is reading MinIO's drive."
	}
	return "ais is taking over MinIO's drive (" + p.text + ")."
}

const page = `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
<meta http-equiv="refresh" content="2"><title>ais is starting</title>
<body style="font-family: system-ui; max-width: 40em; margin: 4em auto; padding: 0 1em"><h1>ais is starting</h1>
<p role="status">%s</p><p>This page reloads until the server is ready.</p></body></html>
`

func (p *progress) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	if httpserver.IsLivenessPath(r.URL.Path) {
		return
	}
	kind, format := "application/xml", "<Error><Code>ServiceUnavailable</Code><Message>%s</Message></Error>"
	if strings.Contains(r.Header.Get("Accept"), "text/html") {
		kind, format = "text/html; charset=utf-8", page
	} else if strings.HasPrefix(r.URL.Path, "/v1/") {
		kind, format = "text/plain", "%s\n"
	}
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Retry-After", "5")
	w.WriteHeader(http.StatusServiceUnavailable)
	_, _ = fmt.Fprintf(w, format, p.sentence()) // the client may be gone
}

// holdPorts answers on the server's public ports until the returned function is called.
func (s *Server) holdPorts(ctx context.Context, h http.Handler) (closePorts func(), err error) {
	wrap := func(ln net.Listener) net.Listener { return ln }
	if s.Config.TLSCert != "" {
		certificate, err := s.Config.OpenCertificate(s.Around.Log)
		if err != nil {
			return nil, err
		}
		wrap = certificate.Listen
	}
	server := &http.Server{Handler: h, ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second,
		ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)}
	var serving sync.WaitGroup
	closePorts = func() {
		_ = server.Close() // it serves nothing that could be lost
		serving.Wait()
	}
	for _, address := range []string{s.Config.Listen, s.Config.Console, s.Config.Loopback} {
		if address == "" || address == node.ConsoleOff {
			continue
		}
		ln, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
		if err != nil && address == s.Config.Loopback { // the node warns of it
			continue
		}
		if err != nil {
			closePorts()
			return nil, ais.Errorf(ais.Unavailable, "%w: is MinIO still running?", err)
		}
		serving.Go(func() { _ = server.Serve(wrap(ln)) }) // it ends with closePorts
	}
	return closePorts, nil
}
