package slots

import (
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/replica"
)

// Tenure is a period in which a slot's replica set for one copy count stays the same. Replicas refuse the writes of
// one that has ended. Its exported methods take no lock.
type Tenure struct {
	latest atomic.Pointer[replica.Standing] // replaced by each map that keeps the replica set
	first  ais.MapVersion

	// Guarded by Slot.mu.
	ops int // under way
	// open: no node answers for the slot under an older replica set any more. Only then is a write acknowledged,
	// because a member of an older set could still give the old value.
	open  bool
	ended chan struct{} // of a retired tenure: closed when ops is 0
}

func newTenure(st *replica.Standing) *Tenure {
	tn := &Tenure{first: st.Epoch()}
	tn.latest.Store(st)
	return tn
}

// Standing returns the placement history under the last map of the tenure so far.
func (tn *Tenure) Standing() *replica.Standing { return tn.latest.Load() }

// Copies returns the copy count.
func (tn *Tenure) Copies() int { return tn.Standing().Copies }

// FirstEpoch returns the slot epoch with which the tenure began, however the history is trimmed later.
func (tn *Tenure) FirstEpoch() ais.MapVersion { return tn.first }

// Tenure returns the present tenure of a copy count.
func (s *Slot) Tenure(copies int) *Tenure {
	s.lock()
	defer s.mu.Unlock()
	return s.tenure(copies)
}

// TenureUnder is Tenure for work that must end if m is not the newest map.
func (s *Slot) TenureUnder(m *cmap.Map, copies int) (*Tenure, error) {
	s.lock()
	defer s.mu.Unlock()
	tn := s.tenure(copies)
	if s.m != m {
		return nil, ais.Errorf(ais.StaleMap, "a newer cluster map exists")
	}
	return tn, nil
}

// TenureBeside returns the tenure of another copy count, provided that tn has not ended.
func (s *Slot) TenureBeside(tn *Tenure, copies int) (*Tenure, error) {
	if copies == tn.Copies() {
		return tn, nil
	}
	s.lock()
	defer s.mu.Unlock()
	if !s.lasts(tn) {
		return nil, ais.Errorf(ais.Unavailable, "the replica set of slot %d has changed", s.id)
	}
	return s.tenure(copies), nil
}

// Member must have a write: either another node, or a further local replica.
type Member struct {
	Node ais.NodeID
	Disk *diskset.Disk
}

// Members returns the present tenure of a copy count, and its members other than the lead store.
func (s *Slot) Members(copies int, lead *volume.Store) (*Tenure, []Member) {
	s.lock()
	defer s.mu.Unlock()
	tn := s.tenure(copies)
	return tn, s.members(tn, lead)
}

func (s *Slot) members(tn *Tenure, lead *volume.Store) (all []Member) {
	self := s.t.opt.Self
	for _, id := range tn.Standing().Group() {
		if id != self {
			all = append(all, Member{Node: id})
		}
	}
	if tn.Standing().Has(self) {
		for _, disk := range s.t.opt.Disks.Writers(s.id, tn.Copies()) {
			if disk.Store() != lead {
				all = append(all, Member{Disk: disk})
			}
		}
	}
	return all
}

// tenure returns that of a copy count under the slot's map.
func (s *Slot) tenure(copies int) *Tenure {
	for _, tn := range s.tenures {
		if tn.Copies() == copies {
			return tn
		}
	}
	tn := newTenure(standing(s.placement, s.id, copies))
	s.tenures = append(s.tenures, tn)
	return tn
}

func (s *Slot) lasts(tn *Tenure) bool { return s.tenure(tn.Copies()) == tn }

// leave ends an operation that was counted in tn.
func (s *Slot) leave(tn *Tenure) {
	tn.ops--
	if tn.ops > 0 || tn.ended == nil {
		return
	}
	close(tn.ended)
	tn.ended = nil
	s.retired = slices.DeleteFunc(s.retired, func(x *Tenure) bool { return x == tn })
}
