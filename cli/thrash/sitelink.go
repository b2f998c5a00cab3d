package thrash

import (
	"bytes"
	"context"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/flow"
)

type linkFault string

const (
	linkWorks     linkFault = ""
	losesRequests linkFault = "loses requests"
	losesReplies  linkFault = "loses replies"
	deliversLate  linkFault = "delivers late" // after the sender has given up, and perhaps sent later changes
)

const (
	lateMax      = 30 * time.Second
	lateRequests = 64 // at a time; further ones are lost
)

// siteLink is the load balancer through which the other site reaches a fleet.
type siteLink struct {
	url   string
	fault atomic.Value // a linkFault
	close func()

	to        *fleet
	transport http.Transport
	late      atomic.Int32
}

// openSiteLink listens on the iSCSI port of the first node, which this kind of run does not use.
func openSiteLink(ctx context.Context, to *fleet) (*siteLink, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", to.members()[0].listen(portalPort))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	l := &siteLink{url: "http://" + listener.Addr().String(), to: to, transport: http.Transport{DisableCompression: true, MaxIdleConnsPerHost: 64}}
	l.fault.Store(linkWorks)
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { l.pass(w, r.Clone(ctx)) })}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) }) // if it fails, the sites never become synced
	l.close = func() {
		cancel()
		_ = server.Close()
		serving.Wait()
		l.transport.CloseIdleConnections()
	}
	return l, nil
}

func (l *siteLink) pass(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	fault := l.fault.Load()
	if err != nil || fault == losesRequests {
		hangUp(w)
		return
	}
	if fault != linkWorks {
		hangUp(w)
	}
	if fault == deliversLate {
		defer l.late.Add(-1)
		if l.late.Add(1) > lateRequests || flow.Sleep(r.Context(), rand.N(lateMax)) != nil {
			return
		}
	}
	reply, err := l.forward(r, body)
	if err == nil {
		defer func() { _ = reply.Body.Close() }()
	}
	switch {
	case fault != linkWorks:
	case err != nil:
		w.WriteHeader(http.StatusBadGateway)
	default:
		maps.Copy(w.Header(), reply.Header)
		w.WriteHeader(reply.StatusCode)
		_, _ = io.Copy(w, reply.Body) // the sender sees a short reply
	}
}

func (l *siteLink) forward(r *http.Request, body []byte) (*http.Response, error) {
	nodes := l.to.running()
	if len(nodes) == 0 {
		return nil, net.ErrClosed
	}
	r.URL.Scheme, r.URL.Host, r.Body = "http", nodes[rand.N(len(nodes))].listen(publicPort), nil
	if len(body) > 0 {
		r.Body = io.NopCloser(bytes.NewReader(body))
	}
	return l.transport.RoundTrip(r)
}

func hangUp(w http.ResponseWriter) {
	if c, _, err := http.NewResponseController(w).Hijack(); err == nil {
		_ = c.Close()
	}
}

// awaitLate returns when all late requests have been delivered.
func (l *siteLink) awaitLate(ctx context.Context) {
	for l.late.Load() > 0 && flow.Sleep(ctx, askEvery) == nil {
	}
}
