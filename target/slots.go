package target

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// slotState is how one slot stands at this target. It is brought up to the newest map whenever it is used.
type slotState struct {
	slot ais.Slot

	mu        sync.Mutex
	m         *cmap.Map    // that all below is true of
	ranks     []cmap.Group // the chain of groups for the highest count of copies
	placement *cmap.Memo   // of m
	// tenures has one for each count of copies that was used.
	tenures []*tenure
	// retired are tenures that are over, with operations that began under them and have not ended.
	retired []*tenure
	// ready: this target is the home, nobody else can answer any more, and what may have been half done before
	// is on the whole group. Only then a write is stamped, or a question about an absent key answered.
	ready bool
	since ais.Stamp // as a home that is ready: what it has stamped later is its own, and on the whole group
	// parked: the last takeover has failed, and no other runs. The slot may then change its disk, which may be full.
	parked bool
	// warnedUnder is the last map under which it was logged that damage blocks the takeover.
	warnedUnder ais.MapVersion
	// writes are stamped and not yet on the whole group.
	writes []*write
	anew   int // items being written anew
	// looked are names of which all copies were asked in this tenure, while the copy here is filling: what they have is in
	// lookedIn, and nowhere else if its mountpath is lost.
	looked   map[nameKey]struct{}
	lookedIn *volume.Store

	// received are the writes of homes being applied.
	received []*receipt
	// shift is set while the slot changes its mountpath, and closed then: nothing is written meanwhile. staged are bodies on
	// their way to the mountpath where it lies: it stays there until they have ended.
	shift  chan struct{}
	staged int
}

type nameKey struct {
	bucket ais.BucketID
	name   string
}

// lookedMax bounds slotState.looked: beyond it all is forgotten, and asked again. All slots together
// remember at most a million names.
const lookedMax = 1 << 20 / ais.Slots

// tenure is the time in which the group of a slot stays the same, for one count of copies.
type tenure struct {
	// latest is replaced by each map that keeps the group. Operations read it without s.mu.
	latest atomic.Pointer[replica.Standing]

	first ais.MapVersion // the epoch with which it began, however the chain is cut later
	ops   int            // under way
	// open: nobody answers for the slot by an older group any more. Only then a write that the group has is
	// acknowledged: a member of an older one that lacks it could give the old value still.
	open  bool
	ended chan struct{} // of a retired one: closed when ops is 0
}

func newTenure(st *replica.Standing) *tenure {
	tn := &tenure{first: st.Epoch()}
	tn.latest.Store(st)
	return tn
}

func (tn *tenure) standing() *replica.Standing { return tn.latest.Load() }

func (tn *tenure) copies() int { return tn.standing().Copies }

// receipt is a write of a home that is being applied.
type receipt struct {
	from        ais.NodeID
	incarnation ais.Epoch
	ended       chan struct{}
}

// slotTable is the slots, made when first used.
type slotTable [ais.Slots]atomic.Pointer[slotState]

func (t *slotTable) at(slot ais.Slot) *slotState {
	if s := t[slot].Load(); s != nil {
		return s
	}
	t[slot].CompareAndSwap(nil, &slotState{slot: slot})
	return t[slot].Load()
}

// lock locks s.mu, and brings the slot up to the newest map.
func (t *Target) lock(s *slotState) *slotState {
	s.mu.Lock()
	t.refresh(s)
	return s
}

func (t *Target) lockSlot(slot ais.Slot) *slotState { return t.lock(t.slots.at(slot)) }

// refresh brings a slot up to the newest map. s.mu is held.
func (t *Target) refresh(s *slotState) {
	m := t.cluster.Load()
	if s.m == m {
		return
	}
	old := s.m
	s.placement = t.placement(m)
	s.m, s.ranks = m, s.placement.Groups(s.slot, ais.CopiesMax)
	if s.ready && !t.stayedHome(s, old) {
		t.unready(s)
	}
	for i, tn := range s.tenures {
		st := t.standingOf(m, s.slot, tn.copies())
		if tn.standing().Same(st) {
			tn.latest.Store(st)
			continue
		}
		if tn.ops > 0 {
			tn.ended = make(chan struct{})
			s.retired = append(s.retired, tn)
		}
		s.tenures[i] = newTenure(st)
	}
}

// stayedHome reports whether this target was the home in every map from old to that of the slot.
func (t *Target) stayedHome(s *slotState, old *cmap.Map) bool {
	if old.Generation() != s.m.Generation() || s.ranks[0].Version > old.Version() {
		return false // what was between is not known
	}
	for i := range s.ranks {
		if i+1 < len(s.ranks) && s.ranks[i+1].Version <= old.Version() {
			continue
		}
		if g := s.ranks[i].Nodes; len(g) == 0 || g[0] != t.opt.Self {
			return false
		}
	}
	return true
}

// tenure is that of a count of copies. s.mu is held, and the slot fresh.
func (s *slotState) tenure(copies int) *tenure {
	for _, tn := range s.tenures {
		if tn.copies() == copies {
			return tn
		}
	}
	tn := newTenure(standing(s.placement, s.slot, copies))
	s.tenures = append(s.tenures, tn)
	return tn
}

// leave ends an operation that was counted in tn. s.mu is held.
func (s *slotState) leave(tn *tenure) {
	if tn.ops--; tn.ops > 0 || tn.ended == nil {
		return
	}
	close(tn.ended)
	tn.ended = nil
	s.retired = slices.DeleteFunc(s.retired, func(x *tenure) bool { return x == tn })
}

// brought ends what bringing has begun.
func (s *slotState) brought() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.anew--
}

// busy reports whether an operation is under way that may stamp, or has. s.mu is held.
func (s *slotState) busy() bool {
	return s.anew > 0 || len(s.retired) > 0 || slices.ContainsFunc(s.tenures, func(tn *tenure) bool { return tn.ops > 0 })
}

// index is the place of this target among those of the slot, CopiesMax if it is none of them. s.mu is held.
func (t *Target) index(s *slotState) int {
	return replica.PlaceOf(t.opt.Self)(s.ranks[len(s.ranks)-1])
}
