package bulktls

import (
	"crypto/tls"
	"net"
	"sync"
	"syscall"

	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/rawtcp"
)

// Sizes in bytes.
const (
	RecordBytes = 16 << 10  // the largest TLS record
	GatherBytes = 256 << 10 // records that leave in one system call
	aheadBytes  = 128 << 10 // records that arrive in one
)

// Conn is a TLS connection that moves many records in one system call. crypto/tls makes a call for each record, which
// costs more than encrypting it.
type Conn struct {
	*tls.Conn
	socket *socket
}

// New wraps a socket. side is tls.Client or tls.Server.
func New(nc net.Conn, side func(net.Conn, *tls.Config) *tls.Conn, config *tls.Config) *Conn {
	s := newSocket(nc)
	return &Conn{Conn: side(s, config), socket: s}
}

// NetConn returns the socket.
func (c *Conn) NetConn() net.Conn { return c.socket.bare }

// Buffered reports whether bytes were read ahead from the socket.
func (c *Conn) Buffered() bool { return c.socket.ahead != nil }

func (c *Conn) Write(p []byte) (int, error) {
	if len(p) <= RecordBytes {
		return c.Conn.Write(p)
	}
	// The last record carries the others with it, so that every wait for the socket happens inside tls.Conn.Write,
	// where Close can interrupt it.
	last := (len(p) - 1) / RecordBytes * RecordBytes
	c.socket.hold(true)
	n, err := c.Conn.Write(p[:last])
	c.socket.hold(false)
	if err != nil {
		return n, err
	}
	k, err := c.Conn.Write(p[last:])
	return n + k, err
}

// socket can hold writes back until a later one, and reads ahead while a large transfer lasts. It holds no buffer while it
// is idle.
type socket struct {
	net.Conn
	bare net.Conn // as it was dialed or accepted

	// These belong to the reader.
	raw    syscall.RawConn
	bulk   bool   // the last read returned a full record or more
	ahead  []byte // from bufpool; nil when all of it is used
	unread []byte // of ahead

	mu      sync.Mutex // crypto/tls also writes while it reads
	holding bool
	held    []byte // from bufpool; nil between writes
}

func newSocket(nc net.Conn) *socket {
	s := &socket{Conn: rawtcp.Wrap(nc), bare: nc}
	if tcp, ok := nc.(*net.TCPConn); ok {
		s.raw, _ = tcp.SyscallConn() // without it there is no reading ahead
	}
	return s
}

func (s *socket) hold(on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.holding = on
}

func (s *socket) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.held == nil {
		if !s.holding {
			return s.Conn.Write(p)
		}
		s.held = bufpool.Get(GatherBytes)[:0]
	}
	if s.held = append(s.held, p...); s.holding && len(s.held) < GatherBytes {
		return len(p), nil
	}
	_, err := s.Conn.Write(s.held)
	bufpool.Put(s.held)
	s.held = nil
	if err != nil {
		return 0, err
	}
	return len(p), nil
}

// writeBoth writes first and then, in one system call if it can. Nothing may be held.
func (s *socket) writeBoth(first, then []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if tcp, ok := s.Conn.(*rawtcp.Conn); ok {
		_, err := tcp.WriteBoth(first, then)
		return err
	}
	_, err := (&net.Buffers{first, then}).WriteTo(s.Conn)
	return err
}

// readDirect is Read for bytes that are not worth reading ahead, because p is where they stay.
func (s *socket) readDirect(p []byte) (int, error) {
	s.bulk = false
	if s.ahead != nil {
		return s.Read(p)
	}
	return s.Conn.Read(p)
}

func (s *socket) Read(p []byte) (int, error) {
	if s.bulk && s.ahead == nil && s.raw != nil {
		s.readAhead()
	}
	if s.ahead == nil {
		n, err := s.Conn.Read(p)
		s.bulk = n >= RecordBytes
		return n, err
	}
	n := copy(p, s.unread)
	if s.unread = s.unread[n:]; len(s.unread) == 0 {
		bufpool.Put(s.ahead)
		s.ahead = nil
	}
	return n, nil
}

// readAhead waits for bytes and takes all that fit. After an error or a timeout it has none, and the plain read that
// follows reports why the connection ended.
func (s *socket) readAhead() {
	_ = s.raw.Read(func(fd uintptr) bool {
		buf := bufpool.Get(aheadBytes)
		n, err := rawtcp.ReadNow(fd, buf[:cap(buf)])
		if n <= 0 {
			bufpool.Put(buf)
			return err != syscall.EAGAIN
		}
		s.ahead, s.unread, s.bulk = buf, buf[:n], n >= RecordBytes
		return true
	})
}
