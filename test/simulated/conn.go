package simulated

import (
	"bytes"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"
)

// windowBytes is how much may be on its way or unread before a write waits.
const windowBytes = 1 << 20

// conn is one end of a TCP connection. Network.mu guards it.
type conn struct {
	stack
	local, remote netip.AddrPort
	peer          *conn

	incoming      []segment // in the order of sending
	incomingBytes int
	finished      bool        // this end sends no more
	err           error       // why it is unusable
	silence       *time.Timer // runs while the peer is unreachable
	reader        waiter
	writer        waiter
}

type segment struct {
	arrives time.Time
	payload []byte
}

// newConn is called with Network.mu held.
func (s stack) newConn(local, remote netip.AddrPort) *conn {
	c := &conn{stack: s, local: local, remote: remote}
	c.reader.L = &s.mu
	c.writer.L = &s.mu
	s.conns[c] = true
	s.process.sockets[c] = true
	return c
}

func (c *conn) route() route { return route{c.local.Addr(), c.remote.Addr()} }

func (c *conn) Read(b []byte) (int, error) {
	defer c.process.proceed()
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		switch {
		case c.err != nil:
			return 0, &net.OpError{Op: "read", Net: "tcp", Err: c.err}
		case c.reader.expired():
			return 0, os.ErrDeadlineExceeded
		case c.silence != nil && !c.passable(c.route().back()):
		case len(c.incoming) > 0 && c.tooLarge(c.incoming[0]):
		case c.arrived():
			return c.take(b), nil
		case len(c.incoming) > 0:
			c.reader.wakeAt(c.incoming[0].arrives)
		case c.peer.finished:
			return 0, io.EOF
		}
		c.reader.wait()
	}
}

func (c *conn) arrived() bool {
	return len(c.incoming) > 0 && !time.Now().Before(c.incoming[0].arrives)
}

func (c *conn) tooLarge(s segment) bool { return !c.links[c.route().back()].fits(len(s.payload)) }

// clogged reports whether something that was sent to this end cannot arrive.
func (c *conn) clogged() bool { return slices.ContainsFunc(c.incoming, c.tooLarge) }

func (c *conn) take(b []byte) int {
	first := &c.incoming[0]
	n := copy(b, first.payload)
	first.payload = first.payload[n:]
	if len(first.payload) == 0 {
		c.incoming = c.incoming[1:]
	}
	c.incomingBytes -= n
	c.peer.writer.Broadcast()
	return n
}

func (c *conn) Write(b []byte) (int, error) {
	c.process.proceed()
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		switch {
		case c.err != nil:
			return 0, &net.OpError{Op: "write", Net: "tcp", Err: c.err}
		case c.writer.expired():
			return 0, os.ErrDeadlineExceeded
		case c.finished, c.peer.err != nil && c.silence == nil:
			return 0, &net.OpError{Op: "write", Net: "tcp", Err: syscall.EPIPE}
		case len(b) == 0:
			return 0, nil
		case c.peer.incomingBytes < windowBytes:
			c.send(b)
			return len(b), nil
		}
		c.writer.wait()
	}
}

func (c *conn) send(b []byte) {
	c.carried[c.route()] += int64(len(b))
	link := c.links[c.route()]
	delay, lost := link.transit()
	if !link.fits(len(b)) {
		c.watchSilence(true)
	}
	if link.BytesPerSecond > 0 {
		queued := c.peer.incomingBytes + len(b)
		delay += time.Duration(queued) * time.Second / time.Duration(link.BytesPerSecond)
	}
	if lost {
		delay += retransmit
	}
	c.peer.incoming = append(c.peer.incoming, segment{time.Now().Add(delay), bytes.Clone(b)})
	c.peer.incomingBytes += len(b)
	if c.tap != nil {
		c.tap(c.local, c.remote, b)
	}
	c.peer.reader.wakeAt(c.peer.incoming[0].arrives)
}

// Quiet reports whether a read would wait. Package transport asks before it uses a connection again.
func (c *conn) Quiet() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	readable := c.passable(c.route().back()) && (c.arrived() || c.peer.finished)
	return c.err == nil && !readable
}

// watchSilence gives the connection up if it stays silent.
func (c *conn) watchSilence(silent bool) {
	switch {
	case silent && c.silence == nil:
		c.silence = time.AfterFunc(keepAliveMax, func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.fail(syscall.ETIMEDOUT)
		})
	case !silent && c.silence != nil:
		c.silence.Stop()
		c.silence = nil
	}
}

func (c *conn) fail(err error) {
	c.err = err
	c.finished = true
	delete(c.conns, c)
	c.wake()
	c.peer.wake()
}

func (c *conn) wake() {
	c.reader.Broadcast()
	c.writer.Broadcast()
}

// CloseWrite ends the sending direction.
func (c *conn) CloseWrite() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.finished = true
	c.peer.wake()
	return nil
}

func (c *conn) release()             { c.fail(net.ErrClosed) }
func (c *conn) Close() error         { return c.close(c) }
func (c *conn) LocalAddr() net.Addr  { return net.TCPAddrFromAddrPort(c.local) }
func (c *conn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.remote) }

func (c *conn) SetDeadline(t time.Time) error {
	c.reader.setDeadline(t)
	c.writer.setDeadline(t)
	return nil
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.reader.setDeadline(t)
	return nil
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	c.writer.setDeadline(t)
	return nil
}

// waiter is a condition with a deadline. It may wake early.
type waiter struct {
	sync.Cond
	deadline time.Time // zero: none
	alarm    *time.Timer
	alarmAt  time.Time // zero while the alarm is not set
}

func (w *waiter) setDeadline(t time.Time) {
	w.L.Lock()
	defer w.L.Unlock()
	w.deadline = t
	w.Broadcast()
}

func (w *waiter) expired() bool { return !w.deadline.IsZero() && !time.Now().Before(w.deadline) }

func (w *waiter) wait() {
	if !w.deadline.IsZero() {
		w.wakeAt(w.deadline)
	}
	w.Wait()
}

// wakeAt sets the alarm, unless it rings earlier.
func (w *waiter) wakeAt(t time.Time) {
	if !w.alarmAt.IsZero() && !t.Before(w.alarmAt) {
		return
	}
	w.alarmAt = t
	if w.alarm == nil {
		w.alarm = time.AfterFunc(time.Until(t), w.ring)
		return
	}
	w.alarm.Reset(time.Until(t))
}

func (w *waiter) ring() {
	w.L.Lock()
	defer w.L.Unlock()
	w.alarmAt = time.Time{}
	w.Broadcast()
}
