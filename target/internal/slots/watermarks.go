package slots

import (
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// Watermarks is the work that a home has left on its commit watermarks.
type Watermarks struct {
	t *Table

	mu      sync.Mutex
	due     map[slotCount]struct{} // the replicas may not know these yet
	takings []Taking
}

type slotCount struct {
	slot   ais.Slot
	copies int
}

// Moved notes that the replicas are to be told the commit watermark of a slot.
func (w *Watermarks) Moved(slot ais.Slot, copies int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.due[slotCount{slot, copies}] = struct{}{}
}

// Due returns how many watermarks the replicas are to be told.
func (w *Watermarks) Due() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.due)
}

// Publish passes up to n due watermarks to the local disks, and returns the messages for the other replicas.
func (w *Watermarks) Publish(n int) map[ais.NodeID]*replica.Stable {
	opt := &w.t.opt
	byNode := map[ais.NodeID]*replica.Stable{}
	for _, k := range w.take(n) {
		tn, stamp := w.t.At(k.slot).leadWatermark(k.copies)
		if stamp.IsZero() {
			continue
		}
		opt.Disks.View(k.slot, k.copies).SetWatermark(k.slot, k.copies, stamp)
		for _, id := range tn.Standing().Group() {
			if id == opt.Self {
				continue
			}
			if byNode[id] == nil {
				byNode[id] = &replica.Stable{}
			}
			byNode[id].Slots = append(byNode[id].Slots, replica.SlotStamp{Slot: k.slot, Copies: uint8(k.copies), Epoch: tn.Standing().Epoch(), Stamp: stamp})
		}
	}
	return byNode
}

func (w *Watermarks) take(n int) (taken []slotCount) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for k := range w.due {
		if len(taken) == n {
			break
		}
		taken = append(taken, k)
		delete(w.due, k)
	}
	return taken
}

func (s *Slot) leadWatermark(copies int) (*Tenure, ais.Stamp) {
	s.lock()
	defer s.mu.Unlock()
	tn := s.tenure(copies)
	lead, err := s.t.opt.Disks.Lead(s.id, copies)
	if err != nil {
		return tn, ais.Stamp{}
	}
	return tn, s.watermark(lead, copies)
}

// Watermark returns the commit watermark that a ready, in-sync home knows from a store, and otherwise zero.
func (s *Slot) Watermark(lead *volume.Store, copies int) ais.Stamp {
	s.lock()
	defer s.mu.Unlock()
	return s.watermark(lead, copies)
}

func (s *Slot) watermark(lead *volume.Store, copies int) ais.Stamp {
	if !s.isReadyHome() || s.repairs > 0 || !s.inSync(copies) {
		return ais.Stamp{}
	}
	own := lead.HomeStable(s.id, uint8(copies))
	// What this target was told as a replica, or found when it became the home, may be newer than what it has stamped.
	if told := lead.Stable(s.id, uint8(copies)); own.Less(told) {
		return told
	}
	return own
}

// Taking is a takeover whose records are all on the whole replica set, for some copy counts. That holds until the slot is
// interrupted, which an unfinished write does before its record can be seen.
type Taking struct {
	s      *Slot
	since  ais.Stamp
	counts []int
}

func (w *Watermarks) taken(x Taking) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.takings = append(w.takings, x)
}

// Takings removes and returns the takeovers that need a Commit.
func (w *Watermarks) Takings() []Taking {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := w.takings
	w.takings = nil
	return all
}

// Commit advances the commit watermarks past all records of the slot, if the takeover still holds.
func (x Taking) Commit() {
	s := x.s
	s.lock()
	defer s.mu.Unlock()
	if s.isReadyHome() && s.since == x.since {
		s.commitHeld(x.counts)
	}
}

// CommitBackfill advances the commit watermarks of a home that has become in sync, and reconciled its replicas after
// the takeover since. If there was another takeover, that has not reconciled them, so it interrupts the slot instead.
func (s *Slot) CommitBackfill(counts []int, since ais.Stamp) (interrupted bool) {
	s.lock()
	defer s.mu.Unlock()
	if !s.isReadyHome() {
		return false
	}
	if since != s.since {
		s.unready()
		return true
	}
	s.commitHeld(counts)
	return false
}

// commitHeld commits all records of the copy counts that are in sync. An operation under way does that when it ends.
func (s *Slot) commitHeld(counts []int) {
	for _, copies := range counts {
		if !s.inSync(copies) {
			continue
		}
		if len(s.writes) == 0 && !s.busy() {
			s.commitNewest(copies)
		}
		s.t.Watermarks.Moved(s.id, copies)
	}
}

func (s *Slot) commitNewest(copies int) {
	view := s.t.opt.Disks.View(s.id, copies)
	// Most slots of a small store are empty, and cost no index lookup.
	if st := view.LeadDisk(copies).Store(); st != nil && st.SlotDigest(s.id, uint8(copies)).Count > 0 {
		if newest, err := st.Newest(s.id, uint8(copies)); err == nil {
			view.SetWatermark(s.id, copies, newest)
		}
	}
}

// CommitNow advances the commit watermark to the present, if the slot is ready under m, in sync and idle.
func (s *Slot) CommitNow(m *cmap.Map, copies int) {
	s.lock()
	defer s.mu.Unlock()
	if s.m == m && s.ready && len(s.writes) == 0 && !s.busy() && s.inSync(copies) {
		s.t.opt.Disks.View(s.id, copies).SetWatermark(s.id, copies, s.t.opt.Clock.Stamp())
		s.t.Watermarks.Moved(s.id, copies)
	}
}
