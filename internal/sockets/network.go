package sockets

import (
	"context"
	"net"
	"net/netip"
)

// Network opens sockets. Addresses are host:port. One without a kernel ignores socket options.
type Network interface {
	// Dial connects. protocol is "tcp" or "udp".
	Dial(ctx context.Context, options net.Dialer, protocol, address string) (net.Conn, error)
	// Listen opens a TCP port.
	Listen(ctx context.Context, options net.ListenConfig, address string) (net.Listener, error)
	// ListenPacket opens a UDP port.
	ListenPacket(ctx context.Context, address string) (net.PacketConn, error)
	// Reserve binds a TCP address without serving it: no other socket can bind it, and clients are refused at once.
	// Call release just before listening on the address. It may be called more than once.
	Reserve(ctx context.Context, address string) (release func(), err error)
	// Lookup resolves a host name. family is "ip", "ip4" or "ip6".
	Lookup(ctx context.Context, family, host string) ([]netip.Addr, error)
}

// Dialer returns a function for http.Transport.DialContext.
func Dialer(n Network) func(ctx context.Context, protocol, address string) (net.Conn, error) {
	return func(ctx context.Context, protocol, address string) (net.Conn, error) {
		return n.Dial(ctx, net.Dialer{}, protocol, address)
	}
}
