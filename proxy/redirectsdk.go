package proxy

import (
	"bytes"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
)

// AIStore's Python SDK has no option against redirects, so a read is redirected only to a home that the client has
// been seen to reach. The proof is a trial, a read that goes around:
//
//	client ─► gateway ─307─► home ─307─► gateway, which notes the home and forwards the read
//
// A client that cannot reach the home repeats its read, as the SDK does after any failed connection, and is forwarded.

// TrialParameter marks a trial. Its value is "HOME@ADDRESS": a node id, and the public address of the gateway.
const TrialParameter = "x-ais-trial"

// sdkAgent begins the SDK's User-Agent. It drops its token at a redirect; other clients may send it beside the ticket.
const sdkAgent = "ais/python"

// The limits of reach.
const (
	reachLife       = time.Hour // of what is known about a client
	reachClientsMax = 4096      // further ones are forwarded
)

// reach records which homes each client address has reached.
type reach struct {
	mu      sync.Mutex
	clients map[netip.Addr]*clientReach
	swept   time.Time
}

type clientReach struct {
	since   time.Time
	reached map[ais.NodeID]bool
	trying  ais.NodeID // the home of the trial that has not come back. It blocks all others, so only one read fails
}

// way is how a read gets to its home.
type way uint8

const (
	wayForward way = iota
	wayTrial
	wayRedirect
)

// choose returns the way for a client's read. After wayTrial, the trial has begun.
func (r *reach) choose(client netip.Addr, home ais.NodeID, now time.Time) way {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sweep(now)
	c := r.clients[client]
	if c == nil {
		if len(r.clients) >= reachClientsMax {
			return wayForward
		}
		c = &clientReach{since: now, reached: map[ais.NodeID]bool{}}
		r.clients[client] = c
	}
	switch {
	case c.reached[home]:
		return wayRedirect
	case c.trying != 0:
		return wayForward
	}
	c.trying = home
	return wayTrial
}

// sweep forgets the clients that have been known for reachLife. It looks once a minute.
func (r *reach) sweep(now time.Time) {
	if now.Sub(r.swept) < time.Minute {
		return
	}
	r.swept = now
	for address, c := range r.clients {
		if now.Sub(c.since) >= reachLife {
			delete(r.clients, address)
		}
	}
}

// confirm ends a trial that has come back.
func (r *reach) confirm(client netip.Addr, home ais.NodeID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.clients[client]
	if c != nil && c.trying == home {
		c.reached[home] = true
		c.trying = 0
	}
}

// isDirectSDKRead reports whether the SDK has sent a GET to this node's own address. Through a balancer, a NAT or a
// published port it names another, and many clients may share its source address.
func (p *passage) isDirectSDKRead() bool {
	public := p.g.config.SDKAddress
	return public != nil && p.ctx.IsGet() && bytes.HasPrefix(p.ctx.UserAgent(), []byte(sdkAgent)) && addressed(p.ctx, public())
}

// sdkQuery returns the query with which a read of the SDK is redirected, or false if it is to be forwarded.
func (p *passage) sdkQuery(home Home, query []byte) ([]byte, bool) {
	switch p.g.reach.choose(clientOf(p.ctx), home.Node, time.Now()) {
	case wayRedirect:
		return query, true
	case wayTrial:
		trial := url.QueryEscape(home.Node.String() + "@" + p.g.config.SDKAddress())
		return append(bytes.Clone(query), "&"+TrialParameter+"="+trial...), true
	}
	return nil, false
}

// continueTrial does this node's step of a trial, and reports whether that has answered the request. The ticket
// vouches for the address to which the client is sent back.
func (g *Gateway) continueTrial(ctx *fasthttp.RequestCtx) (answered bool) {
	path, query := httpserver.Target(ctx)
	if !bytes.Contains(query, []byte(TrialParameter)) {
		return false
	}
	values, _ := url.ParseQuery(string(query)) // whoever serves the request refuses a malformed query
	id, gateway, _ := strings.Cut(values.Get(TrialParameter), "@")
	home, err := ais.ParseNodeID(id)
	if err != nil {
		return false
	}
	p := passage{g: g, ctx: ctx, client: clientBody{body: httpserver.RequestBody(ctx)}}
	identity, _, err := p.authenticate()
	if err != nil || identity.Kind != auth.Ticket {
		return false
	}
	if addressed(ctx, gateway) {
		g.reach.confirm(clientOf(ctx), home)
		return false
	}
	g.sendRedirect(ctx, gateway, path, query)
	return true
}

// addressed reports whether the Host of a request is a HOST:PORT. Clients leave out the scheme's default port.
func addressed(ctx *fasthttp.RequestCtx, address string) bool {
	host, port := string(ctx.Request.Header.Host()), ":80"
	if httpserver.ChannelOf(ctx) == httpserver.ChannelEncrypted {
		port = ":443"
	}
	return address != "" && (strings.EqualFold(host, address) || strings.EqualFold(host+port, address))
}

func clientOf(ctx *fasthttp.RequestCtx) netip.Addr {
	address, _ := netip.AddrFromSlice(ctx.RemoteIP())
	return address.Unmap()
}
