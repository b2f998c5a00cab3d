package transport

import (
	"bytes"
	"context"
	"net"
	"strconv"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/bulktls"
)

// deferBody keeps fasthttp from waiting for the body of a forwarded request, or sending 100 Continue, before the handler
// runs. The hook cannot reach the connection, so it leaves the body's size in the Expect header for restoreBody.
func deferBody(h *fasthttp.RequestHeader) (config fasthttp.RequestConfig) {
	if !bytes.HasPrefix(h.RequestURI(), []byte(httpPrefix)) {
		return config
	}
	if len(h.Peek("Expect")) > 0 {
		size := h.ContentLength()
		h.Set("Expect", strconv.Itoa(size))
		if size > 0 {
			h.SetContentLength(0)
		}
	}
	return fasthttp.RequestConfig{MaxRequestBodySize: 1} // the smallest prefetch
}

// restoreBody undoes deferBody. The first read from the connection then sends 100 Continue.
func (c *accepted) restoreBody(req *fasthttp.Request) {
	expect := req.Header.Peek("Expect")
	if len(expect) == 0 {
		return
	}
	size, _ := strconv.Atoi(string(expect)) // no number, nothing deferred
	req.Header.Del("Expect")
	c.expects = size > 0 || size == -1
	c.invites = false
	if size > 0 {
		req.SetBodyStream(&sized{r: c, left: int64(size)}, size) // the peer waits, so fasthttp has buffered none of it
	}
}

// followClient lifts the write timeouts of a connection that carries forwarded requests. Its replies move at a client's
// pace, and the gateway's buffers hide a slow client's progress. The gateway times the client and closes the connection.
func (c *accepted) followClient() {
	if c.forwards {
		return
	}
	c.forwards = true
	if tc, ok := c.Conn.(*bulktls.Mixed); ok {
		if tcp, ok := tc.NetConn().(*net.TCPConn); ok {
			if raw, err := tcp.SyscallConn(); err == nil {
				_ = setUserTimeout(raw, 0) // it also expires on a live peer's zero window
			}
		}
	}
}

// Context ends when the endpoint cuts the requests in flight. HTTP handlers reach it through RequestCtx.Conn.
func (c *accepted) Context() context.Context { return c.server.calls }

// Draining reports whether the endpoint is stopping. HTTP handlers reach it through RequestCtx.Conn.
func (c *accepted) Draining() bool { return c.server.draining.Load() }
