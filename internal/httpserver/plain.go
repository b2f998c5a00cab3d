package httpserver

import (
	"io"

	"github.com/valyala/fasthttp"
)

// Unencrypted is an optional extension of ais.ObjectReader. A reader that decrypts or rearranges bytes must not have it.
type Unencrypted interface {
	// Unencrypted reports whether the bytes are those of an object under no server-side encryption.
	Unencrypted() bool
}

// plainConn is a clusterConn that can carry such bytes outside TLS.
type plainConn interface {
	InvitePlain()
}

// Divert lets the transport offer a writer whose bytes travel outside TLS. It reports whether the object may take it.
func (s *sendStream) Divert(plain io.Writer) bool {
	object, ok := s.object.(Unencrypted)
	if !ok || !object.Unencrypted() {
		return false
	}
	s.plain = plain
	return true
}

// InvitePlain lets the node that has forwarded a request send its body outside TLS, if *unencrypted is true when the body
// is first read. The body must be nothing but an object's bytes: aws-chunked has signatures and checksums among them.
func InvitePlain(ctx *fasthttp.RequestCtx, unencrypted *bool) {
	if conn, ok := ctx.Conn().(plainConn); ok {
		RequestBody(ctx).invitation = invitation{conn, unencrypted}
	}
}

// invitation is a call of InvitePlain. The zero value is none.
type invitation struct {
	conn        plainConn
	unencrypted *bool
}

// settle precedes a read of the body.
func (i *invitation) settle() {
	if i.conn != nil && *i.unencrypted {
		i.conn.InvitePlain()
	}
	*i = invitation{}
}
