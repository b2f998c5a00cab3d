package node

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/consensus"
	"github.com/ais/ais/internal/cluster/discovery"
	"github.com/ais/ais/transport/authority"
	"github.com/ais/ais/transport/join"
)

// announcement is what a machine that wants to be a node says of itself, within the handshake. It travels
// as JSON.
type announcement struct {
	Node  ais.NodeID `json:"node"`
	Roles ais.Roles  `json:"roles"`
	Key   []byte     `json:"key"` // Ed25519, the public half
}

// admitted is what it gets.
type admitted struct {
	Cluster     ais.ClusterID `json:"cluster"`
	CA          []byte        `json:"ca"`          // the authority's certificate, DER
	Certificate []byte        `json:"certificate"` // the node's, DER
	Peers       []peer        `json:"peers"`
}

const admitAgain = 500 * time.Millisecond

func publicKey(k ed25519.PrivateKey) ed25519.PublicKey {
	return ed25519.PublicKey(k[ed25519.SeedSize:]) // as RFC 8032 and Go lay a private key out
}

// admission makes this node one that the others believe: with the certificate that it has, or with one
// that a node of the cluster gives it for its word that it knows the cluster's secret. It tries until it
// succeeds, or until it is refused. The addresses in first are tried before the others.
func (n *node) admission(ctx context.Context, first []string) error {
	if n.certified() {
		id, err := authority.Load(n.identityDir())
		if err != nil {
			return err
		}
		p, err := id.Peer()
		if err != nil {
			return err
		}
		n.record.Cluster = p.Cluster
		return nil
	}
	key, err := authority.NewKey(rand.Reader)
	if err != nil {
		return err
	}
	announce, err := json.Marshal(announcement{Node: n.record.Node, Roles: n.cfg.Roles, Key: publicKey(key)})
	if err != nil {
		return ais.Errorf(ais.Internal, "encode: %w", err)
	}
	hosts, told := slices.Concat(first, n.publicHosts()), ""
	for {
		var cause error
		for _, host := range hosts {
			reply, err := n.discovery.Exchange(ctx, host, announce)
			switch {
			case err == nil:
				return n.admitted(reply, key)
			case ais.IsKind(err, ais.Denied):
				return ais.Errorf(ais.Denied, "%s has a different cluster secret; set AIS_CLUSTER_SECRET to the contents of DIR/%s on that node: %w", host, secretBase, err)
			case ais.IsKind(err, ais.Invalid) || ais.IsKind(err, ais.Precondition):
				return ais.Errorf(ais.KindOf(err), "%s: %w", host, err)
			case cause == nil:
				cause = err
			}
		}
		if cause != nil && cause.Error() != told {
			told = cause.Error()
			n.log.Warn("not admitted to the cluster yet", "waiting_for", strings.Join(hosts, ","), "err", cause,
				"hint", "one of these must be the public (S3) address of a running member")
		}
		if err := wait(ctx, admitAgain); err != nil {
			return err
		}
	}
}

// publicHosts is where to ask for admission.
func (n *node) publicHosts() []string {
	hosts := n.cfg.contacts()
	for _, p := range n.record.Peers {
		hosts = append(hosts, p.Addresses.Public)
	}
	return hosts
}

// clusterHosts is where to ask for a place in the map. A node that was here before, and is lost, has left
// this one's own address in the map: to ask oneself takes long, and leads nowhere.
func (n *node) clusterHosts() (hosts []string) {
	for _, m := range n.finder.Members() {
		hosts = append(hosts, m.ClusterAddress)
	}
	own := n.cfg.advertised(n.cfg.Cluster)
	for _, p := range n.record.Peers {
		if p.Addresses.Cluster != own && !slices.Contains(hosts, p.Addresses.Cluster) {
			hosts = append(hosts, p.Addresses.Cluster)
		}
	}
	return hosts
}

// admitted keeps what the cluster has given this node.
func (n *node) admitted(reply []byte, key ed25519.PrivateKey) error {
	var a admitted
	if err := json.Unmarshal(reply, &a); err != nil {
		return ais.Errorf(ais.Invalid, "malformed admission reply: %w", err)
	}
	if n.record.Cluster != 0 && n.record.Cluster != a.Cluster {
		return ais.Errorf(ais.Invalid, "this node belongs to cluster %s: it cannot join cluster %s", n.record.Cluster, a.Cluster)
	}
	if err := n.saveIdentity(&authority.Identity{CA: a.CA, Certificate: a.Certificate, Key: key}); err != nil {
		return err
	}
	n.record.Cluster, n.record.Peers = a.Cluster, a.Peers
	return nil
}

// openJoins makes what admits others. The secret is stretched when the first of them comes, for that takes
// a tenth of a second.
func (n *node) openJoins() {
	n.joins = sync.OnceValues(func() (*join.Server, error) {
		secret, err := n.joinSecret()
		if err != nil {
			return nil, err
		}
		server, err := join.NewServer(join.Options{Secret: secret, Random: rand.Reader, Admit: n.admit, Logger: n.log,
			Answer: discovery.Responder(n.memberStatus)})
		n.joinServer.Store(server)
		return server, err
	})
}

// admit gives a machine that has proved the secret its certificate.
func (n *node) admit(_ context.Context, remote string, announced []byte) ([]byte, error) {
	var in announcement
	if err := json.Unmarshal(announced, &in); err != nil || in.Node == 0 || in.Roles == 0 {
		return nil, ais.Errorf(ais.Invalid, "join: malformed announcement from %s: %.100q", remote, announced)
	}
	view := n.replica.View()
	s := view.Secrets()
	a, err := authority.Open(s.CACert, s.CAKey)
	if err != nil {
		return nil, err
	}
	out := admitted{Cluster: view.Cluster().ID, CA: s.CACert}
	out.Certificate, err = a.Issue(rand.Reader, in.Key, authority.Peer{Node: in.Node, Roles: in.Roles, Cluster: out.Cluster})
	if err != nil {
		return nil, err
	}
	for _, other := range view.Map().Nodes() {
		if other.State != cmap.Out && other.ID != in.Node {
			out.Peers = append(out.Peers, peer{Node: other.ID, Addresses: other.Addresses})
		}
	}
	n.log.Info("node admitted", "remote", remote, "node", in.Node, "roles", in.Roles)
	return json.Marshal(out)
}

// joiner implements api.Joiner.
type joiner struct{ *node }

// Join implements api.Joiner.
func (n joiner) Join(ctx context.Context, _ time.Time, remote string, body []byte) (int, []byte) {
	if host, _, err := net.SplitHostPort(remote); err == nil {
		remote = host // failures are counted by machine
	}
	server, err := n.joins()
	if err != nil {
		n.log.Error("cannot accept joining nodes", "err", err)
		return http.StatusServiceUnavailable, nil
	}
	return server.Handle(ctx, consensus.BootClock(), remote, body)
}
