package dispatch

import (
	"context"
	"fmt"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/control"
	"github.com/ais/ais/target"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/rebalance"
	"github.com/ais/ais/xact/resilver"
)

// TrackAsPrimary records the fleet jobs that the primary is responsible for, until ctx ends with this node's term.
func (s *Service) TrackAsPrimary(ctx context.Context) { s.track(ctx, false) }

// TrackAsTarget records this target's part in fleet jobs until ctx ends. The target must be open.
func (s *Service) TrackAsTarget(ctx context.Context) error {
	s.track(ctx, true)
	return nil
}

func (s *Service) track(ctx context.Context, onTarget bool) {
	var trackers sync.WaitGroup
	for _, k := range xact.All() {
		if k.Tracker != nil && k.Tracker.OnTargets == onTarget {
			trackers.Go(func() { k.Tracker.Track(ctx, s.env) })
		}
	}
	trackers.Wait()
}

// Filling implements target.Options.Filling.
func (s *Service) Filling() target.Filling {
	c := s.config.State.Config()
	allowed, stopped := rebalance.Allowed(s.env, s.config.State.View())
	return target.Filling{Enabled: allowed, Aborted: stopped,
		Multiplier: s.config.Memory.Multiplier(int(c.Get(control.RebalanceMultiplier).Int())), Bandwidth: c.Get(control.RebalanceBandwidth).Size(),
		Compress: c.Get(control.RebalanceCompression).Text() == "always", SourceTimeout: c.Get(control.RebalanceDestRetryTime).Duration()}
}

// Resilvering implements target.Options.Resilvering.
func (s *Service) Resilvering() bool {
	return resilver.Allowed(s.config.State.View(), s.env.Self, s.config.State.Config())
}

// Rebalances asks a target for its progress in the rebalances of some map versions.
func (s *Service) Rebalances(ctx context.Context, id ais.NodeID, versions []ais.MapVersion) (map[ais.MapVersion]job.Backfill, error) {
	return rebalance.Backfills.Call(ctx, s, id, versions)
}

// Rebalance returns this target's progress in the newest rebalance.
func (s *Service) Rebalance(v *control.View) (job.Backfill, bool) { return rebalance.Newest(s.env, v) }

// DescribeTarget adds this target's progress in fleet jobs to the node's report.
func (s *Service) DescribeTarget(v *control.View, r *api.NodeReport) {
	if b, ok := s.Rebalance(v); ok {
		r.Rebalance = new(api.RebalanceStatus(b))
	}
	r.Resilver = (*api.ResilverStatus)(s.env.Mover.Resilver())
}

// mover implements job.Mover.
type mover struct {
	target func() (*target.Target, error)
}

func (m mover) Backfill(v ais.MapVersion) (job.Backfill, bool) {
	t, err := m.target()
	if err != nil {
		return job.Backfill{}, false
	}
	s, ok := t.Rebalance(v)
	return job.Backfill(s), ok
}

func (m mover) Resilver() *job.Resilver {
	t, err := m.target()
	if err != nil {
		return nil
	}
	s := t.Resilver()
	if s.Start.IsZero() {
		return nil
	}
	return &job.Resilver{Run: fmt.Sprintf("%d/%d", s.Epoch, s.Run), Start: s.Start, End: s.End, SlotsTotal: s.SlotsTotal, SlotsDone: s.SlotsDone,
		SlotsWaiting: s.SlotsWaiting, SlotsFailed: s.SlotsFailed, Objects: s.Objects, Bytes: s.Bytes, Err: s.Err}
}

func (m mover) Misplaced() bool {
	t, err := m.target()
	return err == nil && t.Astray()
}

func (m mover) Changed() <-chan struct{} {
	t, err := m.target()
	if err != nil {
		return nil
	}
	return t.Changed()
}
