package transport

import (
	"context"
	"net"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/internal/bulktls"
)

// UserTimeoutForTest returns TCP_USER_TIMEOUT of a handler's connection.
func UserTimeoutForTest(nc net.Conn) (ms int, err error) {
	raw, err := nc.(*accepted).Conn.(*bulktls.Mixed).NetConn().(*net.TCPConn).SyscallConn()
	if err == nil {
		_ = raw.Control(func(fd uintptr) { ms, err = unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT) })
	}
	return ms, err
}

// ActAsOldReleaseForTest makes an endpoint that does not run yet offer the protocol of release 0.5.0.
func (e *Endpoint) ActAsOldReleaseForTest() {
	l := e.links.(*tlsLinks)
	l.client.NextProtos = []string{protocolRefused}
	l.server.NextProtos = []string{protocolRefused}
}

// MemoryNetwork is what the tests inside this package need of a transporttest.Memory.
type MemoryNetwork interface {
	Endpoint(host string, self Peer, o Options) (*Endpoint, error)
	Listen(host string) (net.Listener, error)
	Dial(ctx context.Context, from string, self Peer, to string) (net.Conn, error)
}

// NewMemoryNetwork is transporttest.NewMemory. TestMain sets it, because importing transporttest here would be a cycle.
var NewMemoryNetwork func() MemoryNetwork
