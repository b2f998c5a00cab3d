package httpserver

import (
	"bytes"
	"net"
	"net/netip"
	"slices"
	"unsafe"

	"github.com/valyala/fasthttp"
)

// origin is what a trusted reverse proxy reports about the client of one request.
type origin struct {
	proxied bool // the peer is a trusted proxy; otherwise the other fields are unset
	channel Channel
	address net.TCPAddr // its IP points into ip
	ip      [16]byte
}

// Proxied reports whether the request seems to have come through a reverse proxy, trusted or not. Its client may be
// unable to reach the addresses of nodes.
func Proxied(ctx *fasthttp.RequestCtx) bool {
	if c, ok := ctx.Conn().(*conn); ok && c.request.origin.proxied {
		return true
	}
	return hasXForwarded(&ctx.Request.Header) || len(ctx.Request.Header.Peek(fasthttp.HeaderForwarded)) > 0
}

// RemoteAddr returns the address of the current request's client.
func (c *conn) RemoteAddr() net.Addr {
	if o := &c.request.origin; o.proxied {
		return &o.address
	}
	return c.Conn.RemoteAddr()
}

// resolve reads the forwarding headers of a request, if the peer of its connection is trusted.
func (o *origin) resolve(nc net.Conn, h *fasthttp.RequestHeader, trusted []netip.Prefix) {
	tcp, ok := nc.RemoteAddr().(*net.TCPAddr)
	if !ok {
		return
	}
	peer := tcp.AddrPort().Addr().Unmap().WithZone("")
	if !contains(trusted, peer) {
		return
	}
	client, scheme := reportedClient(h, peer, trusted)
	o.proxied, o.ip = true, client.As16()
	o.address.IP = o.ip[:]
	switch {
	case len(scheme) == 0:
		o.channel = channelOf(nc)
	case isName(scheme, "https"):
		o.channel = ChannelEncrypted
	case peer.IsLoopback() && client.IsLoopback():
		o.channel = ChannelLocal
	default:
		o.channel = ChannelOpen
	}
}

// reportedClient follows the list of hops from the right to the first address that is not trusted: the client wrote
// everything to the left of it. Forwarded (RFC 7239) counts only without X-Forwarded-*, because most proxies set the
// latter and pass the former through from the client.
func reportedClient(h *fasthttp.RequestHeader, peer netip.Addr, trusted []netip.Prefix) (client netip.Addr, scheme []byte) {
	name := fasthttp.HeaderForwarded
	if hasXForwarded(h) {
		name = fasthttp.HeaderXForwardedFor
		for _, line := range h.PeekAll(fasthttp.HeaderXForwardedProto) {
			_, scheme = cutLast(line, ',')
		}
	}
	client = peer
	for _, line := range slices.Backward(h.PeekAll(name)) {
		for len(line) > 0 {
			var hop []byte
			if line, hop = cutLast(line, ','); name == fasthttp.HeaderForwarded {
				hop, scheme = parameter(hop, "for"), parameter(hop, "proto")
			}
			if len(hop) == 0 {
				return client, scheme
			}
			if client = parseHop(hop); client.IsUnspecified() || !contains(trusted, client) {
				return client, scheme
			}
		}
	}
	return client, scheme
}

func hasXForwarded(h *fasthttp.RequestHeader) bool {
	return len(h.Peek(fasthttp.HeaderXForwardedFor))+len(h.Peek(fasthttp.HeaderXForwardedProto)) > 0
}

func contains(ranges []netip.Prefix, a netip.Addr) bool {
	return slices.ContainsFunc(ranges, func(p netip.Prefix) bool { return p.Contains(a) })
}

// cutLast splits off the last item of a list. It scans from the right, so an unbalanced quote from the client cannot
// hide what a proxy appended.
func cutLast(list []byte, separator byte) (rest, item []byte) {
	quoted := false
	for i, c := range slices.Backward(list) {
		switch {
		case c == '"':
			quoted = !quoted || i > 0 && list[i-1] == '\\'
		case c == separator && !quoted:
			return list[:i], trimBlank(list[i+1:])
		}
	}
	return nil, trimBlank(list)
}

// parameter returns a value from one element of a Forwarded header.
func parameter(element []byte, name string) []byte {
	for len(element) > 0 {
		var pair []byte
		element, pair = cutLast(element, ';')
		if key, value, _ := bytes.Cut(pair, []byte("=")); isName(key, name) {
			return bytes.Trim(value, `"`)
		}
	}
	return nil
}

// parseHop parses an IP address with an optional port. Anything else is 0.0.0.0: an unknown client must not get the
// access that policies grant to the proxy's address.
func parseHop(b []byte) netip.Addr {
	if rest, ok := bytes.CutPrefix(b, []byte("[")); ok {
		b, _, _ = bytes.Cut(rest, []byte("]"))
	} else if bytes.Count(b, []byte(":")) == 1 {
		b, _, _ = bytes.Cut(b, []byte(":"))
	}
	a, err := netip.ParseAddr(unsafe.String(unsafe.SliceData(b), len(b))) // only err refers to the string
	if err != nil {
		return netip.IPv4Unspecified()
	}
	return a.Unmap().WithZone("")
}
