package proxy

import (
	"bytes"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/auth"
	"github.com/ais/ais/front"
	"github.com/ais/ais/internal/program/typed"
)

// redirect sends a client of the REST API to the home of an object, with a ticket in place of its
// signature. It reports whether it did; where it cannot, the request is passed on.
func (p *passage) redirect(home Home) bool {
	if p.door != doorAPI || home.Public == "" || home.Doubtful || p.g.doubted(home.Node) || !p.followsRedirect() {
		return false
	}
	path, query := front.Target(p.ctx)
	key := p.g.config.TicketKey()
	if len(key) == 0 || bytes.HasPrefix(p.ctx.Request.Header.Peek("X-Amz-Content-Sha256"), []byte("STREAMING-")) {
		return false // signed chunks end with the signature: a ticket could not check them
	}
	identity, _, err := p.authenticate()
	if err != nil || identity.AccessKey == "" || identity.Session != nil || identity.Kind == auth.Presigned {
		return false // the home refuses it, in its words; or a ticket could not say all that it needs to know
	}
	if binds := p.g.config.BindsTickets; binds != nil && binds() {
		key = auth.TicketKeyOf(key, identity.User.KeyFingerprint(identity.AccessKey))
	}

	ticket, err := auth.NewTicket(key, identity.AccessKey, p.ctx.Method(), path, query, front.Began(p.ctx))
	if err != nil {
		return false
	}
	scheme := "http://"
	if front.ChannelOf(p.ctx) == front.ChannelEncrypted {
		scheme = "https://" // the public ports of a cluster are alike
	}
	location := append([]byte(scheme+home.Public), path...)
	location = append(location, '?')
	if len(query) > 0 {
		location = append(append(location, query...), '&')
	}
	location = append(location, auth.TicketParameter+"="+ticket...)
	p.ctx.Response.SetStatusCode(fasthttp.StatusTemporaryRedirect)
	p.ctx.Response.Header.SetBytesV("Location", location)
	p.ctx.Response.Header.Set("Cache-Control", "no-store") // the ticket stands for the client
	p.g.metrics.redirect.Inc()
	front.SetOperation(p.ctx, "redirect")
	return true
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
	_, query := front.Target(p.ctx)
	for name, value := range parameters(query) {
		if name == auth.TicketParameter {
			return false // it has followed a redirect
		}
		if name == "provider" {
			return false // an AIStore client may repeat its token beside the ticket, and two credentials are refused
		}
		if name != "redirect" {
			continue
		}
		if wanted, err := typed.Bool(value); err == nil {
			if !wanted {
				return false
			}
			follows = true
		}
	}
	return follows && !front.Proxied(p.ctx)
}
