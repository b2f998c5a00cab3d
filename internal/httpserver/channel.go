package httpserver

import (
	"crypto/tls"
	"errors"
	"io"
	"net"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/bulktls"
)

// Channel is who could read along between the client and the node that it is connected to.
type Channel uint8

const (
	ChannelOpen      Channel = iota // whoever sits on the network
	ChannelLocal                    // nobody on a network: the client, or a proxy before it, is on the same machine
	ChannelEncrypted                // nobody: TLS
)

// channelKey is where the channel of a request lies that another node has passed on.
type channelKey struct{}

// ChannelOf is the channel by which the client sent the request.
func ChannelOf(ctx *fasthttp.RequestCtx) Channel {
	if c, ok := ctx.Conn().(*conn); ok {
		if o := &c.request.origin; o.proxied {
			return o.channel
		}
		return channelOf(c.Conn)
	}
	c, _ := ctx.UserValue(channelKey{}).(Channel)
	return c
}

// SetChannel says by which channel a request came to the node that has passed it on.
func SetChannel(ctx *fasthttp.RequestCtx, c Channel) { ctx.SetUserValue(channelKey{}, c) }

func channelOf(c net.Conn) Channel {
	switch c.(type) {
	case *tls.Conn, *bulktls.Conn:
		return ChannelEncrypted
	}
	if a, ok := c.RemoteAddr().(*net.TCPAddr); ok && a.IP.IsLoopback() {
		return ChannelLocal
	}
	return ChannelOpen
}

// handshakeRecord is the first byte of a TLS connection (RFC 8446 §5.1). No request begins with it.
const handshakeRecord = 22

// answerPlain tells a client that speaks plain HTTP to a TLS port what is wrong; err is that of the handshake.
func answerPlain(err error) {
	r, ok := errors.AsType[tls.RecordHeaderError](err)
	if !ok || r.Conn == nil || r.RecordHeader[0] < 'A' || r.RecordHeader[0] > 'Z' {
		return
	}
	const body = "This port speaks HTTPS: use https:// in place of http://.\n"
	_, _ = io.WriteString(r.Conn, "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Type: text/plain\r\n\r\n"+body) // it is closed either way
}
