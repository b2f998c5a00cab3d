package diskset

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/ais/ais/internal/flow"
)

// revivals counts how often records have come back into use. For the next process, each store records whether its
// references to coded sets have been repaired since (volume.Store.SetsConfirmed).
type revivals struct {
	begun atomic.Uint64
	ended atomic.Uint64
}

// begin comes before records are used again, and end after it.
func (r *revivals) begin() (end func()) {
	r.begun.Add(1)
	return func() { r.ended.Add(1) }
}

// Revivals counts how often records have come back into use since the start. They may point into coded sets that were
// freed meanwhile. A revival that no earlier process has repaired counts too.
func (s *Set) Revivals() uint64 { return s.revivals.ended.Load() }

// Relinked says that a repair has ended which began when Revivals returned count.
func (s *Set) Relinked(count uint64) {
	noneSince := func() bool { return s.revivals.begun.Load() == count }
	for _, store := range s.Serving() {
		_ = store.ConfirmSets(noneSince) // an error means that the store has stopped
	}
}

// doubtSets makes a revival that has begun outlast the process.
func (s *Set) doubtSets(ctx context.Context) error {
	stores := s.Stores()
	errs := flow.Map(len(stores), flow.Unlimited, func(i int) error { return stores[i].DoubtSets(ctx) })
	return errors.Join(errs...)
}
