package gossip

import (
	"context"
	"net"
	"net/netip"
)

// outward replaces the loopback address that a machine's own name has in many hosts files (127.0.1.1 on Debian).
// If the port is bound to all addresses, it returns the local address of the route to a seed on another machine.
func (c *Config) outward(ctx context.Context, loopback netip.AddrPort) (netip.AddrPort, bool) {
	host, _, _ := net.SplitHostPort(c.Advertise)
	if _, err := netip.ParseAddr(host); err == nil || c.Seeds == nil {
		return netip.AddrPort{}, false // the operator has chosen the address
	}
	if bound, err := c.resolve(ctx, c.Bind); err != nil || !bound[0].Addr().IsUnspecified() {
		return netip.AddrPort{}, false
	}
	for _, seed := range c.Seeds() {
		to, err := c.resolve(ctx, seed)
		if err != nil || to[0].Addr().IsLoopback() {
			continue
		}
		conn, err := c.network().Dial(ctx, net.Dialer{}, "udp", to[0].String()) // selects a route and sends nothing
		if err != nil {
			continue
		}
		local := conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
		_ = conn.Close()
		return netip.AddrPortFrom(local, loopback.Port()), true
	}
	return netip.AddrPort{}, false
}
