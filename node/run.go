package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/coded"
	"github.com/ais/ais/consensus"
	"github.com/ais/ais/control"
	"github.com/ais/ais/control/raftlog"
	"github.com/ais/ais/courier"
	"github.com/ais/ais/everywhere"
	"github.com/ais/ais/front"
	"github.com/ais/ais/gossip"
	"github.com/ais/ais/internal/block"
	"github.com/ais/ais/internal/cluster/discovery"
	"github.com/ais/ais/internal/cluster/keyring"
	"github.com/ais/ais/internal/cluster/nodenet"
	"github.com/ais/ais/internal/cluster/nodestate"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/internal/program/observe"
	"github.com/ais/ais/internal/redundancy/auditor"
	"github.com/ais/ais/internal/redundancy/feedservice"
	"github.com/ais/ais/internal/redundancy/local"
	"github.com/ais/ais/internal/redundancy/reclaim"
	"github.com/ais/ais/internal/redundancy/recode"
	"github.com/ais/ais/internal/redundancy/restore"
	"github.com/ais/ais/internal/request/buckets"
	"github.com/ais/ais/internal/request/events"
	"github.com/ais/ais/internal/request/frontend"
	"github.com/ais/ais/internal/request/quota"
	"github.com/ais/ais/internal/request/routing"
	"github.com/ais/ais/internal/request/users"
	"github.com/ais/ais/internal/request/watch"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/notify"
	"github.com/ais/ais/proxy"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target"
	"github.com/ais/ais/transport"
	"github.com/ais/ais/transport/join"
	"github.com/ais/ais/xact"
)

// Surroundings is what a node gets from the process that it runs in.
type Surroundings struct {
	Log      *slog.Logger
	Announce io.Writer // gets what a person must see once: a root key that was made
	Version  string    // of the program, for metrics and the log
	Heap     Heap      // may be nil
}

// Heap is the memory of the process. What a node needs of it grows with the number of its mountpaths.
type Heap interface {
	// Fit is called before the stores are opened, and after each command that changes a mountpath.
	Fit(mountpaths int)
}

// Run runs a node until ctx is canceled, then drains and stops it. It returns when everything that it
// started has ended; the error is the first of a part that failed, or nil after an ordinary stop.
//
// A node whose control state is to be replaced (its cluster has gone on without it in a newer generation,
// or the operator starts one here) stops and starts again within Run.
func Run(ctx context.Context, cfg Config, s Surroundings) error {
	for {
		err, newer, restored := runOnce(ctx, cfg, s), outdated{}, restore.Error{}
		switch {
		case errors.As(err, &restored):
			err = rejoinRestored(cfg, s, restored)
		case errors.Is(err, errForceNew):
			err = ForceNew(ctx, cfg, s, "")
		case errors.As(err, &newer):
			err = setStateAside(cfg, s, newer.newer)
		default:
			return err
		}
		if err != nil {
			return err
		}
	}
}

// runOnce runs a node until it stops, for whatever reason.
func runOnce(ctx context.Context, cfg Config, s Surroundings) (err error) {
	n := &node{cfg: cfg, surroundings: s, log: s.Log, metrics: newRegistry(s.Version), began: time.Now()}
	n.messages = observe.NewRing()
	n.log = n.messages.Tee(s.Log)
	defer func() { err = errors.Join(err, n.close()) }()
	if err := n.lock(); err != nil {
		return err
	}
	var lc net.ListenConfig
	adminPort, err := lc.Listen(ctx, "tcp", cfg.Admin)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "admin port: %w", err)
	}
	// The admin port answers from now on, while the node starts and until everything else has ended.
	// The public one is opened when there is something to serve: until then clients are refused at
	// once, and may go to another node.
	g := newGroup(ctx)
	n.group = g
	g.start("admin port", lastPhase, func(ctx context.Context) error { return n.admin().Run(ctx, adminPort) })
	if err := n.openAndServe(g); err != nil {
		g.fail(err)
	}
	if err = g.wait(); n.logRolledBack { // parts that watch the control state may have failed first
		err = restore.Error{}
	}
	n.log.Info("stopped", "dir", cfg.Dir)
	return err
}

// openAndServe opens the parts, which replays what the last life has left behind, and starts them.
func (n *node) openAndServe(g *group) error {
	var certificate *front.Certificate
	if n.cfg.TLSCert != "" {
		var err error
		if certificate, err = front.OpenCertificate(n.cfg.TLSCert, n.cfg.TLSKey, n.log); err != nil {
			return ais.Errorf(ais.KindOf(err), "public port: %w", err)
		}
		n.metrics.MustRegister(observe.Certificate("public", certificate.Expiry))
	}
	if err := n.open(g); err != nil {
		return err
	}
	if err := n.serveISCSI(g); err != nil {
		return err
	}
	publicPort, congestion, err := n.listenPublic(g.ctx)
	if err != nil {
		return ais.Errorf(ais.KindOf(err), "public port: %w", err)
	}
	if certificate != nil {
		publicPort = certificate.Listen(publicPort)
	}
	g.start("public port", frontPhase, func(ctx context.Context) error { return n.front.Run(ctx, publicPort) })
	g.start("configuration", storePhase, n.followConfig)
	n.health.ready.Store(true)
	n.log.Info("ready", "listen", publicPort.Addr(), "tls", certificate != nil, "admin", n.cfg.Admin, "node", n.record.Node,
		"congestion", congestion, "memory_bytes", n.shares().Total, "took", time.Since(n.began).Round(time.Millisecond))
	return nil
}

// node is the parts of a running node.
type node struct {
	cfg          Config
	surroundings Surroundings
	log          *slog.Logger
	messages     *observe.Ring // the most recent of log
	metrics      *prometheus.Registry
	began        time.Time
	health       health
	release      reservations
	space        dirSpace

	record        record        // who this node is
	life          atomic.Uint32 // the epoch that began while the process ran; 0: none
	weigher       weigher
	secret        []byte // what joins are proved by
	logOptions    raftlog.Options
	raftLog       *raftlog.Log
	boot          *raftlog.Boot
	logOwned      bool                // the replica closes the log
	committed     ais.ControlIndex    // what the log knew to be agreed on when it was opened
	restored      bool                // an earlier start found that the node was restored
	logRolledBack bool                // set when the replica has stopped for that reason
	confirmed     []replica.SlotStamp // what peers of release dac1c66 know this target to have stored

	group     *group
	wired     chan struct{} // closed once the parts that the primary's duties use exist
	network   *nodenet.Network
	book      *nodenet.Book
	postman   *consensus.Postman
	replica   *consensus.Replica
	state     *nodestate.State
	endpoint  *transport.Endpoint
	authority ed25519.PublicKey // of the cluster's authority
	joins     func() (*join.Server, error)
	gateway   *proxy.Gateway
	forwarded *routing.Forwarded
	courier   *courier.Courier // to the other targets
	coded     *coded.Sets
	reclaim   *reclaim.Rules
	merges    recode.Plans
	shelves   shelves
	tended    atomic.Pointer[cmap.Map] // of which coded has heard; one that has settled is another

	joinSecret func() (join.Secret, error)
	discovery  *discovery.Client
	finder     *discovery.Finder // nil if the configuration names no other node

	everywhere *everywhere.Store
	local      *local.Store
	handover   *local.Handover
	feeds      *feedservice.Service
	restores   *restore.Checker
	emptiness  *buckets.Emptiness
	catchup    *buckets.Buckets
	events     *events.Emitter
	journals   *watch.Targets
	sender     *notify.Sender
	redundancy redundancy
	meter      *quota.Meter
	quotas     *quota.Quotas

	guard    atomic.Pointer[xact.Guard] // says which runners of jobs may change what lies here
	dispatch *jobSystem
	auditor  *auditor.Auditor
	observer *observe.Service
	block    *block.Service

	// Of what starts late, for the metrics.
	talk       atomic.Pointer[gossip.Gossip]
	joinServer atomic.Pointer[join.Server]

	disks   *mountpath.Set                // nil on a node that is no target
	target  *target.Target                // nil likewise
	opened  atomic.Pointer[target.Target] // the same, once it is open
	probes  probes
	buckets *control.Buckets
	people  *users.Directory
	keys    *keyring.Ring
	remotes *remote.Pool
	front   *front.Server
	doors   frontend.Server

	closers []func() error // in the order of opening
}

// close lets go of everything, the last opened first.
func (n *node) close() error {
	var errs []error
	for i := len(n.closers) - 1; i >= 0; i-- {
		errs = append(errs, n.closers[i]())
	}
	return errors.Join(errs...)
}

// newRegistry is the metrics of this node alone: a process may run several.
func newRegistry(version string) *prometheus.Registry {
	r := prometheus.NewRegistry()
	r.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	build := prometheus.NewGauge(prometheus.GaugeOpts{Name: "ais_build_info", Help: "Always 1. The label is the version of ais.",
		ConstLabels: prometheus.Labels{"version": version}})
	build.Set(1)
	r.MustRegister(build)
	return r
}

// lock makes the node's directory and takes it for this process.
func (n *node) lock() error {
	if err := os.MkdirAll(n.cfg.Dir, 0o700); err != nil {
		return ais.Errorf(ais.Unavailable, "dir: %w", err)
	}
	lock, err := mountpath.LockFile(filepath.Join(n.cfg.Dir, "lock"))
	if err != nil {
		return ais.Errorf(ais.KindOf(err), "another node is running on %s: %w", n.cfg.Dir, err)
	}
	n.closers = append(n.closers, lock.Close)
	return nil
}
