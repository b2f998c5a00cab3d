package survey

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/tolerance"
)

const (
	followEvery  = 10 * time.Second
	releaseAgain = 2 * time.Second
)

// Run repeats the survey after a change of the map, and while work is left, if this node votes. It also takes each
// census.
func (s *Service) Run(ctx context.Context) error {
	var counting sync.WaitGroup
	defer counting.Wait()
	ask := func(q tolerance.Question) tolerance.Survey {
		view := s.State.View()
		found, _ := s.collect(ctx, view, running(view.Map().Targets()), q) // its roster shows another map
		return found
	}
	counting.Go(func() { s.census.run(ctx, ask) })
	counting.Go(func() { s.census.watch(ctx, s.mapIfFirst, ask) })
	for rest := followEvery; flow.Sleep(ctx, rest) == nil; {
		began := time.Now()
		view := s.State.View()
		last := s.last.Load()
		due := last == nil || last.version != view.Map().Version() || !last.impact.Repair.Done()
		if due && len(view.Buckets()) > 0 && s.votes(view.Map(), s.State.Self()) {
			s.recent(ctx)
		}
		rest = max(followEvery, restFactor*time.Since(began))
	}
	return nil
}

// mapIfFirst returns the map if this node is its first target that is alive, or else nil.
func (s *Service) mapIfFirst() *cmap.Map {
	m := s.State.Map()
	targets := m.Targets()
	first := slices.IndexFunc(targets, func(n *cmap.Node) bool { return n.State == cmap.Alive })
	if first < 0 || targets[first].ID != s.State.Self() {
		return nil
	}
	return m
}

func (s *Service) votes(m *cmap.Map, id ais.NodeID) bool {
	n, ok := m.Node(id)
	return ok && slices.Contains(s.Voters(), n.Seat)
}

// Release removes from the map the targets that have stopped during their decommission, while this node is the primary.
// A settled map covers only their slots. They stay for as long as a coded set may need their shards.
func (s *Service) Release(ctx context.Context) error {
	for ctx.Err() == nil {
		changed := s.State.Changed()
		view := s.State.View()
		began := time.Now()
		waiting := false
		for _, t := range view.Map().Targets() {
			if t.State == cmap.Decommission && t.Unleased && view.Primary().Node == s.State.Self() {
				waiting = true
				s.release(ctx, view.Map(), t)
			}
		}
		if waiting {
			flow.Pause(ctx, max(releaseAgain, restFactor*time.Since(began)), changed)
		} else {
			flow.Wait(ctx, changed)
		}
	}
	return nil
}

func (s *Service) release(ctx context.Context, m *cmap.Map, t *cmap.Node) {
	if _, err := m.Remove(t.ID); err != nil || m.Settled() < t.Since || s.votes(m, t.ID) {
		return
	}
	impact := s.Impact(ctx, tolerance.Removal{Nodes: []ais.NodeID{t.ID}})
	if impact.Assessed && len(impact.Lost) == 0 && impact.Repair.Rebuild+impact.Repair.Move == 0 {
		_, _, _ = s.State.Propose(ctx, control.NodeRemove{ID: t.ID}) // Release tries again
	}
}
