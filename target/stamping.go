package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
)

// stamping counts a write about to be stamped in its slot: this target must be the home and may serve. If the slot has
// moved to another mountpath, nothing is counted: the name is to be latched there. A body that lies on the old one already
// is lost with it.
func (t *Target) stamping(ctx context.Context, o *operation) (moved bool, err error) {
	s, expired := o.s, t.opt.Lease() // before the lock: it may wait for a renewal
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.shift != nil {
		shift := s.shift
		s.mu.Unlock()
		flow.Wait(ctx, shift)
		s.mu.Lock()
		if ctx.Err() != nil {
			return false, ais.Errorf(ais.Canceled, "slot %d is moving to another mountpath: %w", s.slot, ctx.Err())
		}
	}
	t.refresh(s)
	if err := t.mayWrite(s, o.bucket, expired); err != nil {
		return false, err
	}
	if moved, err = t.moved(o); moved && o.staged {
		return false, ais.Errorf(ais.Unavailable, "the mountpath of slot %d failed while it held the request body", s.slot)
	}
	if moved || err != nil {
		return moved, err
	}
	o.tn = s.tenure(t.opt.copiesAt(o.bucket.ID, s.m.Version()))
	o.tn.ops++
	o.flight = t.flights.Begin(o.bucket.ID, t.clock)
	return false, nil
}

// mayWrite says why this target may not order writes of a slot now. s.mu is held, and the slot fresh.
func (t *Target) mayWrite(s *slotState, b *ais.Bucket, expired error) error {
	if err := t.beginning(); err != nil {
		return ais.Errorf(ais.StaleMap, "%w", err)
	}
	if home := s.home(); home != t.opt.Self {
		return ais.Errorf(ais.StaleMap, "the home of slot %d is node %s", s.slot, home)
	}
	if !s.ready {
		return ais.Errorf(ais.StaleMap, "slot %d is being taken over", s.slot) // nothing was done: it may be asked again
	}
	if expired != nil {
		return ais.Errorf(ais.StaleMap, "%w", expired) // the next home can take the body
	}
	copies := t.opt.Copies(b.ID)
	tn := s.tenure(copies)
	have := len(tn.standing().Group()) - 1 + len(t.disks.Replicas(s.slot, copies))
	if want := minCopies(b, copies); have < want && have < min(copies, len(s.m.Members())) {
		return ais.Errorf(ais.Unavailable, "slot %d has %d reachable replicas, but bucket %s requires %d for a write", s.slot, have, b.Name, want)
	}
	return nil
}

// minCopies is how many copies must be there for a write.
func minCopies(b *ais.Bucket, copies int) int {
	if b.MinCopies > 0 {
		return min(b.MinCopies, copies)
	}
	if copies <= 2 {
		return 1
	}
	return copies - 1
}

func (s *slotState) home() ais.NodeID {
	if g := s.ranks[len(s.ranks)-1].Nodes; len(g) > 0 {
		return g[0]
	}
	return 0
}

// drop ends an operation that has stamped nothing.
func (t *Target) drop(o *operation) {
	o.s.mu.Lock()
	defer o.s.mu.Unlock()
	o.s.leave(o.tn)
	t.flights.End(o.flight)
}
