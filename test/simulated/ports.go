package simulated

import (
	"bytes"
	"errors"
	"net"
	"net/netip"
	"time"
)

// listener is a TCP port.
type listener struct {
	stack
	address netip.AddrPort
	waiting chan *conn
}

func (l *listener) Accept() (net.Conn, error) {
	c, open := <-l.waiting
	if !l.process.proceed() || !open {
		return nil, net.ErrClosed
	}
	return c, nil
}

func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.address) }
func (l *listener) Close() error   { return l.close(l) }

func (l *listener) release() {
	delete(l.listeners, l.address)
	close(l.waiting)
	for c := range l.waiting {
		c.release()
	}
}

// mailbox is a UDP port. It has no deadlines.
type mailbox struct {
	stack
	address netip.AddrPort
	waiting chan packet
}

type packet struct {
	from    netip.AddrPort
	payload []byte
}

func (m *mailbox) ReadFrom(b []byte) (int, net.Addr, error) {
	p, open := <-m.waiting
	if !m.process.proceed() || !open {
		return 0, nil, net.ErrClosed
	}
	return copy(b, p.payload), net.UDPAddrFromAddrPort(p.from), nil
}

func (m *mailbox) WriteTo(b []byte, address net.Addr) (int, error) {
	if !m.process.proceed() {
		return 0, net.ErrClosed
	}
	to := address.(*net.UDPAddr).AddrPort()
	way := route{m.address.Addr(), to.Addr()}
	m.mu.Lock()
	defer m.mu.Unlock()
	link := m.links[way]
	if delay, lost := link.transit(); !lost && m.passable(way) && link.fits(len(b)) && !link.Firewalled {
		p := packet{m.address, bytes.Clone(b)}
		time.AfterFunc(delay, func() { m.deliver(p, to) })
	}
	return len(b), nil
}

func (n *Network) deliver(p packet, to netip.AddrPort) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if m := n.mailboxes[to]; m != nil && len(m.waiting) < backlog {
		m.waiting <- p
	}
}

func (m *mailbox) LocalAddr() net.Addr              { return net.UDPAddrFromAddrPort(m.address) }
func (m *mailbox) SetDeadline(time.Time) error      { return errors.ErrUnsupported }
func (m *mailbox) SetReadDeadline(time.Time) error  { return errors.ErrUnsupported }
func (m *mailbox) SetWriteDeadline(time.Time) error { return errors.ErrUnsupported }
func (m *mailbox) Close() error                     { return m.close(m) }

func (m *mailbox) release() {
	delete(m.mailboxes, m.address)
	close(m.waiting)
}
