package proxy

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
)

// probePatience multiplies Limits.Doubt for the time after which a probe is repeated.
const probePatience = 3

// silences knows for how long nodes have left probes unanswered. All requests that wait for a node share its probes. The
// zero value is ready.
type silences struct {
	mu    sync.Mutex
	nodes map[ais.NodeID]silence // as many as there have been nodes
}

type silence struct {
	since   time.Time // when the first unanswered probe began; zero if there is none
	probed  time.Time // when the last one began
	probing bool
}

// of returns for how long a node has been silent, or 0.
func (s *silences) of(node ais.NodeID) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	since := s.nodes[node].since
	if since.IsZero() {
		return 0
	}
	return time.Since(since)
}

// beginProbe reports whether the caller is to call Gateway.probe. Probes of a node are an interval apart.
func (s *silences) beginProbe(node ais.NodeID, interval time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := s.nodes[node]
	if n.probing || time.Since(n.probed) < interval {
		return false
	}
	n.probing = true
	n.probed = time.Now()
	if n.since.IsZero() {
		n.since = n.probed
	}
	if s.nodes == nil {
		s.nodes = map[ais.NodeID]silence{}
	}
	s.nodes[node] = n
	return true
}

func (s *silences) endProbe(node ais.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := s.nodes[node]
	n.probing = false
	s.nodes[node] = n
}

// answered ends the silence of a node.
func (s *silences) answered(node ais.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n, ok := s.nodes[node]; ok {
		n.since = time.Time{}
		s.nodes[node] = n
	}
}

// probe sends a request that is not marked as forwarded, so a live node refuses it. Only a timeout is silence.
func (g *Gateway) probe(ctx context.Context, node Home) {
	defer g.silences.endProbe(node.Node)
	ctx, cancel := context.WithTimeout(ctx, probePatience*g.config.Limits.Doubt)
	defer cancel()
	var req fasthttp.Request
	var resp fasthttp.Response
	req.SetRequestURI("/")
	req.Header.SetHost(node.Cluster)
	resp.StreamBody = true
	err := g.config.Do(ctx, node, &req, &resp)
	if err == nil {
		_ = resp.CloseBodyStream() // any reply will do
	}
	timeout, ok := errors.AsType[net.Error](err)
	silent := err != nil && (ctx.Err() != nil || ok && timeout.Timeout())
	if !silent {
		g.silences.answered(node.Node)
	}
}
