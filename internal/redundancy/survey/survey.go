package survey

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/coded"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/cluster/nodestate"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/redundancy/tolerance"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
)

var holdingsCall = rpc.Method[tolerance.Question, tolerance.Answer]{Path: "/target/holdings"}

const (
	holdingsLevel = 3                      // the command level of the first release that has holdingsCall
	surveyMax     = 2 * time.Second        // the wait for all targets
	surveyTries   = 3                      // a survey is repeated if the map changes meanwhile
	surveyAgain   = 100 * time.Millisecond // after this pause
	surveyReuse   = 5 * time.Second        // see api.Redundancy.RecentTolerances
)

// Config is what a Service needs of its node.
type Config struct {
	State   *nodestate.State
	Network rpc.Caller
	Disks   *mountpath.Set
	Target  func() (*target.Target, error) // fails until the stores are open
	Sets    *coded.Sets
	Reach   func(context.Context, ais.ControlIndex) error
	Node    func(context.Context, ais.NodeID) (*api.NodeReport, error)
}

// Service implements api.Redundancy.
type Service struct {
	Config
	assessor tolerance.Assessor

	surveying chan struct{} // a lock of capacity 1; concurrent callers of RecentTolerances share one survey
	last      atomic.Pointer[measured]
}

type measured struct {
	at      time.Time
	index   ais.ControlIndex
	buckets map[ais.BucketID]tolerance.Bucket
}

// New returns a service that has not surveyed yet.
func New(c Config) *Service { return &Service{Config: c, surveying: make(chan struct{}, 1)} }

// Route returns what other nodes call on a target.
func (s *Service) Route() rpc.Route { return holdingsCall.Handle(s.serveHoldings) }

// Reports returns what the targets say of themselves.
func (s *Service) Reports(ctx context.Context, m *cmap.Map) map[ais.NodeID]*api.NodeReport {
	return askTargets(ctx, m, s.Node)
}

// askTargets asks all targets that are neither down nor out. Those that do not answer in time have a nil result.
func askTargets[T any](ctx context.Context, m *cmap.Map, ask func(context.Context, ais.NodeID) (*T, error)) map[ais.NodeID]*T {
	ctx, cancel := context.WithTimeout(ctx, surveyMax)
	defer cancel()
	targets := slices.DeleteFunc(slices.Clone(m.Targets()), func(t *cmap.Node) bool { return t.State == cmap.Down || t.State == cmap.Out })
	results := flow.Map(len(targets), len(targets), func(i int) *T {
		if answer, err := ask(ctx, targets[i].ID); err == nil {
			return answer
		}
		return nil
	})
	answers := map[ais.NodeID]*T{}
	for i, answer := range results {
		if answer != nil {
			answers[targets[i].ID] = answer
		}
	}
	return answers
}

func (s *Service) holdings() (*tolerance.Report, error) {
	t, err := s.Target()
	if err != nil {
		return nil, err
	}
	r := t.Holdings()
	var filesystems []string
	for _, p := range s.Disks.Paths() {
		if p.State().Readable() && p.Err() == nil {
			filesystems = append(filesystems, p.Filesystem())
		}
	}
	r.Replicas, r.Shards = tolerance.OnFilesystems(r.Replicas, filesystems), s.Sets.Intact()
	return r, nil
}

func (s *Service) serveHoldings(ctx context.Context, _ ais.NodeID, q tolerance.Question) (tolerance.Answer, error) {
	if err := s.Reach(ctx, q.Index); err != nil {
		return tolerance.Answer{}, err
	}
	r, err := s.holdings()
	if err != nil {
		return tolerance.Answer{}, err
	}
	return r.Answer(), nil
}

// survey collects the reports under a state's map. It returns false if a target has a newer map.
func (s *Service) survey(ctx context.Context, view *control.View) (found tolerance.Survey, current bool) {
	found.Map, current = view.Map(), true
	reports := askTargets(ctx, found.Map, func(ctx context.Context, id ais.NodeID) (*tolerance.Report, error) {
		if id == s.State.Self() {
			return s.holdings()
		}
		a, err := holdingsCall.Call(ctx, s.Network, id, tolerance.Question{Index: view.Index()})
		return a.Report(), err
	})
	for _, t := range found.Map.Targets() {
		switch r := reports[t.ID]; {
		case r == nil:
			found.Partial = found.Partial || t.State == cmap.Alive
		case r.Map != found.Map.Version() || r.Cut != found.Map.Cut():
			current, found.Partial = false, true
		default:
			found.Reports = append(found.Reports, r)
		}
	}
	return found, current && s.State.View().Map() == found.Map
}

// Tolerances implements api.Redundancy.
func (s *Service) Tolerances(ctx context.Context, without ais.NodeID) map[ais.BucketID]tolerance.Bucket {
	older := func(n *cmap.Node) bool { return n.State == cmap.Alive && n.Versions.Command < holdingsLevel }
	for try := 1; ; try++ {
		view := s.State.View()
		if len(view.Buckets()) == 0 || slices.ContainsFunc(view.Map().Targets(), older) {
			return nil
		}
		found, current := s.survey(ctx, view)
		if !current && try < surveyTries && flow.Sleep(ctx, surveyAgain) == nil {
			continue
		}
		assess, all := s.assessor.Assess(found.Without(without)), map[ais.BucketID]tolerance.Bucket{}
		for _, b := range view.Buckets() {
			all[b.ID] = assess(b.ID, view.Policy(b), view.Copies(b))
		}
		if without == 0 && ctx.Err() == nil {
			s.last.Store(&measured{time.Now(), view.Index(), all})
		}
		return all
	}
}

// RecentTolerances implements api.Redundancy.
func (s *Service) RecentTolerances(ctx context.Context) map[ais.BucketID]tolerance.Bucket {
	index := s.State.View().Index()
	select {
	case s.surveying <- struct{}{}:
		defer func() { <-s.surveying }()
	case <-ctx.Done():
		return nil
	}
	if last := s.last.Load(); last != nil && last.index >= index && time.Since(last.at) < surveyReuse {
		return last.buckets
	}
	if all := s.Tolerances(ctx, 0); ctx.Err() == nil { // else targets are missing from it
		return all
	}
	return nil
}

func someAway(m *cmap.Map) bool {
	return slices.ContainsFunc(m.Members(), func(n *cmap.Node) bool { return n.State != cmap.Alive })
}

// CaughtUp implements api.Redundancy.
func (s *Service) CaughtUp(ctx context.Context, m *cmap.Map) bool {
	if !someAway(m) {
		return false // the map will settle
	}
	reports, alive := s.Reports(ctx, m), false
	for _, t := range m.Targets() {
		switch report := reports[t.ID]; {
		case t.State == cmap.Alive:
			if alive = true; report == nil || !report.CaughtUpWith(m.Version()) {
				return false
			}
		case report != nil && report.Writing: // the operator is about to stop it
			return false
		case report != nil && t.State == cmap.Decommission && report.Shards != nil && report.Shards.Shards > 0:
			return false
		}
	}
	return alive
}

// Metrics exports the tolerances of the buckets while exports returns true. ctx limits the surveys.
func (s *Service) Metrics(ctx context.Context, exports func() bool) prometheus.Collector {
	return metrics{s, ctx, exports}
}

type metrics struct {
	*Service
	ctx     context.Context
	exports func() bool
}

func toleranceDescs() (now, promised, unreadable *prometheus.Desc) {
	return prometheus.NewDesc("ais_bucket_tolerance", "Zones, nodes or disks that can fail now without making any part of the bucket unreadable. Only voters report it.", []string{"bucket", "unit"}, nil),
		prometheus.NewDesc("ais_bucket_tolerance_promised", "Zone, node or disk failures that the bucket's policy is meant to survive. Only voters report it.", []string{"bucket", "unit"}, nil),
		prometheus.NewDesc("ais_bucket_unreadable", "Slots, coded sets or objects of the bucket that cannot be read. Only voters report it.", []string{"bucket", "unit"}, nil)
}

// Describe implements prometheus.Collector.
func (metrics) Describe(ch chan<- *prometheus.Desc) {
	now, promised, unreadable := toleranceDescs()
	ch <- now
	ch <- promised
	ch <- unreadable
}

// Collect implements prometheus.Collector.
func (s metrics) Collect(ch chan<- prometheus.Metric) {
	if !s.exports() {
		return
	}
	now, promised, unreadable := toleranceDescs()
	all := s.RecentTolerances(s.ctx)
	for _, b := range s.State.View().Buckets() {
		t, ok := all[b.ID]
		if !ok {
			continue
		}
		gauge := func(d *prometheus.Desc, unit string, value int) {
			ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(value), b.Name, unit)
		}
		gauge(now, "nodes", t.Now.Nodes)
		gauge(now, "disks", t.Now.Disks)
		gauge(promised, "nodes", t.Promised.Nodes)
		gauge(promised, "disks", t.Promised.Disks)
		if t.Zoned {
			gauge(now, "zones", t.Now.Zones)
			gauge(promised, "zones", t.Promised.Zones)
		}
		gauge(unreadable, "slots", t.Slots)
		gauge(unreadable, "sets", t.Sets)
		gauge(unreadable, "objects", t.Objects)
	}
}
