package httpserver

import (
	"errors"
	"io"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/bufpool"
)

// relayBytes is how much of a relayed body leaves in one system call. A target reads objects in pieces of this size.
const relayBytes = 256 << 10

// Relay makes the next size bytes of r the body of the reply, and closes r whatever becomes of the reply. If r fails,
// the connection is closed.
func Relay(ctx *fasthttp.RequestCtx, r io.ReadCloser, size int) {
	c, _ := ctx.Conn().(*conn)
	ctx.Response.SetBodyStream(&relayed{ReadCloser: r, conn: c, size: size}, size)
}

// Pusher is an optional extension of Relay's reader, for bytes that it holds in buffers of its own.
type Pusher interface {
	// Push writes as much of the body as it can without a copy. The rest is read. The error is that of w.
	Push(w io.Writer) (int64, error)
}

type relayed struct {
	io.ReadCloser
	conn *conn // nil if the request did not come through a Server
	size int
}

// SupportsBodyWriteTo tells fasthttp to call WriteTo, which avoids its small copy buffer.
func (r *relayed) SupportsBodyWriteTo() bool { return true }

func (r *relayed) Close() error { return errors.Join(r.conn.sendHeld(), r.ReadCloser.Close()) }

func (r *relayed) WriteTo(w io.Writer) (int64, error) {
	if r.conn == nil || !r.conn.held.exists() {
		return r.copyTo(w)
	}
	out := r.conn.bodyWriter()
	sent, err := r.copyTo(&out)
	if err != nil {
		out.dropHeader()
		return sent, err
	}
	return sent, out.sendHeader()
}

func (r *relayed) copyTo(w io.Writer) (sent int64, err error) {
	if p, ok := r.ReadCloser.(Pusher); ok {
		if sent, err = p.Push(w); err != nil {
			return sent, err
		}
	}
	buf := bufpool.Get(min(r.size, relayBytes))
	defer bufpool.Put(buf)
	for left := r.size - int(sent); left > 0 && err == nil; {
		var n int
		if n, err = io.ReadFull(r.ReadCloser, buf[:min(left, len(buf))]); n == 0 {
			break
		}
		if _, err := w.Write(buf[:n]); err != nil {
			return sent, err
		}
		sent, left = sent+int64(n), left-n
	}
	return sent, err
}
