package transport

import (
	"context"
	"net"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/internal/bulktls"
)

// DialForTest makes a bare connection, for tests that speak out of turn on it.
func (m *Memory) DialForTest(ctx context.Context, from string, self Peer, to string) (net.Conn, error) {
	l := &memoryLinks{memory: m, host: from, self: self}
	nc, _, err := l.dial(ctx, Address{Host: to})
	return nc, err
}

// UserTimeoutForTest returns TCP_USER_TIMEOUT of a handler's connection.
func UserTimeoutForTest(nc net.Conn) (ms int, err error) {
	raw, err := nc.(*accepted).Conn.(*bulktls.Mixed).NetConn().(*net.TCPConn).SyscallConn()
	if err == nil {
		_ = raw.Control(func(fd uintptr) { ms, err = unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT) })
	}
	return ms, err
}

// OfferOnlyFirstProtocolForTest makes the endpoint dial as release 0.5.0 does.
func (e *Endpoint) OfferOnlyFirstProtocolForTest() {
	e.links.(*tlsLinks).client.NextProtos = []string{protocolWire}
}
