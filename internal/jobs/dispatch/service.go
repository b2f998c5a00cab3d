package dispatch

import (
	"context"
	"log/slog"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/coded"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/cluster/nodestate"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/internal/program/budget"
	"github.com/ais/ais/internal/redundancy/recode"
	"github.com/ais/ais/runner"
	"github.com/ais/ais/target"
	"github.com/ais/ais/volume"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

// Config is what a Service is made of.
type Config struct {
	State   *nodestate.State
	Roles   ais.Roles
	Epoch   func() ais.Epoch
	Primary func() ais.NodeID // 0 if none is known
	Clock   func() ais.Instant
	Network rpc.Caller // to other nodes
	Guard   *xact.Guard
	Cursors runner.Cursors

	Objects      runner.Objects
	Access       job.Access
	Removal      job.Removal
	Feed         job.Feed
	Chunks       job.Chunks
	Results      job.Results
	Remote       func(ctx context.Context, name string) (*remote.Client, error)
	ImportStore  job.ImportStore
	ImportRules  job.ImportRules
	Sets         *coded.Sets
	Shards       func(context.Context) volume.Shards // reads the sets that are compacted
	Plans        *recode.Plans
	Target       func() (*target.Target, error) // fails until the disks are open, and on a node without any
	UpdateBucket func(ctx context.Context, b ais.Bucket) (*ais.Bucket, error)
	Disks        func(ctx context.Context, target ais.NodeID) ([]ais.MountpathID, error)
	CaughtUp     func(ctx context.Context, m *cmap.Map) bool
	Memory       budget.Shares // zero: the settings alone count
	Log          *slog.Logger
}

// Service is one node's share of the job system.
type Service struct {
	config  Config
	env     *job.Env
	routes  []rpc.Route
	runner  *runner.Runner  // nil on a node that is neither target nor worker
	recoder *recode.Recoder // nil on a node that is no target
	primary primary
}

// New returns a Service. It starts nothing.
func New(c Config) *Service {
	s, disks := &Service{config: c}, storage{c.Target, c.Sets}
	s.env = &job.Env{Self: c.State.Self(), State: c.State, Propose: s.propose, UpdateBucket: c.UpdateBucket, Disks: c.Disks, Peers: s,
		Guard: c.Guard, Objects: runner.JobObjects{Objects: c.Objects}, Access: c.Access, Sets: sets{c.Sets}, Home: disks, Volumes: disks, Recoder: disks}
	s.env.Feed = c.Feed
	s.env.Chunks = c.Chunks
	s.env.Removal, s.env.Results, s.env.Checker = c.Removal, c.Results, checker{c.Target}
	s.env.Mover, s.env.CaughtUp, s.env.NewID, s.env.Log = mover{c.Target}, c.CaughtUp, api.NewXactionID, c.Log
	s.env.Remote, s.env.ImportStore, s.env.ImportRules = c.Remote, c.ImportStore, c.ImportRules
	s.env.HoldsArchived = disks.holdsArchived
	s.routes = []rpc.Route{heartbeat.Handle(s.serveHeartbeat), fence.Handle(s.serveFence), reports.Handle(s.serveReports)}
	for _, k := range xact.All() {
		if k.Routes != nil {
			s.routes = append(s.routes, k.Routes(s.env)...)
		}
	}
	if c.Roles.Has(ais.RoleTarget) {
		s.recoder = recode.New(recode.Config{Self: s.env.Self, View: c.State.View, Peers: s, Sets: c.Sets, Shards: c.Shards, Plans: c.Plans,
			Target: func() (recode.Target, error) { return c.Target() }})
		s.env.Compactor, s.routes = s.recoder, append(s.routes, s.recoder.Routes()...)
	}
	if c.Roles&(ais.RoleTarget|ais.RoleWorker) == 0 {
		return s
	}
	run := runner.Config{Node: s.env.Self, State: c.State, Works: runner.ForKinds(s.env, c.Roles.Has(ais.RoleTarget)), Describe: s.describe,
		Places: func() int { return int(c.State.Config().Get(control.JobsTasks).Int()) },
		Tell:   s.sendHeartbeat, Fence: s.fenceAll, Cursors: c.Cursors, Log: c.Log}
	if c.Roles.Has(ais.RoleTarget) {
		run.Detect = func(k *job.Kind) []xact.Candidate { return xact.Detect(s.env, k, time.Now()) }
	}
	s.runner = runner.New(run)
	return s
}

// Routes returns the calls that other nodes make for jobs.
func (s *Service) Routes() []rpc.Route { return s.routes }

// Run does this node's jobs until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	if s.runner == nil {
		<-ctx.Done()
		return nil
	}
	if s.recoder != nil {
		ctx, stop := context.WithCancel(ctx)
		var surveys sync.WaitGroup
		defer surveys.Wait()
		defer stop()
		surveys.Go(func() { s.recoder.Run(ctx) })
	}
	return s.runner.Run(ctx)
}

// Call implements rpc.Caller. A call to this node does not use the network.
func (s *Service) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	if to != s.env.Self {
		return s.config.Network.Call(ctx, to, route, request)
	}
	i := slices.IndexFunc(s.routes, func(r rpc.Route) bool { return r.Path == route })
	if i < 0 {
		return nil, ais.Errorf(ais.NotFound, "no route %s", route)
	}
	return s.routes[i].Serve(ctx, rpc.Peer{Node: to}, request)
}

func (s *Service) propose(ctx context.Context, c control.Command) error {
	at, _, err := s.config.State.Propose(ctx, c)
	if late := s.config.State.Reach(ctx, at); late != nil {
		return late
	}
	return err
}

var reports = rpc.Method[rpc.None, []xact.Report]{Path: "/node/jobs", JSON: true}

// Reports asks a node for the progress of its jobs.
func (s *Service) Reports(ctx context.Context, id ais.NodeID) ([]xact.Report, error) {
	return reports.Call(ctx, s, id, rpc.None{})
}

func (s *Service) serveReports(context.Context, ais.NodeID, rpc.None) ([]xact.Report, error) {
	if s.runner == nil {
		return nil, nil
	}
	return s.runner.Reports(), nil
}

// describe adds this node's limits, load and free space to a heartbeat.
func (s *Service) describe(b *xact.Beat) {
	c := s.config.State.Config()
	b.Epoch, b.Load, b.Prefers = s.config.Epoch(), load(), c.PreferredTargets()
	b.Limits = xact.Limits{Tasks: int(c.Get(control.JobsTasks).Int()), Memory: s.config.Memory.JobBytes(c.Get(control.JobsMemory).Size())}
	if t, err := s.config.Target(); err == nil {
		b.Free = freeSpace(t)
	}
}

// load returns the load average per core, or 0 if the system does not report it.
func load() float64 {
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return 0
	}
	first, _, _ := strings.Cut(string(text), " ")
	running, err := strconv.ParseFloat(first, 64)
	if err != nil {
		return 0
	}
	return running / float64(runtime.NumCPU())
}
