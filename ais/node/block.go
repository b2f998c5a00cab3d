package node

import (
	"context"
	"net"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/block"
	"github.com/ais/ais/proxy/block/chunk"
	"github.com/ais/ais/proxy/buckets"
)

// How far behind the public port the iSCSI ports are.
const (
	portalOffset = 4
	accessOffset = 5
)

// iscsiPort is one of the two iSCSI listeners.
type iscsiPort struct {
	setting string
	address *string // "" if the listener is off
	offset  int
}

func (c *Config) iscsiPorts() [2]iscsiPort {
	return [2]iscsiPort{{"iscsi-portal", &c.ISCSIPortal, portalOffset}, {"iscsi-access", &c.ISCSIAccess, accessOffset}}
}

func (c *Config) validateISCSI(host string, port int) error {
	proxy := c.Roles.Has(ais.RoleProxy)
	if c.ISCSIPortal != "" && !proxy {
		return ais.Errorf(ais.Invalid, "iscsi-portal: only a proxy runs a portal; add the role proxy, or remove the setting")
	}
	for _, p := range c.iscsiPorts() {
		if *p.address == "" && c.ISCSI && (proxy || p.offset != portalOffset) {
			if port == 0 || port > 65535-p.offset {
				return ais.Errorf(ais.Invalid, "listen %q: the %s port is this port + %d, which does not exist; set --%s", c.Listen, p.setting, p.offset, p.setting)
			}
			*p.address = net.JoinHostPort(host, strconv.Itoa(port+p.offset))
		}
		if _, port, err := splitAddress(*p.address); *p.address != "" && (err != nil || port == 0) {
			return ais.Errorf(ais.Invalid, "%s %q: give HOST:PORT, such as 0.0.0.0:3260", p.setting, *p.address)
		}
	}
	return c.validateISCSIAdvertise()
}

func (c *Config) validateISCSIAdvertise() error {
	if c.ISCSIAdvertise == "" {
		return nil
	}
	if c.ISCSIPortal == "" {
		return ais.Errorf(ais.Invalid, "iscsi-advertise: this node runs no portal; set iscsi-portal, or remove the setting")
	}
	host, port, err := splitAddress(c.ISCSIAdvertise)
	if err != nil || port == 0 || host == "" || net.ParseIP(host).IsUnspecified() || strings.ContainsAny(host, " /,@=") {
		return ais.Errorf(ais.Invalid, "iscsi-advertise %q: give HOST:PORT, such as iscsi.example.com:3260", c.ISCSIAdvertise)
	}
	return nil
}

// reserveISCSI binds the iSCSI ports, so that a conflict shows before the node joins a cluster.
func (n *node) reserveISCSI(ctx context.Context) error {
	for i, p := range n.cfg.iscsiPorts() {
		if *p.address == "" {
			continue
		}
		release, err := n.machine.Network.Reserve(ctx, *p.address)
		if err != nil {
			return ais.Errorf(ais.Unavailable, "%s port: %w", p.setting, err)
		}
		n.release.iscsi[i] = release
		n.closers = append(n.closers, func() error { release(); return nil })
	}
	return nil
}

func (n *node) openBlock(g *group) {
	n.block = block.New(block.Config{State: n.state, Network: n.network.ByID(), Epoch: n.epoch, Store: chunk.OnTarget(n.holds),
		Key: n.keys.Key, Report: n.reportFailure, Log: n.log, Portal: n.cfg.ISCSIAdvertise,
		List: n.everywhere.List, CatchUp: n.catchup.State().CatchUp,
		TookOver: func(v ais.MapVersion) bool {
			t, err := n.holds()
			return err == nil && t.Map().Version() == v && t.AllReady()
		}})
	n.metrics.MustRegister(n.block.Metrics())
	if n.cfg.Roles.Has(ais.RoleTarget) {
		g.start("chunks", storePhase, n.block.Chunks.Home.Run)
	}
}

// deviceChunks implements device.Chunks and device.SparseChunks.
type deviceChunks struct {
	*chunk.Client
	*buckets.Emptiness
}

// serveISCSI opens the iSCSI ports that are configured.
func (n *node) serveISCSI(g *group) error {
	if n.interim != nil {
		return nil
	}
	var open [2]block.Listener
	for i, p := range n.cfg.iscsiPorts() {
		if *p.address == "" {
			continue
		}
		n.release.iscsi[i]()
		l, err := n.listen(g.ctx, *p.address)
		if err != nil {
			return ais.Errorf(ais.Unavailable, "%s port: %w", p.setting, err)
		}
		n.closers = append(n.closers, func() error { _ = l.Close(); return nil }) // closed already if it was served
		open[i] = block.Listener{Listener: l, Advertised: n.cfg.advertised(*p.address)}
	}
	if open[0].Listener != nil || open[1].Listener != nil {
		g.start("iSCSI", frontPhase, func(ctx context.Context) error { return n.block.Run(ctx, open[0], open[1]) })
	}
	return nil
}
