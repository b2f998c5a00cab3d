package httpserver

import "github.com/valyala/fasthttp"

// heldHeader is the header of a reply that fasthttp has written, and that has not left yet.
//
// Objects go to the connection itself, because the writer that fasthttp gives to a body can neither be flushed nor send
// two slices at once. So fasthttp is made to flush the header, and the connection keeps it for the body, which sends it
// with its first bytes or replaces it with an error.
type heldHeader struct {
	buf   *[]byte // from the server's pool; nil if no header is held
	bytes []byte
}

func (h heldHeader) exists() bool { return h.buf != nil }

// holdHeader ends the handler's part of a reply. Whoever has read the body before that got it through an ordinary writer.
func (c *conn) holdHeader(reply *fasthttp.Response) {
	switch reply.BodyStream().(type) {
	case *sendStream, *relayed:
		reply.ImmediateHeaderFlush = true
		buf := c.server.buffers.take()
		c.held = heldHeader{buf, (*buf)[:0]}
	}
}

// bodyWriter returns the writer for a body, which takes over the held header. The caller must end it.
func (c *conn) bodyWriter() socketWriter {
	w := socketWriter{conn: c, header: c.held}
	c.held = heldHeader{}
	return w
}

// sendHeld sends the header of a reply whose body was not asked for, as after HEAD.
func (c *conn) sendHeld() error {
	if c == nil {
		return nil
	}
	w := c.bodyWriter()
	return w.sendHeader()
}
