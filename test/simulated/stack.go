package simulated

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"syscall"
	"time"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/machine"
)

const (
	connectAgain = time.Second // between two SYNs
	connectMax   = 2 * time.Minute
	backlog      = 128 // connections or packets that wait for their process
)

// stack is the network as one process sees it. It implements sockets.Network.
type stack struct {
	*Network
	process *Process
}

func (s stack) Dial(ctx context.Context, options net.Dialer, protocol, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(options.Timeout, connectMax))
	defer cancel()
	c, err := s.dial(ctx, protocol, address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: protocol, Err: err}
	}
	return c, nil
}

func (s stack) dial(ctx context.Context, protocol, address string) (*conn, error) {
	to, err := netip.ParseAddrPort(address)
	if err != nil || protocol != "tcp" {
		return nil, syscall.ENETUNREACH
	}
	for wait := latency; flow.Sleep(ctx, wait) == nil; wait = connectAgain {
		s.process.proceed()
		if c, err := s.connect(to); c != nil || err != nil {
			return c, err
		}
	}
	return nil, ctx.Err()
}

// connect returns neither a connection nor an error if no answer comes.
func (s stack) connect(to netip.AddrPort) (*conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	way := route{s.process.host.ip, to.Addr()}
	l := s.listeners[to]
	switch {
	case s.process.ended.Load():
		return nil, net.ErrClosed
	case !s.passable(way) || !s.passable(way.back()) || s.links[way].Firewalled:
		return nil, nil
	case l == nil:
		return nil, syscall.ECONNREFUSED
	case len(l.waiting) == backlog:
		return nil, nil
	}
	near, far := s.pair(l.stack, to)
	l.waiting <- far
	return near, nil
}

// pair makes both ends of a connection. Network.mu is held.
func (s stack) pair(other stack, to netip.AddrPort) (near, far *conn) {
	s.lastPort++
	from := netip.AddrPortFrom(s.process.host.ip, s.lastPort)
	near = s.newConn(from, to)
	far = other.newConn(to, from)
	near.peer = far
	far.peer = near
	return near, far
}

func (s stack) pipe() (reader, writer machine.PipeEnd, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	reader, writer = s.pair(s, netip.AddrPortFrom(s.process.host.ip, 0))
	return reader, writer, nil
}

func (s stack) Listen(_ context.Context, _ net.ListenConfig, address string) (net.Listener, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, err := s.ownAddress(address)
	if err != nil {
		return nil, err
	}
	if s.listeners[at] != nil {
		return nil, syscall.EADDRINUSE
	}
	l := &listener{stack: s, address: at, waiting: make(chan *conn, backlog)}
	s.listeners[at] = l
	s.process.sockets[l] = true
	return l, nil
}

func (s stack) ListenPacket(_ context.Context, address string) (net.PacketConn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, err := s.ownAddress(address)
	if err != nil {
		return nil, err
	}
	if s.mailboxes[at] != nil {
		return nil, syscall.EADDRINUSE
	}
	m := &mailbox{stack: s, address: at, waiting: make(chan packet, backlog)}
	s.mailboxes[at] = m
	s.process.sockets[m] = true
	return m, nil
}

// Reserve only checks the address, because no other process on the host could take it.
func (s stack) Reserve(_ context.Context, address string) (release func(), err error) {
	_, err = s.ownAddress(address)
	return func() {}, err
}

func (s stack) Lookup(_ context.Context, _, host string) ([]netip.Addr, error) {
	return nil, &net.DNSError{Name: host, Err: "the simulated network has no names", IsNotFound: true}
}

func (s stack) ownAddress(address string) (netip.AddrPort, error) {
	at, err := netip.ParseAddrPort(address)
	switch {
	case s.process.ended.Load():
		return at, net.ErrClosed
	case err != nil || at.Addr() != s.process.host.ip:
		return at, syscall.EADDRNOTAVAIL
	}
	return at, nil
}

// close closes a socket of the process.
func (s stack) close(open socket) error {
	s.process.proceed()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.process.sockets[open] {
		return net.ErrClosed
	}
	delete(s.process.sockets, open)
	open.release()
	return nil
}
