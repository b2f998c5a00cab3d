package node

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/internal/redundancy/tolerance"
)

var holdingsCall = rpc.Method[tolerance.Question, tolerance.Answer]{Path: "/target/holdings"}

const (
	holdingsLevel = 3               // the command level of the first release that has holdingsCall
	surveyMax     = 2 * time.Second // the wait for all targets
	surveyTries   = 3               // a survey is repeated if the map changes meanwhile
	surveyReuse   = 5 * time.Second // see api.Redundancy.RecentTolerances
)

// redundancy implements api.Redundancy, and prometheus.Collector for the same figures.
type redundancy struct {
	n        *node
	assessor tolerance.Assessor

	surveying chan struct{} // a lock of capacity 1; concurrent callers of RecentTolerances share one survey
	last      atomic.Pointer[measured]
}

type measured struct {
	at      time.Time
	index   ais.ControlIndex
	buckets map[ais.BucketID]tolerance.Bucket
}

// askTargets asks all targets that are neither down nor out. Those that do not answer in time have a nil result.
func askTargets[T any](ctx context.Context, m *cmap.Map, ask func(context.Context, ais.NodeID) (*T, error)) map[ais.NodeID]*T {
	ctx, cancel := context.WithTimeout(ctx, surveyMax)
	defer cancel()
	answers := map[ais.NodeID]*T{}
	var mu sync.Mutex
	var asks sync.WaitGroup
	for _, t := range m.Targets() {
		if t.State == cmap.Down || t.State == cmap.Out {
			continue
		}
		asks.Go(func() {
			if answer, err := ask(ctx, t.ID); err == nil {
				mu.Lock()
				defer mu.Unlock()
				answers[t.ID] = answer
			}
		})
	}
	asks.Wait()
	return answers
}

func (n *node) holdings() (*tolerance.Report, error) {
	t, err := n.holds()
	if err != nil {
		return nil, err
	}
	r := t.Holdings()
	var filesystems []string
	for _, p := range n.disks.Paths() {
		if p.State().Readable() && p.Err() == nil {
			filesystems = append(filesystems, p.Filesystem())
		}
	}
	r.Replicas, r.Shards = tolerance.OnFilesystems(r.Replicas, filesystems), n.coded.Intact()
	return r, nil
}

func (n *node) serveHoldings(ctx context.Context, _ ais.NodeID, q tolerance.Question) (tolerance.Answer, error) {
	if err := n.catchup.Reach(ctx, q.Index); err != nil {
		return tolerance.Answer{}, err
	}
	r, err := n.holdings()
	if err != nil {
		return tolerance.Answer{}, err
	}
	return r.Answer(), nil
}

// survey collects the reports under a state's map. It returns false if a target has a newer map.
func (n *node) survey(ctx context.Context, view *control.View) (s tolerance.Survey, current bool) {
	s.Map, current = view.Map(), true
	reports := askTargets(ctx, s.Map, func(ctx context.Context, id ais.NodeID) (*tolerance.Report, error) {
		if id == n.record.Node {
			return n.holdings()
		}
		a, err := holdingsCall.Call(ctx, n.network.ByID(), id, tolerance.Question{Index: view.Index()})
		return a.Report(), err
	})
	for _, t := range s.Map.Targets() {
		switch r := reports[t.ID]; {
		case r == nil:
			s.Partial = s.Partial || t.State == cmap.Alive
		case r.Map != s.Map.Version() || r.Cut != s.Map.Cut():
			current, s.Partial = false, true
		default:
			s.Reports = append(s.Reports, r)
		}
	}
	return s, current && n.replica.View().Map() == s.Map
}

// Tolerances implements api.Redundancy.
func (r *redundancy) Tolerances(ctx context.Context, without ais.NodeID) map[ais.BucketID]tolerance.Bucket {
	older := func(n *cmap.Node) bool { return n.State == cmap.Alive && n.Versions.Command < holdingsLevel }
	for try := 1; ; try++ {
		view := r.n.replica.View()
		if len(view.Buckets()) == 0 || slices.ContainsFunc(view.Map().Targets(), older) {
			return nil
		}
		s, current := r.n.survey(ctx, view)
		if !current && try < surveyTries && wait(ctx, handoverAgain) == nil {
			continue
		}
		assess, all := r.assessor.Assess(s.Without(without)), map[ais.BucketID]tolerance.Bucket{}
		for _, b := range view.Buckets() {
			all[b.ID] = assess(b.ID, view.Policy(b), view.Copies(b))
		}
		if without == 0 && ctx.Err() == nil {
			r.last.Store(&measured{time.Now(), view.Index(), all})
		}
		return all
	}
}

// RecentTolerances implements api.Redundancy.
func (r *redundancy) RecentTolerances(ctx context.Context) map[ais.BucketID]tolerance.Bucket {
	index := r.n.replica.View().Index()
	select {
	case r.surveying <- struct{}{}:
		defer func() { <-r.surveying }()
	case <-ctx.Done():
		return nil
	}
	if last := r.last.Load(); last != nil && last.index >= index && time.Since(last.at) < surveyReuse {
		return last.buckets
	}
	if all := r.Tolerances(ctx, 0); ctx.Err() == nil { // else targets are missing from it
		return all
	}
	return nil
}

func someAway(m *cmap.Map) bool {
	return slices.ContainsFunc(m.Members(), func(n *cmap.Node) bool { return n.State != cmap.Alive })
}

// CaughtUp implements api.Redundancy.
func (r *redundancy) CaughtUp(ctx context.Context, m *cmap.Map) bool {
	if !someAway(m) {
		return false // the map will settle
	}
	reports, alive := askTargets(ctx, m, peers{r.n}.Node), false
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

func toleranceDescs() (now, promised, unreadable *prometheus.Desc) {
	return prometheus.NewDesc("ais_bucket_tolerance", "Zones, nodes or disks that can fail now without making any part of the bucket unreadable. Only voters report it.", []string{"bucket", "unit"}, nil),
		prometheus.NewDesc("ais_bucket_tolerance_promised", "Zone, node or disk failures that the bucket's policy is meant to survive. Only voters report it.", []string{"bucket", "unit"}, nil),
		prometheus.NewDesc("ais_bucket_unreadable", "Slots, coded sets or objects of the bucket that cannot be read. Only voters report it.", []string{"bucket", "unit"}, nil)
}

// Describe implements prometheus.Collector.
func (r *redundancy) Describe(ch chan<- *prometheus.Desc) {
	now, promised, unreadable := toleranceDescs()
	ch <- now
	ch <- promised
	ch <- unreadable
}

// Collect implements prometheus.Collector. Only voters export the figures, which bounds the number of surveys.
func (r *redundancy) Collect(ch chan<- prometheus.Metric) {
	if !r.n.health.ready.Load() || !slices.Contains(r.n.replica.Status().VoterSeats, r.n.boot.Seat) {
		return
	}
	now, promised, unreadable := toleranceDescs()
	all := r.RecentTolerances(r.n.group.ctx)
	for _, b := range r.n.replica.View().Buckets() {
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

var _ api.Redundancy = (*redundancy)(nil)
