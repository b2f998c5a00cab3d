package slots

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// Permit allows one write to be stamped. It is counted in its tenure and has a flight, until Drop or Write.End.
type Permit struct {
	s      *Slot
	tn     *Tenure
	flight FlightID
}

// MayWrite says why BeginWrite would fail now, so that a body is not read for nothing. expired is the error of the
// target's lease, or nil.
func (s *Slot) MayWrite(b *ais.Bucket, expired error) error {
	s.lock()
	defer s.mu.Unlock()
	return s.mayWrite(b, expired)
}

// BeginWrite permits a write whose key is latched in lead, the store for a copy count. It waits while the slot is frozen.
// If the slot has moved to another store, it returns that instead of a permit, and the key must be latched there.
func (s *Slot) BeginWrite(ctx context.Context, b *ais.Bucket, lead *volume.Store, copies int, expired error) (_ Permit, moved *volume.Store, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.awaitThaw(ctx); err != nil {
		return Permit{}, nil, err
	}
	s.refresh()
	if err := s.mayWrite(b, expired); err != nil {
		return Permit{}, nil, err
	}
	moved, err = s.Moved(lead, copies)
	if moved != nil || err != nil {
		return Permit{}, moved, err
	}
	tn := s.tenure(s.t.opt.Buckets.CopiesAt(b.ID, s.m.Version()))
	tn.ops++
	return Permit{s, tn, s.t.Flights.Begin(b.ID, s.t.opt.Clock)}, nil, nil
}

func (s *Slot) mayWrite(b *ais.Bucket, expired error) error {
	if !s.isHome() {
		return s.errNotHome()
	}
	if !s.ready {
		return s.refuseUnready(ais.StaleMap) // nothing was done: it may be asked again
	}
	if expired != nil {
		return ais.Errorf(ais.StaleMap, "%w", expired) // the next home can take the body
	}
	copies := s.t.opt.Buckets.CopiesAt(b.ID, s.m.Version())
	otherNodes := len(s.tenure(copies).Standing().Group()) - 1
	return s.checkMinimum(s.m, b, copies, otherNodes+len(s.t.opt.Disks.Writers(s.id, copies)))
}

// Members returns the permit's tenure, and its members other than the lead store. It does not refresh the slot.
func (p Permit) Members(lead *volume.Store) (*Tenure, []Member) {
	p.s.mu.Lock()
	defer p.s.mu.Unlock()
	return p.tn, p.s.members(p.tn, lead)
}

// Drop ends a permit whose write was not enlisted. It does not refresh the slot.
func (p Permit) Drop() {
	p.s.mu.Lock()
	defer p.s.mu.Unlock()
	p.s.leave(p.tn)
	p.s.t.Flights.End(p.flight)
}
