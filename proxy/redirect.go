package proxy

import (
	"bytes"
	"slices"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/userinput"
)

// redirect sends a client of the REST API to the home of an object, with a ticket in place of its
// signature. It reports whether it did; where it cannot, the request is passed on.
func (p *passage) redirect(home Home) bool {
	if p.door != doorAPI || home.Public == "" || home.Doubtful || p.g.doubted(home.Node) || !p.followsRedirect() {
		return false
	}
	path, query := httpserver.Target(p.ctx)
	key := p.g.config.TicketKey()
	if len(key) == 0 || bytes.HasPrefix(p.ctx.Request.Header.Peek("X-Amz-Content-Sha256"), []byte("STREAMING-")) {
		return false // signed chunks end with the signature: a ticket could not check them
	}
	identity, _, err := p.authenticate()
	if err != nil || identity.AccessKey == "" || identity.Session != nil || identity.Kind == auth.Presigned {
		return false // the home refuses it, in its words; or a ticket could not say all that it needs to know
	}
	key = auth.TicketKeyOf(key, identity.User.KeyFingerprint(identity.AccessKey))
	if hasParameter(query, parameterProvider) {
		var reachable bool
		query, reachable = p.sdkQuery(home, query)
		if !reachable {
			return false
		}
	}

	ticket, err := auth.NewTicket(key, identity.AccessKey, p.ctx.Method(), path, query, httpserver.Began(p.ctx))
	if err != nil {
		return false
	}
	if len(query) > 0 {
		query = append(bytes.Clone(query), '&')
	}
	p.g.sendRedirect(p.ctx, home.Public, path, slices.Concat(query, []byte(auth.TicketParameter+"="+ticket)))
	return true
}

// sendRedirect sends a client to the public address of a node. The query has a ticket.
func (g *Gateway) sendRedirect(ctx *fasthttp.RequestCtx, address string, path, query []byte) {
	scheme := "http://"
	if httpserver.ChannelOf(ctx) == httpserver.ChannelEncrypted {
		scheme = "https://" // the public ports of a cluster are alike
	}
	ctx.Response.SetStatusCode(fasthttp.StatusTemporaryRedirect)
	ctx.Response.Header.SetBytesV("Location", slices.Concat([]byte(scheme+address), path, []byte("?"), query))
	ctx.Response.Header.Set("Cache-Control", "no-store") // the ticket stands for the client
	g.metrics.redirect.Inc()
	httpserver.SetOperation(ctx, "redirect")
}

// followsRedirect reports whether the client can be expected to follow a redirect to another node.
func (p *passage) followsRedirect() bool {
	for segment := range strings.SplitSeq(p.subject.name, "/") {
		if segment == "." || segment == ".." {
			return false // clients resolve these in a Location, and would ask for another object
		}
	}
	// Without -L, curl takes a 307 for success, and a write would be lost unnoticed.
	follows := p.ctx.IsGet() || p.ctx.IsHead() || !bytes.HasPrefix(p.ctx.UserAgent(), []byte("curl/"))
	_, query := httpserver.Target(p.ctx)
	for name, value := range parameters(query) {
		if name == auth.TicketParameter {
			return false // it has followed a redirect
		}
		if name == TrialParameter {
			return false // the ticket would vouch for an address that the client has chosen
		}
		if name == parameterProvider && !p.isDirectSDKRead() {
			return false
		}
		if name != "redirect" {
			continue
		}
		if wanted, err := userinput.Bool(value); err == nil {
			if !wanted {
				return false
			}
			follows = true
		}
	}
	return follows && !httpserver.Proxied(p.ctx)
}
