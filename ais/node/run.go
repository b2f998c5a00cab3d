package node

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/admin"
	"github.com/ais/ais/ais/auditor"
	"github.com/ais/ais/ais/diskservice"
	"github.com/ais/ais/ais/mapsync"
	"github.com/ais/ais/ais/membership"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/ais/observe"
	"github.com/ais/ais/ais/provision"
	"github.com/ais/ais/ais/report"
	"github.com/ais/ais/ais/shardservice"
	"github.com/ais/ais/ais/survey"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/cmap/kms"
	"github.com/ais/ais/cmap/links/linkprobe"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/cmap/primary"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/machine"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/resources"
	"github.com/ais/ais/proxy"
	"github.com/ais/ais/proxy/admission"
	"github.com/ais/ais/proxy/aistore"
	"github.com/ais/ais/proxy/batch"
	"github.com/ais/ais/proxy/block"
	"github.com/ais/ais/proxy/buckets"
	"github.com/ais/ais/proxy/cache"
	"github.com/ais/ais/proxy/clusterstatus"
	"github.com/ais/ais/proxy/clusterstore"
	"github.com/ais/ais/proxy/events"
	"github.com/ais/ais/proxy/events/watch"
	"github.com/ais/ais/proxy/fairshare"
	"github.com/ais/ais/proxy/identity"
	"github.com/ais/ais/proxy/member"
	"github.com/ais/ais/proxy/member/tablestore"
	"github.com/ais/ais/proxy/quota"
	"github.com/ais/ais/proxy/routing"
	"github.com/ais/ais/proxy/users"
	"github.com/ais/ais/target/feedservice"
	"github.com/ais/ais/target/localstore"
	"github.com/ais/ais/target/peers"
	"github.com/ais/ais/target/restorecheck"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/remote"
)

// Surroundings is what a node gets from the process that it runs in.
type Surroundings struct {
	Log      *slog.Logger
	Announce io.Writer // shows a generated root key to a person; nil: the key goes to DIR/root-key
	Version  string    // of the program, for metrics and the log
	Heap     Heap      // may be nil
	// AsOwner lets ForceNew and Offline switch a process of root, for good, to the user who owns the node's files.
	AsOwner bool
	// Machine replaces the disks, network and clocks of this machine in a simulation. Programs leave it to Hold, or nil.
	Machine *machine.Machine
	// Level is the command level that the node announces. A simulation lowers it to found a cluster that it can then
	// upgrade. Programs leave it 0, which means the newest.
	Level uint32
	// Plan is what the cluster must have before the public port opens. It may be nil.
	Plan *provision.Plan
	// ProbedOnPublicPort has that port pass liveness probes during a slow start. Otherwise it stays closed, so that clients
	// go to another node at once.
	ProbedOnPublicPort bool
	// Greeter may be nil.
	Greeter Greeter
	// Started tells a supervisor that the start has succeeded. A sole node calls it once it serves. A node with peers also calls it
	// before it waits for them, because the supervisor may start them only afterwards. It may be nil.
	Started func()
}

func (s Surroundings) started() {
	if s.Started != nil {
		s.Started()
	}
}

// Greeter tells a person how to use a node.
type Greeter interface {
	// Greet is called whenever the public port has opened.
	Greet()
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
// or the operator starts one here) stops and starts again within Run. So does an interim process.
func Run(ctx context.Context, cfg Config, s Surroundings) error {
	for {
		err, newer, restored := runOnce(ctx, cfg, s), membership.Outdated{}, restorecheck.Error{}
		ahead, _ := errors.AsType[nodedir.AheadError](err)
		switch {
		case ahead.Alone:
			err = nil // the next start begins a generation
		case errors.As(err, &restored):
			err = nodedir.RejoinRestored(cfg.dir(s.machine(), s.Log), restored)
		case errors.Is(err, primary.ErrForceNew):
			err = nodedir.ForceNew(ctx, cfg.dir(s.machine(), s.Log), "", 0, s.AsOwner, nil) // the running node has asked its peers
		case errors.Is(err, errOtherProcess), errors.Is(err, errHasPeers):
			err = nil
		case errors.As(err, &newer):
			err = nodedir.LeaveGeneration(cfg.dir(s.machine(), s.Log), newer.Newer)
		default:
			return nodedir.Explain(cfg.dir(s.machine(), s.Log), err)
		}
		if err != nil {
			return nodedir.Explain(cfg.dir(s.machine(), s.Log), err)
		}
	}
}

// ForceNew starts a new generation of the cluster on a node that does not run: from its own control state,
// or from a snapshot that was exported or lies on a mountpath. The node is the only voter afterwards; all
// that belonged to the old generation is fenced off, and joins anew. It is for the survivor of a majority
// that is lost for ever: what that majority agreed on without this node is lost.
//
// It waits a full lease first: until then a target that the lost majority had served may still serve.
// It is refused while a node that it reaches knows a primary.
//
// With a snapshot, an empty installation becomes the only node of that cluster.
func ForceNew(ctx context.Context, cfg Config, s Surroundings, snapshot string) error {
	return ForceNewAfter(ctx, cfg, s, snapshot, 0)
}

// ForceNewAfter is ForceNew above a generation that only the disks of another node show.
func ForceNewAfter(ctx context.Context, cfg Config, s Surroundings, snapshot string, after ais.Generation) error {
	return nodedir.ForceNew(ctx, cfg.dir(s.machine(), s.Log), snapshot, after, s.AsOwner, checkForceNew)
}

// MarkRestored makes the next start of the stopped node in dir treat it as restored from a backup.
func MarkRestored(dir string, s Surroundings) error {
	return nodedir.MarkRestored(nodedir.Config{Machine: s.machine(), Path: dir, Log: s.Log})
}

// runOnce runs a node until it stops, for whatever reason.
func runOnce(ctx context.Context, cfg Config, s Surroundings) (err error) {
	n := &node{cfg: cfg, surroundings: s, machine: s.machine(), metrics: newRegistry(s.Version), observer: observe.Service{Started: time.Now(), Messages: observe.NewRing()}}
	n.metrics.MustRegister(n.machine.Process...)
	n.log = n.observer.Messages.Tee(s.Log)
	defer func() { err = errors.Join(err, n.close()) }()
	if err := n.lock(); err != nil {
		return err
	}
	adminPort, err := n.listen(ctx, cfg.Admin)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "admin port: %w", err)
	}
	if err := n.reservePorts(ctx); err != nil { // first, so that the cluster can see each node that passes a health check
		return errors.Join(err, adminPort.Close())
	}
	// The admin port answers from now on, while the node starts and until everything else has ended.
	// The public one is opened when there is something to serve: until then clients are refused at
	// once, and may go to another node.
	g := newGroup(ctx)
	adminServer := admin.New(admin.Options{Connections: resources.Process().Network(0).Admin,
		Metrics: n.metrics, Health: n.health.Report, Repaired: n.health.Repaired, Gate: n.doors.AdmitRoot, MetricsToken: cfg.MetricsToken, Log: n.log})
	g.start("admin port", lastPhase, func(ctx context.Context) error { return adminServer.Run(ctx, adminPort) })
	if err := n.openAndServe(g); err != nil {
		g.fail(err)
	}
	if err = g.wait(); n.logRolledBack { // even if the node was already stopping
		err = restorecheck.Error{}
	}
	n.log.Info("stopped", "dir", cfg.Dir)
	return err
}

// openAndServe opens the parts, which replays what the last life has left behind, and starts them.
func (n *node) openAndServe(g *group) error {
	var certificate *httpserver.Certificate
	if n.cfg.TLSCert != "" {
		var err error
		if certificate, err = n.cfg.OpenCertificate(n.log); err != nil {
			return ais.Errorf(ais.KindOf(err), "public port: %w", err)
		}
		n.metrics.MustRegister(observe.Certificate("public", certificate.Expiry))
	}
	if err := n.open(g); err != nil {
		return err
	}
	server := n.openFront(g)
	if err := n.serveISCSI(g); err != nil {
		return err
	}
	publicPort, congestion, err := n.listenPublic(g.ctx)
	if err != nil {
		return ais.Errorf(ais.KindOf(err), "public port: %w", err)
	}
	publicPort = n.withLoopback(g.ctx, publicPort)
	if certificate != nil {
		publicPort = certificate.ListenBulk(publicPort)
	}
	if publicPort, err = n.withConsolePort(g.ctx, publicPort, certificate); err != nil {
		return err
	}
	g.start("public port", frontPhase, func(ctx context.Context) error { return server.Run(ctx, publicPort) })
	g.start("configuration", storePhase, n.followConfig)
	n.health.SetReady()
	n.surroundings.started()
	if n.interim != nil {
		return nil
	}
	n.log.Info("ready", "listen", publicPort.Addr(), "tls", certificate != nil, "admin", n.cfg.Admin, "node", n.dir.Record.Node,
		"congestion", congestion, "memory_bytes", n.shares().Total, "took", time.Since(n.observer.Started).Round(time.Millisecond))
	if n.surroundings.Greeter != nil {
		n.surroundings.Greeter.Greet()
	}
	return nil
}

// node is the parts of a running node.
type node struct {
	cfg          Config
	surroundings Surroundings
	machine      *machine.Machine
	log          *slog.Logger
	metrics      *prometheus.Registry
	observer     observe.Service
	diagnostics  observe.Diagnostics
	health       report.Health
	reports      report.Reporter
	release      reservations
	group        *group
	closers      []func() error // in the order of opening

	interim *interim             // nil in an ordinary process
	line    atomic.Pointer[line] // nil without a plan, and until that is applied

	dir           *nodedir.Dir
	member        *membership.Member
	network       *nodenet.Network
	prober        *linkprobe.Prober
	postman       *consensus.Postman
	replica       *consensus.Replica
	logRolledBack bool // set when the replica has stopped for that reason
	state         *nodestate.State
	primary       primary.Calls
	wired         chan struct{} // closed once the parts that the primary's duties use exist
	keys          *keyring.Ring
	resetKey      string // the root key that a reset adds at this start
	kms           *kms.Keys

	disks      diskservice.Service
	indexFS    *disk.Abandonable // see diskservice.Config
	standing   mapsync.Keeper    // has the target, once it is open
	ahead      *mapsync.AheadCheck
	shards     *shardservice.Service
	courier    *peers.Courier // to the other targets
	local      *localstore.Store
	handover   *localstore.Handover
	feeds      *feedservice.Service
	redundancy *survey.Service
	status     atomic.Pointer[clusterstatus.Service] // set with the handlers
	auditor    *auditor.Auditor

	doors      admission.Server
	scratch    *aistore.Scratch
	sharer     fairshare.Sharer
	gateway    *proxy.Gateway
	forwarded  *routing.Forwarded
	everywhere *clusterstore.Store
	batches    *batch.Service
	members    *member.Tables
	tables     *tablestore.Store
	people     *users.Directory
	buckets    *control.Buckets
	emptiness  *buckets.Emptiness
	snapshots  *buckets.Snapshots
	catchup    *buckets.Buckets
	events     *events.Emitter
	journals   *watch.Targets
	sender     *notify.Sender
	meter      *quota.Meter
	rounds     *quota.Rounds
	cache      *cache.Cache
	block      *block.Service

	guard     *xact.Guard // says which runners of jobs may change what lies here
	dispatch  *jobSystem
	remotes   *remote.Pool
	providers *identity.Service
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
	build := prometheus.NewGauge(prometheus.GaugeOpts{Name: "ais_build_info", Help: "Always 1. The label is the version of ais.",
		ConstLabels: prometheus.Labels{"version": version}})
	build.Set(1)
	r.MustRegister(build)
	return r
}

// lock makes the node's directory and takes it for this process.
func (n *node) lock() (err error) {
	cfg := n.cfg.dir(n.machine, n.log)
	if n.onLineOfHosts() {
		cfg.AskLine = membership.AskLine(cfg, n.cfg.advertised(n.cfg.Listen), n.cfg.TLSCert != "")
	}
	if n.dir, err = nodedir.Lock(cfg); err == nil {
		n.closers = append(n.closers, n.dir.Close)
	}
	return err
}
