package httpserver

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/valyala/fasthttp"
)

// KeepAlive describes how the client of a slow request is kept from timing out: the reply begins with status 200 before
// the handler has finished, and is padded once a second.
type KeepAlive struct {
	After  time.Duration // from the end of the request body; a handler that finishes sooner replies as usual
	Header []byte        // the header lines that are known in advance, each ending in CR LF
	Prolog string        // what every body begins with; white space may follow it
	// PadHeader pads a header line instead of the body, so that the handler's headers still reach the client.
	PadHeader bool
	// Trailers sends the handler's headers after a padded body, for a client that takes trailers for headers.
	Trailers bool
	// ErrorInBody says that the client recognizes an error document under status 200. Otherwise a failure cuts the reply.
	ErrorInBody bool
	// NoContent is the document that stands for status 204. Without one, that status counts as a failure.
	NoContent string
	// Interim leaves the reply as it is, and replaces all fields but After. At that interval, a client that is known to
	// skip informational responses gets one.
	Interim bool
}

// earlyReply sends a reply as a KeepAlive describes it. Its goroutine owns the connection's writing side until finish.
type earlyReply struct {
	*KeepAlive
	conn        *conn
	timer       *time.Timer
	stop, ended chan struct{}

	informs  bool            // the client takes informational responses
	attended context.Context // see Attended
	leave    context.CancelFunc
}

// keepAlive looks after the client of the request in hand, unless k is nil.
func (c *conn) keepAlive(h *fasthttp.RequestHeader, k *KeepAlive) {
	if k == nil {
		return
	}
	if c.frame.http10 { // it has no chunks
		k = &KeepAlive{After: k.After, Interim: true}
	}
	e := &earlyReply{KeepAlive: k, conn: c, informs: k.Interim && !c.frame.http10 && takesInterim(h)}
	e.attended, e.leave = context.WithCancel(c.server.base)
	c.request.early = e
	e.arm()
}

// Attended is Context for work that is useless without the client. If the request has a KeepAlive, it also ends when
// the client has gone, and when the handler returns.
func Attended(ctx *fasthttp.RequestCtx) context.Context {
	c, ok := ctx.Conn().(*conn)
	if ok && c.request.early != nil {
		return c.request.early.attended
	}
	return Context(ctx)
}

// arm starts the timer once the body has been read. From then on the handler does not use the connection.
func (e *earlyReply) arm() {
	if e.timer != nil || !e.conn.body.complete() {
		return
	}
	_ = e.conn.sayContinue() // a failed write fails the reply as well
	e.stop, e.ended = make(chan struct{}), make(chan struct{})
	e.timer = time.AfterFunc(e.After, e.attend)
}

// attend runs until the handler has finished or the client has gone.
func (e *earlyReply) attend() {
	defer close(e.ended)
	defer e.leave()
	if e.Interim {
		e.inform()
	} else {
		e.pad()
	}
}

func (e *earlyReply) pad() {
	next := fmt.Appendf(nil, "HTTP/1.1 200 OK\r\nConnection: close\r\nTransfer-Encoding: chunked\r\nDate: %s\r\n",
		fasthttp.AppendHTTPDate(nil, time.Now()))
	padding := []byte(".")
	if e.PadHeader {
		next = append(next, "X-Ais-Working: ."...)
	} else {
		next = appendChunk(fmt.Appendf(next, "%s\r\n", e.Header), []byte(e.Prolog))
		padding = appendChunk(nil, []byte("        ")) // clients that use curl want more than one byte a second
	}
	for ; ; next = padding {
		if _, err := e.conn.Write(next); err != nil {
			return
		}
		select {
		case <-time.After(time.Second):
		case <-e.stop:
			return
		}
	}
}

// finish sends the rest of the handler's reply in fasthttp's place, if the early reply has begun.
func (e *earlyReply) finish(reply *fasthttp.Response) {
	e.leave()
	if e.timer == nil || e.timer.Stop() {
		return
	}
	close(e.stop)
	<-e.ended
	if e.Interim {
		return
	}
	var body bytes.Buffer
	succeeded := reply.StatusCode() == fasthttp.StatusOK
	if reply.StatusCode() == fasthttp.StatusNoContent && e.NoContent != "" {
		succeeded = true
		body.WriteString(e.NoContent)
	}
	if reply.BodyWriteTo(&body) == nil && (succeeded || e.ErrorInBody) {
		_, _ = e.conn.Write(e.rest(&reply.Header, body.Bytes())) // the connection ends either way
	} else if e.PadHeader {
		_, _ = e.conn.Write(brokenHeaderLine())
	}
	reply.SetConnectionClose()
	e.conn.request.replied = true
}

// brokenHeaderLine is too long for Python's http.client, and malformed for other parsers. Some take the end of the
// connection for the end of the header, and a client that reads no body would then see only status 200.
func brokenHeaderLine() []byte {
	const pythonLineMax = 64 << 10
	return append([]byte("\r\n"), bytes.Repeat([]byte("!"), pythonLineMax+1)...)
}

func (e *earlyReply) rest(header *fasthttp.ResponseHeader, body []byte) (b []byte) {
	if e.PadHeader {
		b = append(appendFields([]byte("\r\n"), header, nil), "\r\n"...)
	} else {
		body = bytes.TrimPrefix(body, []byte(e.Prolog))
	}
	b = append(appendChunk(b, body), "0\r\n"...)
	if e.Trailers {
		b = appendFields(b, header, e.Header)
	}
	return append(b, "\r\n"...)
}

// appendFields appends the lines of a header, except those that pad writes and those that are in sent.
func appendFields(b []byte, header *fasthttp.ResponseHeader, sent []byte) []byte {
	sent = bytes.ToLower(fmt.Appendf(nil, "\ncontent-length:\ntransfer-encoding:\nconnection:\ndate:\n%s", sent))
	for name, value := range header.All() {
		if !bytes.Contains(sent, bytes.ToLower(fmt.Appendf(nil, "\n%s:", name))) {
			b = fmt.Appendf(b, "%s: %s\r\n", name, value)
		}
	}
	return b
}

func appendChunk(b, chunk []byte) []byte {
	if len(chunk) == 0 {
		return b // it would end the body
	}
	return fmt.Appendf(b, "%x\r\n%s\r\n", len(chunk), chunk)
}
