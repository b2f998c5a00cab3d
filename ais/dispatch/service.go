package dispatch

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/resources"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/runner"
)

// Config is what a Service is made of.
type Config struct {
	State   *nodestate.State
	Roles   ais.Roles
	Epoch   func() ais.Epoch
	Primary func() ais.NodeID // 0 if none is known
	Clock   func() ais.Instant
	Load    func() float64 // of the machine, per core
	Network rpc.Caller     // to other nodes
	Guard   *xact.Guard
	Cursors runner.Cursors

	Kinds        []job.Kind  // from xact.Bind
	Routes       []rpc.Route // further calls that the node serves, also to itself
	Objects      job.Objects
	Home         job.Home
	Access       job.Access
	UpdateBucket func(ctx context.Context, b ais.Bucket) (*ais.Bucket, error)
	Memory       resources.Shares // zero: the settings alone count
	Log          *slog.Logger
}

// Service is one node's share of the job system.
type Service struct {
	config  Config
	env     *job.Env
	routes  []rpc.Route
	runner  *runner.Runner // nil on a node that is neither target nor worker
	primary primary
}

// New returns a Service. It starts nothing.
func New(c Config) *Service {
	s := &Service{config: c}
	s.env = &job.Env{Self: c.State.Self(), State: c.State, Propose: s.propose, UpdateBucket: c.UpdateBucket, Peers: s,
		Guard: c.Guard, Objects: c.Objects, Home: c.Home, Access: c.Access, Log: c.Log}
	s.routes = append([]rpc.Route{heartbeat.Handle(s.serveHeartbeat), fence.Handle(s.serveFence), reports.Handle(s.serveReports)}, c.Routes...)
	bound := map[string]*job.Kind{}
	for _, k := range c.Kinds {
		if bound[k.Name] = &k; k.Routes != nil {
			s.routes = append(s.routes, k.Routes(s.env)...)
		}
	}
	if c.Roles&(ais.RoleTarget|ais.RoleWorker) == 0 {
		return s
	}
	run := runner.Config{Node: s.env.Self, State: c.State, Works: runner.Works(c.Kinds, s.env, c.Roles.Has(ais.RoleTarget)), Describe: s.describe,
		Places: func() int { return int(c.State.Config().Get(control.JobsTasks).Int()) },
		Tell:   s.sendHeartbeat, Fence: s.fenceAll, Cursors: c.Cursors, Log: c.Log}
	if c.Roles.Has(ais.RoleTarget) {
		run.Paced = map[string]bool{}
		for name, k := range bound {
			run.Paced[name] = k.Paced
		}
		run.Detect = func(k *job.Kind) []xact.Candidate { return xact.Detect(s.env, bound[k.Name], time.Now()) }
	}
	s.runner = runner.New(run)
	return s
}

// Env returns what this node offers to every kind.
func (s *Service) Env() *job.Env { return s.env }

// Routes returns the calls that other nodes make for jobs.
func (s *Service) Routes() []rpc.Route { return s.routes }

// Announce has the primary told at once of the work that this node has found.
func (s *Service) Announce() {
	if s.runner != nil {
		s.runner.Announce()
	}
}

// Run does this node's jobs until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	if s.runner == nil {
		<-ctx.Done()
		return nil
	}
	return s.runner.Run(ctx)
}

// TrackAsPrimary runs the primary's trackers and the watches of the kinds, until ctx ends with this node's term.
func (s *Service) TrackAsPrimary(ctx context.Context) { s.track(ctx, false) }

// TrackAsTarget records this target's part in fleet jobs until ctx ends. The target must be open.
func (s *Service) TrackAsTarget(ctx context.Context) error {
	s.track(ctx, true)
	return nil
}

func (s *Service) track(ctx context.Context, onTarget bool) {
	var trackers sync.WaitGroup
	for _, k := range s.config.Kinds {
		if k.Tracker != nil && k.Tracker.OnTargets == onTarget {
			trackers.Go(func() { k.Tracker.Track(ctx, s.env) })
		}
		if k.Watch != nil && !onTarget {
			trackers.Go(func() { k.Watch(ctx, s.env) })
		}
	}
	trackers.Wait()
}

// Call implements rpc.Caller. A call to this node does not use the network.
func (s *Service) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	if to != s.env.Self {
		return s.config.Network.Call(ctx, to, route, request)
	}
	return rpc.Local(ctx, s.routes, to, route, request)
}

func (s *Service) propose(ctx context.Context, c control.Command) error {
	at, _, err := s.config.State.Propose(ctx, c)
	if late := s.config.State.Reach(ctx, at); late != nil {
		return late
	}
	return err
}

var reports = rpc.Method[rpc.None, []xact.Report]{Path: "/node/jobs", Codec: rpc.JSON}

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
	b.Epoch, b.Load, b.Prefers = s.config.Epoch(), s.config.Load(), c.PreferredTargets()
	b.Limits = xact.Limits{Tasks: int(c.Get(control.JobsTasks).Int()), Memory: s.config.Memory.JobBytes(c.Get(control.JobsMemory).Size())}
}
