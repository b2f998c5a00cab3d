package node

import (
	"context"
	"net"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/gossip"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/sockets/listen"
)

// reservations release the ports that the node holds until the parts that serve them start.
type reservations struct {
	public, cluster, gossip, gossipUDP func()
	console                            func()
	iscsi                              [2]func()
}

// reservePorts binds the ports that open late, so that a node with a port conflict fails before it joins a cluster.
func (n *node) reservePorts(ctx context.Context) error {
	r := &n.release
	for _, port := range []struct {
		name, address string
		release       *func()
	}{{"public", n.cfg.Listen, &r.public}, {"cluster", n.cfg.Cluster, &r.cluster}, {"console", n.cfg.Console, &r.console}} {
		if port.release == &r.console && !n.cfg.hasConsolePort() {
			continue
		}
		release, err := n.machine.Network.Reserve(ctx, port.address)
		if err != nil {
			return ais.Errorf(ais.Unavailable, "%s port: %w", port.name, err)
		}
		*port.release = release
		n.closers = append(n.closers, func() error { release(); return nil })
	}
	tcp, err := n.listen(ctx, n.cfg.Gossip)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "gossip port: %w", err)
	}
	r.gossip = gossip.AnswerStarting(tcp)
	n.closers = append(n.closers, func() error { r.gossip(); return nil })
	udp, err := n.machine.Network.ListenPacket(ctx, n.cfg.Gossip)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "gossip port: %w", err)
	}
	r.gossipUDP = func() { _ = udp.Close() }
	n.closers = append(n.closers, func() error { r.gossipUDP(); return nil })
	return n.reserveISCSI(ctx)
}

// listen opens a TCP port.
func (n *node) listen(ctx context.Context, address string) (net.Listener, error) {
	return n.machine.Network.Listen(ctx, net.ListenConfig{}, address)
}

// listenPublic opens the public port. It also returns the congestion control in use.
func (n *node) listenPublic(ctx context.Context) (net.Listener, string, error) {
	n.release.public()
	ln, used, err := httpserver.Listen(ctx, n.machine.Network, n.cfg.Listen, n.configured().Get(control.NetTCPCongestion).Text())
	if ais.IsKind(err, ais.Invalid) {
		n.log.Warn("setting not usable on this machine; using the system default", "key", control.NetTCPCongestion, "error", err)
		return httpserver.Listen(ctx, n.machine.Network, n.cfg.Listen, "")
	}
	return ln, used, err
}

// withLoopback adds the connections of the loopback address. Another server may have that port, so a failure is no error.
func (n *node) withLoopback(ctx context.Context, public net.Listener) net.Listener {
	if n.cfg.Loopback == "" {
		return public
	}
	ln, err := n.listen(ctx, n.cfg.Loopback)
	if err != nil {
		n.log.Warn("the public port is not opened on loopback", "err", err)
		return public
	}
	return listen.Merge(public, ln)
}

// withConsolePort adds the connections of the console's port, if there is one, to those of the public port. The console
// calls S3 and REST at its own origin, so both ports serve everything. If it fails, it closes public.
func (n *node) withConsolePort(ctx context.Context, public net.Listener, certificate *httpserver.Certificate) (net.Listener, error) {
	if !n.cfg.hasConsolePort() {
		return public, nil
	}
	n.release.console()
	ln, err := n.listen(ctx, n.cfg.Console)
	if err != nil {
		_ = public.Close()
		return nil, ais.Errorf(ais.Unavailable, "console port: %w", err)
	}
	if certificate != nil {
		ln = certificate.ListenBulk(ln)
	}
	return listen.Merge(public, ln), nil
}

// listenEarly opens the public port for the time before the node has a cluster.
func (n *node) listenEarly(ctx context.Context) (net.Listener, error) {
	wrap := func(ln net.Listener) net.Listener { return ln }
	if n.cfg.TLSCert != "" {
		certificate, err := n.cfg.OpenCertificate(n.log)
		if err != nil {
			return nil, err
		}
		wrap = certificate.Listen
	}
	n.release.public()
	ln, err := n.listen(ctx, n.cfg.Listen)
	if err != nil {
		return nil, ais.Errorf(ais.Unavailable, "%w", err)
	}
	return wrap(ln), nil
}
