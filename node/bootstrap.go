package node

import (
	"context"
	"net"

	"github.com/ais/ais"
	"github.com/ais/ais/front"
	"github.com/ais/ais/internal/cluster/bootstrap"
	"github.com/ais/ais/internal/cluster/discovery"
)

// bootstrapPhase returns how far the stored record has come in forming a cluster. Call it before the record is written.
// A node that was a member and has lost its control state counts as Member.
func (n *node) bootstrapPhase(stored record) discovery.Phase {
	switch {
	case !n.emptyLog():
		return discovery.Member
	case n.record.Cluster == 0:
		return discovery.Empty
	case n.record.Forming:
		return discovery.Proposing
	case stored.Cluster != 0 && stored.Epoch == 0:
		return discovery.Accepted
	}
	return discovery.Member
}

// bootstrap waits until this node is to found a cluster or to join one, and leaves that in record.Forming. It returns
// the public addresses of the members that have answered.
func (n *node) bootstrap(ctx context.Context, stored record) (members []string, err error) {
	phase := n.bootstrapPhase(stored)
	if phase == discovery.Member && n.joining() {
		n.log.Warn("this node has lost its control state and waits for a running member of its cluster", "cluster", n.record.Cluster,
			"hint", "if no other node has the state, restore it from a copy with 'ais cluster force-new'")
	}
	if len(n.cfg.Bootstrap) == 0 || phase == discovery.Member {
		return nil, nil
	}
	secret, err := n.joinSecret()
	if err != nil {
		return nil, err
	}
	ln, err := n.listenEarly(ctx)
	if err != nil {
		return nil, ais.Errorf(ais.KindOf(err), "public port: %w", err)
	}
	defer n.health.waiting.Store(nil)
	d, err := bootstrap.Run(ctx, ln, bootstrap.Options{Secret: secret, Client: n.discovery, Log: n.log,
		Waiting: func(why string) { n.health.waiting.Store(&why) },
		Self: discovery.Status{Node: n.record.Node, Cluster: n.record.Cluster, Phase: phase, Roles: n.cfg.Roles,
			Bootstrap: n.cfg.Bootstrap, RootKey: bootstrap.RootKeyDigest(n.cfg.RootAccessKey, n.cfg.RootSecretKey)},
		Store: func(phase discovery.Phase, cluster ais.ClusterID) error {
			n.record.Forming, n.record.Cluster = phase == discovery.Proposing, cluster
			return n.record.write(n.space.files(), n.cfg.Dir)
		}})
	if d.Action == bootstrap.Join && n.record.Forming {
		n.record.Forming, n.record.Cluster = false, 0
	}
	return d.Addresses, err
}

// listenEarly opens the public port for the time before the node has a cluster.
func (n *node) listenEarly(ctx context.Context) (net.Listener, error) {
	wrap := func(ln net.Listener) net.Listener { return ln }
	if n.cfg.TLSCert != "" {
		certificate, err := front.OpenCertificate(n.cfg.TLSCert, n.cfg.TLSKey, n.log)
		if err != nil {
			return nil, err
		}
		wrap = certificate.Listen
	}
	n.release.public()
	var lc net.ListenConfig
	ln, err := lc.Listen(ctx, "tcp", n.cfg.Listen)
	if err != nil {
		return nil, ais.Errorf(ais.Unavailable, "%w", err)
	}
	return wrap(ln), nil
}
