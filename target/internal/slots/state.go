package slots

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// State is how a slot stood at one moment. Background work plans with it; it permits nothing.
type State struct {
	Map   *cmap.Map
	Home  ais.NodeID // 0 if no replica is alive
	Rank  int        // of this target, which holds the copy counts above it
	Ready bool       // this target is the home, and has taken the slot over
	Since ais.Stamp  // when it did
}

// ReadyUnder reports whether this target was the ready home, and m the newest map.
func (st State) ReadyUnder(m *cmap.Map) bool { return st.Ready && st.Map == m }

// State returns the present state.
func (s *Slot) State() State {
	s.lock()
	defer s.mu.Unlock()
	return s.state()
}

func (s *Slot) state() State {
	return State{Map: s.m, Home: s.home(), Rank: s.rank(), Ready: s.ready, Since: s.since}
}

// Inspect returns the state, and the view of the disks at the same moment.
func (s *Slot) Inspect(copies int) (State, *diskset.View) {
	s.lock()
	defer s.mu.Unlock()
	return s.state(), s.t.opt.Disks.View(s.id, copies)
}

// Survey is Inspect for a backfill of several copy counts.
type Survey struct {
	State
	View   *diskset.View // for one copy
	Counts []Count
}

// Count is the part of a Survey for one copy count.
type Count struct {
	Standing *replica.Standing
	View     *diskset.View
}

// Survey returns how the slot stands for some copy counts.
func (s *Slot) Survey(counts []int) Survey {
	s.lock()
	defer s.mu.Unlock()
	return s.survey(counts)
}

// SurveyEmpty is Survey, and reports whether this target is the ready home and its disks have no record of those counts.
// That may take an index lookup.
func (s *Slot) SurveyEmpty(counts []int) (_ Survey, emptyHome bool) {
	s.lock()
	defer s.mu.Unlock()
	survey := s.survey(counts)
	emptyHome = s.isReadyHome()
	for _, copies := range counts {
		emptyHome = emptyHome && neighbor.HoldsNothing(s.t.opt.Disks.Holders(s.id), s.id, copies)
	}
	return survey, emptyHome
}

func (s *Slot) survey(counts []int) Survey {
	disks := s.t.opt.Disks
	survey := Survey{State: s.state(), View: disks.View(s.id, 1)}
	for _, copies := range counts {
		survey.Counts = append(survey.Counts, Count{View: disks.View(s.id, copies), Standing: s.tenure(copies).Standing()})
	}
	return survey
}

// Destination returns the tenure of a copy count and the disks that a backfill fills. It does not refresh the slot,
// which the backfill has inspected.
func (s *Slot) Destination(copies int) (*Tenure, *replica.Standing, []*diskset.Disk) {
	s.mu.Lock()
	defer s.mu.Unlock()
	tn := s.tenure(copies)
	return tn, tn.Standing(), s.t.opt.Disks.Replicas(s.id, copies)
}

// LastState is State without a refresh, for a slot that the caller has inspected.
func (s *Slot) LastState() State {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state()
}
