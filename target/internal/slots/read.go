package slots

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// Role is the capacity in which this target answers a read.
type Role uint8

// The roles.
const (
	InSyncHome      Role = iota + 1 // it knows every key
	BackfillingHome                 // it asks its neighbors
	InSyncReplica                   // it knows the keys whose records are committed
)

// Role returns the role for a copy count, and the stamp of the last takeover. A reader asks before and after it reads.
func (s *Slot) Role(copies int) (_ Role, since ais.Stamp, _ error) {
	s.lock()
	defer s.mu.Unlock()
	inSync := s.inSync(copies)
	switch home := s.isHome(); {
	case home && !s.ready:
		return 0, s.since, s.refuseUnready(ais.Unavailable)
	case home && inSync:
		return InSyncHome, s.since, nil
	case home:
		return BackfillingHome, s.since, nil
	case inSync && s.rank() < copies:
		return InSyncReplica, s.since, nil
	}
	return 0, s.since, s.errNotHome()
}

// lookedMax bounds Slot.looked: beyond it all is forgotten, and asked again. All slots together remember at most a
// million keys.
const lookedMax = 1 << 20 / ais.Slots

// BeginLook starts get-from-neighbor at a ready home. It returns no tenure if the lead store already knows the key.
func (s *Slot) BeginLook(key Key, lead *volume.Store, copies int) (_ *Tenure, _ *replica.Standing, since ais.Stamp, _ error) {
	s.lock()
	defer s.mu.Unlock()
	if !s.isHome() {
		return nil, nil, since, s.errNotHome()
	}
	if !s.ready {
		return nil, nil, since, s.refuseUnready(ais.Unavailable)
	}
	if s.looked[key].All && s.lookedIn == lead || s.inSync(copies) {
		return nil, nil, since, nil
	}
	tn := s.tenure(copies)
	return tn, tn.Standing(), s.since, nil
}

// Looked says which records of a key get-from-neighbor has brought to the lead store. The zero value says none.
type Looked struct {
	All   bool
	Above ais.Stamp // unless it is zero: the null version, and every version id above it
}

// Looked returns what EndLook has noted of a key since the takeover.
func (s *Slot) Looked(key Key, lead *volume.Store) Looked {
	s.lock()
	defer s.mu.Unlock()
	if s.lookedIn != lead {
		return Looked{}
	}
	return s.looked[key]
}

// ForgetLook makes the next read of a key ask again. It is for whoever gives the lead store a record that other replicas
// may lack, which no client may see yet.
func (s *Slot) ForgetLook(key Key) {
	s.lock()
	defer s.mu.Unlock()
	delete(s.looked, key)
}

// EndLook says why the result of get-from-neighbor must not be used. What is now in the lead store needs no other look
// until the next takeover.
func (s *Slot) EndLook(tn *Tenure, key Key, lead *volume.Store, here Looked) error {
	s.lock()
	defer s.mu.Unlock()
	if !s.lasts(tn) || !s.ready {
		return ais.Errorf(ais.Unavailable, "slot %d moved during the request", s.id)
	}
	if here == (Looked{}) {
		return nil
	}
	if len(s.looked) >= lookedMax || s.looked == nil || s.lookedIn != lead {
		s.looked = map[Key]Looked{}
		s.lookedIn = lead
	}
	s.looked[key] = here
	return nil
}

// Backfilling reports whether the disks are not in sync for a copy count, with its tenure and the stamp of the last takeover.
func (s *Slot) Backfilling(copies int) (_ *Tenure, since ais.Stamp, _ bool) {
	s.lock()
	defer s.mu.Unlock()
	return s.tenure(copies), s.since, !s.inSync(copies)
}

// Settled reports whether the disks are in sync, and no node outside the replica set can hold a record. It does not
// refresh the slot: the caller has a Permit.
func (s *Slot) Settled(copies int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.settled(copies)
}

// NeedsTombstone reports whether a key may have a record that the lead store does not show, so that even a delete of an
// absent key must be written. It does not refresh the slot: the caller has a Permit.
func (s *Slot) NeedsTombstone(copies int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.settled(copies) || len(s.writes) > 0
}

func (s *Slot) settled(copies int) bool { return s.inSync(copies) && s.m.Settled() == s.m.Version() }

// Word returns the status that this target may give to other nodes, and the view on which it rests.
func (s *Slot) Word(copies int) (replica.Word, *diskset.View) {
	s.lock()
	defer s.mu.Unlock()
	tn := s.tenure(copies)
	view := s.t.opt.Disks.View(s.id, copies)
	w := replica.Word{Map: s.m.Version(), Cut: s.m.Cut(), Groups: neighbor.OwnWords(view, tn.Standing(), s.t.opt.Self)}
	w.Home = s.isReadyHome()
	w.Whole = view.InSync.Has(copies) && s.rank() < copies
	for _, st := range view.Readers(copies) {
		if w.Stable.Less(st.Stable(s.id, uint8(copies))) {
			w.Stable = st.Stable(s.id, uint8(copies))
		}
	}
	for _, x := range s.writes {
		w.Pending = append(w.Pending, x.records.Stamps()...)
	}
	return w, view
}

// StoreBefore returns the store of a ready home whose index has all of a bucket's records from before a map version,
// or nil. It also returns the stamp of the last takeover.
func (s *Slot) StoreBefore(v ais.MapVersion, bucket ais.BucketID, copies int) (_ *volume.Store, since ais.Stamp) {
	s.lock()
	defer s.mu.Unlock()
	older := func(w *Write) bool { return ais.MapVersion(w.records.Modified().MapVersion()) < v }
	if !s.ready || s.m.Version() < v || !s.inSync(copies) || slices.ContainsFunc(s.writes, older) {
		return nil, s.since
	}
	lead, err := s.t.opt.Disks.Lead(s.id, copies)
	if err != nil || lead.Incomplete(func(b ais.BucketID) bool { return b == bucket }) {
		return nil, s.since
	}
	return lead, s.since
}
