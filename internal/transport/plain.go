package transport

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"strconv"
	"strings"

	"github.com/valyala/fasthttp"
)

// Span is the bytes from From up to To of a payload or a reply. Marking them as plain vouches that they are object data
// under no server-side encryption, and hold no name and no checksum. They then travel outside TLS while Options.Plain
// says so, if the peer can read that.
type Span struct{ From, To int }

// Within returns the part of s that lies in so many bytes from an offset, relative to that offset.
func (s Span) Within(offset, size int) Span {
	from := min(max(s.From-offset, 0), size)
	return Span{from, min(max(s.To-offset, from), size)}
}

// plainBytesMin is the size from which a write of its own costs less than encrypting the bytes.
const plainBytesMin = 16 << 10

func (s Span) worthwhile() bool { return s.To-s.From >= plainBytesMin }

// plainConn is a connection that can carry bytes outside TLS.
type plainConn interface {
	WritePlain(p []byte) (int, error)
}

// plainSwitch is Options.Plain.
type plainSwitch func() bool

func (s plainSwitch) on() bool { return s != nil && s() }

// write sends marked bytes. It asks the switch every time, so a transfer that is under way follows it.
func (s plainSwitch) write(nc net.Conn, p []byte) (int, error) {
	if c, ok := nc.(plainConn); ok && len(p) >= plainBytesMin && s.on() {
		return c.WritePlain(p)
	}
	return nc.Write(p)
}

// plainRequest writes the plain body of a request, behind what the buffer holds.
type plainRequest struct{ lease *lease }

func (w plainRequest) Write(p []byte) (int, error) {
	if err := w.lease.writer.Flush(); err != nil {
		return 0, err
	}
	return w.lease.e.plain.write(w.lease.Conn, p)
}

// PlainBody is an optional extension of the body stream of an HTTP handler's reply.
type PlainBody interface {
	// Divert is called after the handler. If all of the body is plain, as in Span, it reports true, and WriteTo then
	// writes to this writer in place of its own.
	Divert(plain io.Writer) bool
}

// offerPlain lets the body of a reply travel outside TLS, if it is one that will be sent.
func (c *accepted) offerPlain(ctx *fasthttp.RequestCtx) {
	reply := &ctx.Response
	body, ok := reply.BodyStream().(PlainBody)
	if !ok || !ctx.IsGet() || reply.SkipBody || !c.sendsPlain(Span{0, reply.Header.ContentLength()}) {
		return
	}
	if status := reply.StatusCode(); status != fasthttp.StatusOK && status != fasthttp.StatusPartialContent {
		return
	}
	if body.Divert(plainReply{c}) {
		c.hold(reply)
	}
}

func (c *accepted) sendsPlain(s Span) bool {
	return s.worthwhile() && c.worker == nil && c.server.plain.on()
}

// hold makes fasthttp flush the header of a reply, and keeps it and all further bytes until the first plain ones.
// If the body fails before those, the peer gets no reply, and can ask another node.
func (c *accepted) hold(reply *fasthttp.Response) {
	reply.ImmediateHeaderFlush = true
	c.held = new(bytes.Buffer)
}

// plainReply writes the plain bytes of a reply, behind those that are held.
type plainReply struct{ conn *accepted }

func (w plainReply) Write(p []byte) (int, error) {
	c := w.conn
	if held := c.held; held != nil {
		c.held = nil
		if _, err := held.WriteTo(c); err != nil {
			return 0, err
		}
	}
	if err := c.extendWrite(); err != nil {
		return 0, err
	}
	return c.server.plain.write(c.Conn, p)
}

// InvitePlain marks the request's body as plain, as in Span. Only the handler knows that, so the peer is told with 100
// Continue. HTTP handlers reach it through RequestCtx.Conn, before they read the body.
func (c *accepted) InvitePlain() { c.invites = true }

// invitedFrom is the size from which a body waits for 100 Continue only because it may then be plain.
const invitedFrom = 256 << 10

// bodyWriter returns the writer for the body of a forwarded request.
func (l *lease) bodyWriter(invited bool) io.Writer {
	if !invited {
		return l.writer
	}
	return plainRequest{l}
}

type plainReplyKey struct{}

// WithPlainReply marks a part of the reply to a call as plain. The context must be used for that call alone.
func WithPlainReply(ctx context.Context, plain Span) context.Context {
	if !plain.worthwhile() {
		return ctx
	}
	return context.WithValue(ctx, plainReplyKey{}, plain)
}

// appendPlainHeader appends the header line for WithPlainReply, if there is one.
func appendPlainHeader(ctx context.Context, b []byte) []byte {
	plain, ok := ctx.Value(plainReplyKey{}).(Span)
	if !ok {
		return b
	}
	b = strconv.AppendInt(append(b, "\r\n"+headerPlain+": "...), int64(plain.From), 10)
	return strconv.AppendInt(append(b, '-'), int64(plain.To), 10)
}

// parsePlainHeader returns an empty Span for a missing or malformed value.
func parsePlainHeader(value []byte) Span {
	first, second, ok := strings.Cut(string(value), "-")
	if !ok {
		return Span{}
	}
	from, fromErr := strconv.ParseUint(first, 10, 31)
	to, toErr := strconv.ParseUint(second, 10, 31)
	if fromErr != nil || toErr != nil {
		return Span{}
	}
	return Span{int(from), int(to)}
}

// mixedReply is the body of a reply to a call, of which a part is plain.
type mixedReply struct {
	conn  *accepted
	body  []byte
	plain Span
}

// Read is not used: fasthttp prefers WriteTo.
func (r *mixedReply) Read([]byte) (int, error) {
	return 0, errors.New("transport: a mixed reply is sent by WriteTo only")
}

// SupportsBodyWriteTo tells fasthttp that WriteTo may take the place of Read.
func (r *mixedReply) SupportsBodyWriteTo() bool { return true }

// WriteTo follows accepted.hold. Only the last part goes through fasthttp's buffer.
func (r *mixedReply) WriteTo(w io.Writer) (int64, error) {
	if _, err := r.conn.Write(r.body[:r.plain.From]); err != nil {
		return 0, err
	}
	if _, err := (plainReply{r.conn}).Write(r.body[r.plain.From:r.plain.To]); err != nil {
		return 0, err
	}
	if _, err := w.Write(r.body[r.plain.To:]); err != nil {
		return 0, err
	}
	return int64(len(r.body)), nil
}
