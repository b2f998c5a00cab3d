package membership

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/discovery"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/gossip"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/cmap/upgrade"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport/clusterca"
	"github.com/ais/ais/internal/transport/join"
	"github.com/ais/ais/target/restorecheck"
)

// Config is what a node says of itself, and what it founds a cluster with.
type Config struct {
	Dir       *nodedir.Dir
	Network   *nodenet.Network
	Addresses cmap.Addresses // as advertised
	Zone      string
	Version   string // of the program
	Level     uint32 // the command level that it announces; 0: control.Level
	TLS       bool   // whether the public ports speak it
	// ProbedAsMinIO has the public port answer health checks as MinIO does while it waits for its peers.
	ProbedAsMinIO bool
	// Size is that of a target; shared tells whether some of its mountpaths are on one filesystem.
	Size func() (weight, capacityMiB uint32, shared bool)
	// Probe makes a call that changes nothing, and that a peer answers only for the nodes in its map.
	Probe func(context.Context, rpc.Caller) (restorecheck.Recollection, error)

	RootAccessKey, RootSecretKey string
	Announce                     io.Writer // gets a generated root key; nil: a file in the directory does
	Log                          *slog.Logger
}

// Member is one node's membership in its cluster.
type Member struct {
	Config
	// Set these after Admit, which runs before the node has a control state.
	Replica *consensus.Replica
	State   *nodestate.State

	joinSecret  func() (join.Secret, error)
	joins       func() (*join.Server, error)
	discovery   *discovery.Client
	finder      *discovery.Finder // nil if the configuration names no other node
	authority   ed25519.PublicKey // of the cluster's CA
	talk        atomic.Pointer[gossip.Gossip]
	joinServer  atomic.Pointer[join.Server]
	savedPeers  atomic.Uint64 // the version of the map whose nodes the stored record has
	peersAreNew bool          // Dir.Record.Peers is from an admission
	formed      atomic.Bool   // no listed node is awaited, so the status need not read the disk
}

// New returns the membership of a node whose secret is open. The secret is stretched on first use, which takes a tenth
// of a second.
func New(c Config) *Member {
	m := &Member{Config: c}
	c.Network.IgnoreMap(c.Dir.Isolated)
	secret := c.Dir.ClusterSecret().Current
	m.joinSecret = sync.OnceValues(func() (join.Secret, error) { return join.NewSecret(secret) })
	m.joins = sync.OnceValues(m.newJoinServer)
	m.discovery = discovery.NewClient(c.Dir.Machine.Network, m.joinSecret, c.TLS)
	return m
}

// Routes returns what other nodes call. They need a certificate, but no place in the map.
func (m *Member) Routes() []rpc.Route {
	return []rpc.Route{joinMethod.HandlePeer(m.serveJoin), generationMethod.Handle(m.serveGeneration)}
}

// CatchUp waits until the replica has applied its own log up to the committed index, which needs no other node.
func (m *Member) CatchUp(ctx context.Context, committed ais.ControlIndex) error {
	if err := m.State.Reach(ctx, committed); err != nil {
		return err
	}
	if level := m.Replica.View().Level(); level > control.Level {
		return ais.Errorf(ais.Invalid, "the cluster uses command level %d, but this ais supports level %d: it needs a newer ais", level, control.Level)
	}
	return nil
}

// Enter returns when this node has the state of its cluster and a certificate. It calls connect with the certificate as
// soon as there is one. The map need not know this process yet: until it does, the node has no lease.
func (m *Member) Enter(ctx context.Context, connect func(*clusterca.Identity) error) error {
	id := m.certificate()
	if id != nil {
		if err := m.connect(id, connect); err != nil {
			return err
		}
	}
	if m.Dir.Joining() {
		if err := m.join(ctx, m.ClusterHosts); err != nil {
			return err
		}
		if err := m.awaitFirstState(ctx); err != nil {
			return err
		}
	} else if err := m.begin(ctx); err != nil {
		return err
	}
	if err := m.State.Await(ctx, func(v *control.View) bool { return v.Cluster().ID != 0 && v.Secrets() != nil }); err != nil {
		return err
	}
	if state, own := m.Replica.View().Cluster().ID, m.Dir.Record.Cluster; state != own {
		return ais.Errorf(ais.Invalid, "the control state belongs to cluster %s, but this node belongs to cluster %s", state, own)
	}
	if id != nil {
		return nil
	}
	id, err := m.certify()
	if err != nil {
		return err
	}
	return m.connect(id, connect)
}

func (m *Member) connect(id *clusterca.Identity, connect func(*clusterca.Identity) error) (err error) {
	if m.authority, err = authorityKey(id.CA); err != nil {
		return err
	}
	return connect(id)
}

// formatVersion is the version of the disk formats that this program knows.
const formatVersion = 1

// self is this node as it announces itself.
func (m *Member) self() cmap.Node {
	weight, capacity, _ := m.Size()
	return cmap.Node{ID: m.Dir.Record.Node, Roles: m.Dir.Roles, Zone: m.Zone, Epoch: m.Dir.Epoch(), Seat: m.Dir.Boot.Seat,
		Addresses: m.Addresses, Weight: weight, Capacity: capacity,
		Versions: cmap.Versions{Format: formatVersion, Wire: consensus.WireVersion, Command: cmp.Or(m.Level, control.Level), Program: m.Version}}
}

// Start is this process as the map is to know it.
func (m *Member) Start() cmap.Start {
	me := m.self()
	if _, _, shared := m.Size(); shared {
		// Earlier releases counted a shared filesystem once for each mountpath. Correcting that node by node would move
		// data to and fro during an upgrade, so the weight stays until placement follows the capacities.
		me.Weight = 0
	}
	return cmap.Start{ID: me.ID, Epoch: me.Epoch, Seat: me.Seat, Addresses: me.Addresses, Versions: me.Versions, Weight: me.Weight}
}

// begin gives a new cluster what it needs: identity, secrets, a root key, its first node. A node of a
// cluster that exists already only finds that all of it is there.
func (m *Member) begin(ctx context.Context) error {
	me, known := m.Replica.View().Map().Node(m.Dir.Record.Node)
	if known && me.Roles&^m.Dir.Roles != 0 {
		return ais.Errorf(ais.Precondition, "node %s has the roles %s in the cluster but was started with %s: roles can be added but not removed; remove the node and join it again", me.ID, me.Roles, m.Dir.Roles)
	}
	placed := known && me.Seat == m.Dir.Boot.Seat && me.Roles == m.Dir.Roles
	if !m.Dir.Record.Forming && m.Replica.View().Secrets() != nil && placed {
		return nil
	}
	absent := !known && !m.Dir.Record.Forming && len(m.Replica.View().Map().Nodes()) > 0
	if absent {
		if err := m.checkRemoval(ctx, m.ClusterHosts(), int(m.Dir.Epoch())); err != nil {
			return err
		}
	}
	key, err := control.Begin(ctx, m.Replica, control.FirstStart{AccessKey: m.RootAccessKey, Secret: m.RootSecretKey,
		Cluster: m.Dir.Record.Cluster, NowUnix: m.Dir.Machine.Wall().UnixMilli(), Random: rand.Reader, Secrets: newSecrets})
	if err != nil {
		return err
	}
	if !placed {
		if _, _, err := m.Replica.Propose(ctx, m.joinCommand(m.self())); err != nil && absent {
			return ais.Errorf(ais.KindOf(err), "this node is not in the last cluster map that it has seen; if it was decommissioned, disable its service: %w", err)
		} else if err != nil {
			return err
		}
	}
	if key == nil && m.Dir.Record.Forming {
		key = rootKey(m.Replica.View()) // of a start that was cut short, perhaps before anybody had seen it
	}
	if key != nil && m.RootAccessKey == "" {
		if err := m.announce(key); err != nil {
			return ais.Errorf(ais.Unavailable, "the root key cannot be shown: %w", err)
		}
	}
	if m.Dir.Record.Forming {
		m.Dir.Record.Forming = false
		return m.Dir.Save()
	}
	return nil
}

// announce hands a generated root key to the operator.
func (m *Member) announce(key *control.Key) error {
	if m.Announce != nil {
		_, err := fmt.Fprintf(m.Announce, `This is the first start. Save the root key; it is shown only once:

  access key  %s
  secret key  %s

`, key.AccessKey, key.Secret)
		return err
	}
	name := filepath.Join(m.Dir.Path, "root-key")
	if err := m.Dir.FS.WriteFileSync(name, fmt.Appendf(nil, "AIS_ACCESS_KEY=%s\nAIS_SECRET_KEY=%s\n", key.AccessKey, key.Secret)); err != nil {
		return err
	}
	m.Log.Warn("generated the root key: save it, and remove its file", "file", name)
	return nil
}

// rootKey is a root key of the state; nil if there is none.
func rootKey(v *control.View) *control.Key {
	for _, k := range v.Keys() {
		if k.Root {
			return k
		}
	}
	return nil
}

// newSecrets draws what the nodes of a new cluster share.
func newSecrets(c ais.ClusterID) (*control.Secrets, error) {
	a, err := clusterca.New(rand.Reader, c)
	if err != nil {
		return nil, err
	}
	s := &control.Secrets{CACert: a.Certificate(), CAKey: a.Key(), GossipKey: make([]byte, 32), TicketKey: make([]byte, 32)}
	for _, key := range [...][]byte{s.GossipKey, s.TicketKey} {
		if _, err := rand.Read(key); err != nil {
			return nil, ais.Errorf(ais.Internal, "generate a key: %w", err)
		}
	}
	return s, nil
}

// joinMethod is the call by which a node that has a certificate becomes part of the map, from a seat that
// the map does not know yet: the first time, or after it lost its control log. It returns the nodes of the map.
var joinMethod = rpc.Method[cmap.Node, []cmap.Node]{Path: "/cluster/join", Codec: rpc.JSON, Malformed: ais.Invalid}

// joinAgain is the pause between two rounds of asking everybody known.
const joinAgain = 200 * time.Millisecond

// joinCommand leaves the capacity out below the supported level, where only a founder is sure to have it recorded.
// Where clients may be writing, a new target is out at first, so that no write waits while it opens its disks.
// Its first renewal makes it alive.
func (m *Member) joinCommand(joining cmap.Node) control.NodeJoin {
	if v := m.Replica.View(); joining.IsTarget() && len(v.Buckets()) > 0 && len(v.Map().Members()) > 0 {
		joining.State = cmap.Out
	}
	if v := m.Replica.View(); !upgrade.Supported(v) && len(v.Map().Nodes()) > 0 {
		joining.Capacity = 0
	}
	return control.NodeJoin{Node: joining}
}

// serveJoin takes a node into the map: whichever node is asked proposes it.
func (m *Member) serveJoin(ctx context.Context, from rpc.Peer, asked cmap.Node) ([]cmap.Node, error) {
	if asked.ID != from.Node || asked.Roles&^from.Roles != 0 {
		return nil, ais.Errorf(ais.Denied, "node %s with the roles %s asks to join as %s with %s", from.Node, from.Roles, asked.ID, asked.Roles)
	}
	if known, ok := m.Replica.View().Map().Node(asked.ID); !ok || known.Seat != asked.Seat {
		if _, _, err := m.Replica.Propose(ctx, m.joinCommand(asked)); err != nil {
			return nil, err
		}
		m.Log.Info("node joined", "node", asked.ID, "roles", asked.Roles, "address", asked.Addresses.Cluster)
	}
	if m.isolated() {
		m.Network.Hint(asked.ID, asked.Addresses.Cluster)
	}
	return m.believedNodes(), nil
}

// join asks the others until one has taken this node into the map.
func (m *Member) join(ctx context.Context, hosts func() []string) error {
	told := ""
	for {
		last := errors.New("no other node is known: name one in join or bootstrap")
		for _, host := range hosts() {
			err := m.joinAt(ctx, host)
			if err == nil || ais.IsKind(err, ais.Denied) || ais.IsKind(err, ais.Invalid) || ais.IsKind(err, ais.Precondition) {
				return err
			}
			last = err
		}
		if last.Error() != told {
			told = last.Error()
			m.Log.Warn("cannot join yet", "err", last,
				"hint", "the members' cluster ports must be open; an 'ais server' has them on loopback until it is restarted with the URLs of all hosts")
		}
		if err := flow.Sleep(ctx, joinAgain); err != nil {
			return err
		}
	}
}

// A node that has joined waits rejoinAfter for the control state, then asks for the addresses again for up to rejoinMax.
const (
	rejoinAfter = 2 * time.Second
	rejoinMax   = 15 * time.Second
)

// awaitFirstState waits until a node that has joined has received the cluster's secrets. It has no gossip until then,
// and the map in the reply to its join may have had an old address of the primary. So it repeats the join, which
// changes nothing and returns the newest map. It asks the hosts in turn, since an isolated primary must hear of it directly.
func (m *Member) awaitFirstState(ctx context.Context) error {
	for turn := 0; ; turn++ {
		round, cancel := context.WithTimeout(ctx, rejoinAfter)
		err := m.State.Await(round, func(v *control.View) bool { return v.Secrets() != nil })
		expired := round.Err() != nil
		cancel()
		if err == nil || !expired || ctx.Err() != nil {
			return err
		}
		round, cancel = context.WithTimeout(ctx, rejoinMax)
		hosts := func() []string { return rotated(m.ClusterHosts(), turn) }
		if err := m.join(round, hosts); err != nil && round.Err() == nil {
			m.Log.Warn("joined, and still waiting for the control state", "err", err)
		}
		cancel()
	}
}

func rotated(hosts []string, by int) []string {
	by %= max(len(hosts), 1)
	return slices.Concat(hosts[by:], hosts[:by])
}

// joinAt asks one host to take this node into the map, and notes where the nodes of that map are.
func (m *Member) joinAt(ctx context.Context, host string) error {
	if err := m.current(ctx, host); err != nil {
		return err
	}
	nodes, err := joinMethod.Call(ctx, nodenet.At(m.Network, host), 0, m.self())
	for _, other := range nodes {
		m.Network.Hint(other.ID, other.Addresses.Cluster)
	}
	return err
}
