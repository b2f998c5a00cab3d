package rawtcp

import (
	"io"
	"net"
	"os"
	"sync"
	"syscall"
)

// Conn is a TCP connection. Like a net.Conn, it is safe for concurrent use.
type Conn struct {
	*net.TCPConn
	raw              syscall.RawConn
	reading, writing transfer
}

// transfer is the call in progress in one direction. It lives in the Conn so that a call allocates nothing.
type transfer struct {
	mu    sync.Mutex
	step  func(fd uintptr) (finished bool)
	first []byte
	then  []byte // written behind first
	n     int
	err   error
}

// Wrap returns nc as a *Conn if it is a TCP connection, and unchanged otherwise.
func Wrap(nc net.Conn) net.Conn {
	tcp, ok := nc.(*net.TCPConn)
	if !ok {
		return nc
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return nc
	}
	c := &Conn{TCPConn: tcp, raw: raw}
	c.reading.step, c.writing.step = c.reading.read, c.writing.write
	return c
}

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return c.TCPConn.Read(p)
	}
	n, err := c.run("read", &c.reading, c.raw.Read, p, nil)
	if n == 0 && err == nil {
		err = io.EOF
	}
	return n, err
}

// Write implements net.Conn.
func (c *Conn) Write(p []byte) (int, error) { return c.WriteBoth(p, nil) }

// WriteBoth writes first and then, in one system call if the socket has room.
func (c *Conn) WriteBoth(first, then []byte) (int, error) {
	return c.run("write", &c.writing, c.raw.Write, first, then)
}

// run returns errors in the form that package net gives them.
func (c *Conn) run(op string, t *transfer, poll func(func(uintptr) bool) error, first, then []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.first, t.then, t.n, t.err = first, then, 0, nil
	err := poll(t.step)
	t.first, t.then = nil, nil
	if failed, ok := err.(*net.OpError); ok {
		failed.Op = op
	} else if t.err != nil {
		err = &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: os.NewSyscallError(op, t.err)}
	}
	return t.n, err
}

func (t *transfer) read(fd uintptr) bool {
	n, err := ReadNow(fd, t.first)
	if err == syscall.EAGAIN {
		return false
	}
	t.n, t.err = n, err
	return true
}

func (t *transfer) write(fd uintptr) bool {
	for len(t.first)+len(t.then) > 0 {
		if len(t.first) == 0 {
			t.first, t.then = t.then, nil
		}
		n, err := write(fd, t.first, t.then)
		switch err {
		case nil:
			k := min(n, len(t.first))
			t.first, t.then, t.n = t.first[k:], t.then[n-k:], t.n+n
		case syscall.EINTR:
		case syscall.EAGAIN:
			return false
		default:
			t.err = err
			return true
		}
	}
	return true
}

// ReadNow reads what has arrived on a non-blocking socket, for a callback of syscall.RawConn. The error is
// syscall.EAGAIN if nothing has. At the end of the stream it returns 0 and nil.
func ReadNow(fd uintptr, p []byte) (int, error) {
	for {
		if n, err := read(fd, p); err != syscall.EINTR {
			return max(n, 0), err
		}
	}
}
