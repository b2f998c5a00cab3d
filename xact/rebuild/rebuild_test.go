package rebuild

import (
	"context"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

// sets has known incomplete sets, and hidden ones that only a search finds. The search also fails.
type sets struct{ known, hidden, spare int }

func (s *sets) Lacking() (int, int) { return s.known, s.spare }

func (s *sets) Tend(context.Context) error {
	s.known, s.hidden = s.known+s.hidden, 0
	return ais.Errorf(ais.Unavailable, "a node does not answer")
}

func (s *sets) Rebuild(_ context.Context, progress func(sets, bytes int64)) error {
	progress(int64(s.known), 0)
	s.known = 0
	return nil
}

func TestEndangeredSetsGoFirst(t *testing.T) {
	detect := func(s sets) []job.Candidate { return New(Needs{&s}).Detect(&job.Env{Self: 1}, time.Now()) }
	none, weak, strong := detect(sets{}), detect(sets{known: 1}), detect(sets{known: 9, spare: 1})
	if len(none) != 0 || len(weak) != 1 || len(strong) != 1 || weak[0].Priority <= strong[0].Priority {
		t.Errorf("got %v, %v and %v, want nothing, and then falling priorities", none, weak, strong)
	}
}

func TestOnlyARequestedJobSearchesFirst(t *testing.T) {
	r := jobtest.New(t, 1)
	got := r.Run(New(Needs{&sets{known: 1, hidden: 2}}), jobtest.On(0, job.ParameterAutomatic, "true"), "")
	if got.Stage != job.Done || got.Progress.Objects != 1 {
		t.Errorf("automatic: got %+v, want the known set repaired", got)
	}
	got = r.Run(New(Needs{&sets{known: 1, hidden: 2}}), jobtest.On(0), "")
	if got.Stage != job.Broken || got.Progress.Objects != 3 || got.Progress.ObjectsTotal != 3 {
		t.Errorf("requested: got %+v, want three sets repaired and the error of the search", got)
	}
}
