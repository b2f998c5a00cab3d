//go:build linux

package sockets

import (
	"context"
	"net"
	"net/netip"
)

// OS returns the network of the operating system.
func OS() Network { return system{} }

type system struct{}

func (system) Dial(ctx context.Context, options net.Dialer, protocol, address string) (net.Conn, error) {
	return options.DialContext(ctx, protocol, address)
}

func (system) Listen(ctx context.Context, options net.ListenConfig, address string) (net.Listener, error) {
	return options.Listen(ctx, "tcp", address)
}

func (system) ListenPacket(ctx context.Context, address string) (net.PacketConn, error) {
	var options net.ListenConfig
	return options.ListenPacket(ctx, "udp", address)
}

func (system) Lookup(ctx context.Context, family, host string) ([]netip.Addr, error) {
	return net.DefaultResolver.LookupNetIP(ctx, family, host)
}
