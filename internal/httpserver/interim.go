package httpserver

import (
	"bytes"
	"time"

	"github.com/valyala/fasthttp"
	"golang.org/x/sys/unix"
)

// interimResponse has status 100 because Python's http.client takes any other, such as 102, for the final one.
const interimResponse = "HTTP/1.1 100 Continue\r\n\r\n"

// inform returns when the handler has finished or the client has gone.
func (e *earlyReply) inform() {
	for !e.conn.closedByClient() {
		if e.informs {
			_, err := e.conn.Write([]byte(interimResponse))
			if err != nil {
				return
			}
		}
		select {
		case <-time.After(e.After):
		case <-e.stop:
			return
		}
	}
}

// takesInterim reports whether the peer skips any number of informational responses. RFC 9110 §15.2 requires that, but
// not all clients and reverse proxies comply. The evidence is therefore in hop-by-hop headers, which a proxy replaces.
func takesInterim(h *fasthttp.RequestHeader) bool {
	if isName(h.Peek("Keep-Alive"), "interim") {
		return true
	}
	sdk := bytes.HasPrefix(h.UserAgent(), []byte("ais/python")) // of AIStore
	forwarded := len(h.Peek("X-Forwarded-For"))+len(h.Peek("X-Forwarded-Proto"))+len(h.Peek("Forwarded")) > 0
	return sdk && !forwarded && isName(h.Peek("Connection"), "keep-alive")
}

// closedByClient reports whether the client has closed or reset the connection. It is false where that is unknown.
func (c *conn) closedByClient() (closed bool) {
	if c.info == nil {
		return false
	}
	_ = c.info.Control(func(fd uintptr) {
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		closed = err == nil && info.State != unix.BPF_TCP_ESTABLISHED
	})
	return closed
}
