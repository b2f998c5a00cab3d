package httpserver

import (
	"net"

	"github.com/ais/ais"
)

// socketWriter is what a store writes an object to: the connection, with the header of the reply going first.
type socketWriter struct {
	conn   *conn
	header heldHeader // until it has left
	bare   bool       // bytes went past Write
	err    error      // of the network
}

func (w *socketWriter) Write(p []byte) (int, error) {
	if w.header.exists() {
		w.err = w.conn.writeBoth(w.header.bytes, p)
		w.dropHeader()
	} else {
		_, w.err = w.conn.Write(p)
	}
	if w.err != nil {
		return 0, w.err
	}
	return len(p), nil
}

// sendHeader sends the header if it has not left.
func (w *socketWriter) sendHeader() error {
	if !w.header.exists() {
		return nil
	}
	_, w.err = w.conn.Write(w.header.bytes)
	w.dropHeader()
	return w.err
}

func (w *socketWriter) dropHeader() {
	if w.header.exists() {
		w.conn.server.buffers.give(w.header.buf)
		w.header = heldHeader{}
	}
}

// Socket sends the header if it has not left and gives the bare TCP connection, nil where there is
// none. It is for sendfile; bytes sent on it count as sent by Write.
func (w *socketWriter) Socket() (*net.TCPConn, error) {
	if w.conn.tcp == nil || w.conn.request.paced {
		return nil, nil
	}
	if err := w.sendHeader(); err != nil {
		return nil, err
	}
	w.bare = true
	w.conn.enter(waitWrite)
	return w.conn.tcp.TCPConn, nil
}

// writeBoth sends a header and bytes of its body in one call. TLS and pacing take one slice at a time, so there the room
// behind the header is filled, and the rest follows.
func (c *conn) writeBoth(header, p []byte) error {
	if c.tcp != nil && !c.request.paced {
		c.enter(waitWrite)
		n, err := c.tcp.WriteBoth(header, p)
		c.request.SentBytes += int64(n)
		c.enter(waitNothing)
		return err
	}
	room := min(len(p), cap(header)-len(header))
	_, err := c.Write(append(header, p[:room]...))
	if err == nil && room < len(p) {
		_, err = c.Write(p[room:])
	}
	return err
}

var _ ais.SocketWriter = (*socketWriter)(nil)
