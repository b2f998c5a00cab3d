package membership

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/bootstrap"
	"github.com/ais/ais/ais/discovery"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/transport/clusterca"
	"github.com/ais/ais/internal/transport/join"
)

// Admit follows Bootstrap, and waits until a node that is to join has the certificate of its cluster.
func (m *Member) Admit(ctx context.Context, members []string) (err error) {
	if m.Dir.Joining() {
		err = m.admission(ctx, members)
	}
	for _, p := range m.peers() {
		m.Network.Hint(p.Node, p.Addresses.Cluster)
	}
	return err
}

// bootstrapPhase returns how far the stored record has come in forming a cluster.
// A node that was a member and has lost its control state counts as Member.
func (m *Member) bootstrapPhase() discovery.Phase {
	switch {
	case !m.Dir.EmptyLog():
		return discovery.Member
	case m.Dir.Record.Cluster == 0:
		return discovery.Empty
	case m.Dir.Record.Forming:
		return discovery.Proposing
	case m.Dir.Stored.Cluster != 0 && m.Dir.Stored.Epoch == 0:
		return discovery.Accepted
	}
	return discovery.Member
}

// Bootstrap waits until this node is to found a cluster or to join one, and leaves that in record.Forming. It returns
// the public addresses of the members that have answered. listen opens the public port for that time. waiting gets the reason
// why the node has no cluster yet, and "" at the end.
func (m *Member) Bootstrap(ctx context.Context, listen func(context.Context) (net.Listener, error), waiting func(string)) (members []string, err error) {
	phase := m.bootstrapPhase()
	if phase == discovery.Member && m.Dir.Joining() {
		m.Log.Warn("this node has lost its control state and waits for a running member of its cluster", "cluster", m.Dir.Record.Cluster,
			"hint", "if no other node has the state, restore it from a copy with 'ais cluster force-new'")
	}
	if len(m.Dir.Bootstrap) == 0 || phase == discovery.Member {
		return nil, nil
	}
	secret, err := m.joinSecret()
	if err != nil {
		return nil, err
	}
	ln, err := listen(ctx)
	if err != nil {
		return nil, ais.Errorf(ais.KindOf(err), "public port: %w", err)
	}
	defer waiting("")
	d, err := bootstrap.Run(ctx, ln, bootstrap.Options{Secret: secret, Client: m.discovery, Log: m.Log,
		Waiting: waiting, ProbedAsMinIO: m.ProbedAsMinIO,
		Self: discovery.Status{Node: m.Dir.Record.Node, Cluster: m.Dir.Record.Cluster, Phase: phase, Roles: m.Dir.Roles,
			Bootstrap: m.Dir.Bootstrap, RootKey: bootstrap.RootKeyDigest(m.RootAccessKey, m.RootSecretKey)},
		Store: func(phase discovery.Phase, cluster ais.ClusterID, listed map[string]ais.NodeID) error {
			m.Dir.Record.Forming, m.Dir.Record.Cluster = phase == discovery.Proposing, cluster
			if err := m.Dir.MarkIncomplete(listed); err != nil {
				return err
			}
			return m.Dir.Save()
		}})
	if d.Action == bootstrap.Join && m.Dir.Record.Forming {
		m.Dir.Record.Forming, m.Dir.Record.Cluster = false, 0
	}
	return d.Addresses, err
}

// announcement is what a machine that wants to be a node says of itself, within the handshake. It travels
// as JSON.
type announcement struct {
	Node  ais.NodeID `json:"node"`
	Roles ais.Roles  `json:"roles"`
	Key   []byte     `json:"key"` // Ed25519, the public half
}

// admitted is what it gets.
type admitted struct {
	Cluster     ais.ClusterID  `json:"cluster"`
	CA          []byte         `json:"ca"`          // the authority's certificate, DER
	Certificate []byte         `json:"certificate"` // the node's, DER
	Peers       []nodedir.Peer `json:"peers"`
	Isolated    bool           `json:"isolated,omitempty"` // the map has addresses that must not be used
}

const admitAgain = 500 * time.Millisecond

func publicKey(k ed25519.PrivateKey) ed25519.PublicKey {
	return ed25519.PublicKey(k[ed25519.SeedSize:]) // as RFC 8032 and Go lay a private key out
}

// admission makes this node one that the others believe: with the certificate that it has, or with one
// that a node of the cluster gives it for its word that it knows the cluster's secret. It tries until it
// succeeds, or until it is refused. The addresses in first are tried before the others.
func (m *Member) admission(ctx context.Context, first []string) error {
	if id := m.certificate(); id != nil {
		p, err := id.Peer()
		m.Dir.Record.Cluster = p.Cluster
		return err
	}
	key, err := clusterca.NewKey(rand.Reader)
	if err != nil {
		return err
	}
	announce, err := json.Marshal(announcement{Node: m.Dir.Record.Node, Roles: m.Dir.Roles, Key: publicKey(key)})
	if err != nil {
		return ais.Errorf(ais.Internal, "encode: %w", err)
	}
	hosts, told := slices.Concat(first, m.publicHosts()), ""
	for {
		var cause error
		for _, host := range hosts {
			reply, err := m.discovery.Exchange(ctx, host, announce)
			switch {
			case err == nil:
				return m.admitted(reply, key)
			case ais.IsKind(err, ais.Denied):
				return ais.Errorf(ais.Denied, "%s has a different cluster secret; set AIS_CLUSTER_SECRET to the one that is configured on that node, or else to the contents of its DIR/secret: %w", host, err)
			case ais.IsKind(err, ais.Invalid) || ais.IsKind(err, ais.Precondition):
				return ais.Errorf(ais.KindOf(err), "%s: %w", host, err)
			case cause == nil:
				cause = err
			}
		}
		if cause != nil && cause.Error() != told {
			told = cause.Error()
			m.Log.Warn("not admitted to the cluster yet", "waiting_for", strings.Join(hosts, ","), "err", cause,
				"hint", "one of these must be the public (S3) address of a running member")
		}
		if err := flow.Sleep(ctx, admitAgain); err != nil {
			return err
		}
	}
}

// publicHosts is where to ask for admission.
func (m *Member) publicHosts() []string {
	hosts := m.Dir.Contacts()
	for _, p := range m.peers() {
		hosts = append(hosts, p.Addresses.Public)
	}
	return hosts
}

// admitted keeps what the cluster has given this node.
func (m *Member) admitted(reply []byte, key ed25519.PrivateKey) error {
	var a admitted
	if err := json.Unmarshal(reply, &a); err != nil {
		return ais.Errorf(ais.Invalid, "malformed admission reply: %w", err)
	}
	if m.Dir.Record.Cluster != 0 && m.Dir.Record.Cluster != a.Cluster {
		return ais.Errorf(ais.Invalid, "this node belongs to cluster %s: it cannot join cluster %s", m.Dir.Record.Cluster, a.Cluster)
	}
	if a.Isolated {
		m.Network.IgnoreMap(true)
		if err := m.Dir.Isolate(); err != nil {
			return err
		}
	}
	if err := m.Dir.SaveIdentity(&clusterca.Identity{CA: a.CA, Certificate: a.Certificate, Key: key}); err != nil {
		return err
	}
	m.Dir.Record.Cluster, m.Dir.Record.Peers = a.Cluster, a.Peers
	m.peersAreNew = true
	return nil
}

// certificate returns this node's identity if it is of its cluster, in its name and for its roles, and otherwise nil.
func (m *Member) certificate() *clusterca.Identity {
	id, err := m.Dir.LoadIdentity()
	if err != nil {
		if !ais.IsKind(err, ais.NotFound) {
			m.Log.Warn("the node's certificate is unusable", "err", err)
		}
		return nil
	}
	r := &m.Dir.Record
	if p, err := id.Peer(); err != nil || p.Node != r.Node || p.Roles != m.Dir.Roles || r.Cluster != 0 && p.Cluster != r.Cluster {
		return nil
	}
	return id
}

// certify makes this node's certificate itself: it has the authority's key, as every node with the control
// state has.
func (m *Member) certify() (*clusterca.Identity, error) {
	s := m.Replica.View().Secrets()
	a, err := clusterca.Open(s.CACert, s.CAKey)
	if err != nil {
		return nil, err
	}
	key, err := clusterca.NewKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	id := &clusterca.Identity{CA: s.CACert, Key: key}
	id.Certificate, err = a.Issue(rand.Reader, publicKey(key), clusterca.Peer{Node: m.Dir.Record.Node, Roles: m.Dir.Roles, Cluster: m.Dir.Record.Cluster})
	if err != nil {
		return nil, err
	}
	return id, m.Dir.SaveIdentity(id)
}

// newJoinServer makes what admits others, when the first of them comes.
func (m *Member) newJoinServer() (*join.Server, error) {
	secret, err := m.joinSecret()
	if err != nil {
		return nil, err
	}
	server, err := join.NewServer(join.Options{Secret: secret, Random: rand.Reader, Admit: m.admit, Logger: m.Log,
		Answer: discovery.Responder(m.memberStatus)})
	m.joinServer.Store(server)
	return server, err
}

// admit gives a machine that has proved the secret its certificate.
func (m *Member) admit(ctx context.Context, remote string, announced []byte) ([]byte, error) {
	record := cmp.Or(auditlog.From(ctx), &auditlog.Record{})
	record.Administrative = true
	var in announcement
	if err := json.Unmarshal(announced, &in); err != nil || in.Node == 0 || in.Roles == 0 {
		return nil, ais.Errorf(ais.Invalid, "join: malformed announcement from %s: %.100q", remote, announced)
	}
	view := m.Replica.View()
	s := view.Secrets()
	a, err := clusterca.Open(s.CACert, s.CAKey)
	if err != nil {
		return nil, err
	}
	out := admitted{Cluster: view.Cluster().ID, CA: s.CACert, Isolated: m.isolated()}
	out.Certificate, err = a.Issue(rand.Reader, in.Key, clusterca.Peer{Node: in.Node, Roles: in.Roles, Cluster: out.Cluster})
	if err != nil {
		return nil, err
	}
	for _, other := range m.believedNodes() {
		if other.State != cmap.Out && other.ID != in.Node {
			out.Peers = append(out.Peers, nodedir.Peer{Node: other.ID, Addresses: other.Addresses})
		}
	}
	record.Reply = map[string]string{"id": in.Node.String()}
	m.Log.Info("node admitted", "remote", remote, "node", in.Node, "roles", in.Roles)
	return json.Marshal(out)
}

// Join implements api.Joiner.
func (m *Member) Join(ctx context.Context, _ time.Time, remote string, body []byte) (int, []byte) {
	if host, _, err := net.SplitHostPort(remote); err == nil {
		remote = host // failures are counted by machine
	}
	server, err := m.joins()
	if err != nil {
		m.Log.Error("cannot accept joining nodes", "err", err)
		return http.StatusServiceUnavailable, nil
	}
	return server.Handle(ctx, m.Dir.Machine.Boot(), remote, body)
}
