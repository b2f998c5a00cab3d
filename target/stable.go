package target

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/redundancy/pacing"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// stables are the slots whose stable stamp the other copies do not know yet.
type stables struct {
	mu    sync.Mutex
	moves map[slotClass]struct{}
	takes []taking
}

// taking is a slot that this home has taken over: for some counts of copies all that it held then is on the whole group.
type taking struct {
	s *slotState
	// since is the tenure. While it lasts nothing half done lies here: a write that is not finished ends it, before its entry can
	// be seen (write.giveIn).
	since   ais.Stamp
	classes []int
}

type slotClass struct {
	slot   ais.Slot
	copies int
}

// moved notes that a write of a slot is on the whole group.
func (s *stables) moved(slot ais.Slot, copies int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.moves[slotClass{slot, copies}] = struct{}{}
}

func (s *stables) taken(x taking) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.takes = append(s.takes, x)
}

func (s *stables) takings() []taking {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.takes
	s.takes = nil
	return l
}

func (s *stables) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.moves)
}

// take removes and returns up to n slots.
func (s *stables) take(n int) (l []slotClass) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k := range s.moves {
		if len(l) == n {
			break
		}
		l = append(l, k)
		delete(s.moves, k)
	}
	return l
}

// stableAtHome is how far a slot is on its whole group, as the home knows: nothing if the copy here is not whole.
// s.mu is held.
func (t *Target) stableAtHome(lead *volume.Store, slot ais.Slot, copies int) ais.Stamp {
	s := t.slots.at(slot)
	if home := s.home(); home != t.opt.Self || !s.ready || s.anew > 0 || !t.disks.InSync(s.slot, copies) {
		return ais.Stamp{}
	}
	v := lead.HomeStable(slot, uint8(copies))
	// What this target was told as a copy, or found when it became the home, may be newer than what it has stamped.
	if told := lead.Stable(slot, uint8(copies)); v.Less(told) {
		v = told
	}
	return v
}

// advance notes that all this home holds of a slot is on the whole group: its copy has become whole, and whatever
// was not it has put there. While something is under way it says nothing: the end of that will.
//
// since is the tenure of which that is true: in another one something may have been left half done, and the slot is
// taken over anew.
func (t *Target) advance(slot ais.Slot, classes []int, since ais.Stamp) {
	s := t.lockSlot(slot)
	defer s.mu.Unlock()
	if home := s.home(); home != t.opt.Self || !s.ready {
		return
	}
	if since != s.since {
		t.unready(s)
		t.news.tell()
		return
	}
	t.wholeIsStable(s, classes)
}

// wholeIsStable makes stable what is held of a slot for those counts of copies for which the copy here is whole: it is on the
// whole group. While something is under way it says nothing: the end of that will. s.mu is held.
func (t *Target) wholeIsStable(s *slotState, classes []int) {
	for _, class := range classes {
		if !t.disks.InSync(s.slot, class) {
			continue
		}
		if len(s.writes) == 0 && !s.busy() {
			t.stableHere(s, class)
		}
		t.steady.moved(s.slot, class)
	}
}

// settleTaken makes stable what slots held that were taken over.
func (t *Target) settleTaken(ctx context.Context) {
	for _, x := range t.steady.takings() {
		if t.budget.Visit(ctx); ctx.Err() != nil {
			return
		}
		t.lock(x.s)
		if home := x.s.home(); home == t.opt.Self && x.s.ready && x.s.since == x.since {
			t.wholeIsStable(x.s, x.classes)
		}
		x.s.mu.Unlock()
	}
}

// stableHere makes all that is held here of a slot stable. s.mu is held.
func (t *Target) stableHere(s *slotState, class int) {
	view := t.disks.View(s.slot, class)
	// Most slots of a small store are empty: they cost no look into the index.
	if st := view.LeadDisk(class).Store(); st != nil && st.SlotDigest(s.slot, uint8(class)).Count > 0 {
		if newest, err := st.Newest(s.slot, uint8(class)); err == nil {
			view.SetWatermark(s.slot, class, newest)
		}
	}
}

// stableEvery is how often copies are told what no write has told them.
const stableEvery = time.Second

// runStables tells the copies how far the slots of this home are stable.
func (t *Target) runStables(ctx context.Context) {
	var told *cmap.Map
	seen := t.cluster.Load()
	for flow.Poll(ctx, stableEvery) {
		// Maps come in quick succession, and Apply sends all that is left at once while requests wait. So a map must last a tick.
		m := t.cluster.Load()
		if m != told && m == seen {
			t.tellAgain(m)
			told = m
		}
		seen = m
		t.settleTaken(ctx)
		for left := t.steady.count(); left > 0; left -= pacing.BatchSlots {
			t.budget.Yield(ctx)
			t.tellStables(pacing.BatchSlots) // a replica applies no write of this home while it reads the message
		}
	}
}

// tellAgain has the copies told of all slots anew, once under each map: somebody in it may have forgotten, or has
// become whole, or has not heard it.
func (t *Target) tellAgain(m *cmap.Map) {
	for _, st := range t.disks.Stores() {
		for _, h := range st.HeldSlots() {
			if home, ok := m.Home(h.Slot); ok && home == t.opt.Self {
				t.steady.moved(h.Slot, int(h.Copies))
			}
		}
	}
}

// tellStables tells the copies of up to n slots.
func (t *Target) tellStables(n int) {
	byNode := map[ais.NodeID]*replica.Stable{}
	for _, k := range t.steady.take(n) {
		s := t.lockSlot(k.slot)
		tn := s.tenure(k.copies)
		lead, err := t.disks.Lead(k.slot, k.copies)
		if err != nil {
			s.mu.Unlock()
			continue
		}
		v := t.stableAtHome(lead, k.slot, k.copies)
		s.mu.Unlock()
		if v.IsZero() {
			continue
		}
		t.disks.View(k.slot, k.copies).SetWatermark(k.slot, k.copies, v)
		for _, id := range tn.standing().Group() {
			if id == t.opt.Self {
				continue
			}
			if byNode[id] == nil {
				byNode[id] = &replica.Stable{}
			}
			byNode[id].Slots = append(byNode[id].Slots, replica.SlotStamp{Slot: k.slot, Copies: uint8(k.copies), Epoch: tn.standing().Epoch(), Stamp: v})
		}
	}
	for id, l := range byNode {
		t.opt.Peers.Stable(id, l)
	}
}
