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
	// writes are stamped and not yet on the whole group.
	writes []*write
	anew   int // items being written anew
	// looked are names of which all copies were asked in this tenure, while the copy here is filling: what they have is in
	// lookedIn, and nowhere else if its mountpath is lost.
	looked   map[nameKey]struct{}
	lookedIn *volume.Store
	// reach is the count of copies above which the copy here is whole, as of marked.
	reach  int
	marked uint64  // Target.marks when reach was found; 0: not yet for this map
	ground *ground // and on which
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

// lookedMax bounds slotState.looked: beyond it all is forgotten, and asked again.
const lookedMax = 4096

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

// refresh brings a slot up to the newest map. s.mu is held.
func (t *Target) refresh(s *slotState) {
	m := t.cluster.Load()
	if s.m == m {
		return
	}
	old := s.m
	s.placement = t.placement(m)
	s.m, s.ranks, s.marked = m, s.placement.Groups(s.slot, ais.CopiesMax), 0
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

// busy reports whether an operation is under way that may stamp, or has. s.mu is held.
func (s *slotState) busy() bool {
	return s.anew > 0 || len(s.retired) > 0 || slices.ContainsFunc(s.tenures, func(tn *tenure) bool { return tn.ops > 0 })
}

// index is the place of this target among those of the slot, CopiesMax if it is none of them. s.mu is held.
func (t *Target) index(s *slotState) int {
	return replica.PlaceOf(t.opt.Self)(s.ranks[len(s.ranks)-1])
}

// whole reports whether the copy here is whole for a count of copies. s.mu is held, and the slot fresh.
func (t *Target) whole(s *slotState, copies int) bool {
	return t.marked(s, copies) || t.alone(s, copies)
}

// marked reports whether the copy here is whole by its mark. s.mu is held, and the slot fresh.
func (t *Target) marked(s *slotState, copies int) bool {
	if now, g := t.marks.Load(), t.ground.Load(); s.marked != now || s.ground != g {
		s.reach, s.marked, s.ground = t.reachOf(s.m, s.ranks, s.slot), now, g
	}
	return copies > s.reach
}

// alone reports whether nobody but this target has ever been in a group of the slot that counts. Then there is nobody
// to ask, also for a copy that damage has cost its mark: what cannot be read here answers so itself, and all else is
// as whole as it will ever be.
func (t *Target) alone(s *slotState, copies int) bool {
	if _, missed := t.ground.Load().missed(s.slot); missed {
		return false // a mountpath was lost with what nobody else knows
	}
	if _, forgotten := t.ground.Load().forgotten(s.slot); s.m.Cut() != s.m.Settled() && (forgotten || s.m.HasForgotten()) && !t.trivial(s.m) {
		return false // a target that the trimmed history omits may have what was lost
	}
	for _, m := range t.locals(s.m, s.slot, copies) {
		if m.store.Load() == nil {
			return false // it can say nothing at all
		}
	}
	for i := range s.ranks {
		nodes := s.ranks[i].Nodes
		if nodes = nodes[:min(copies, len(nodes))]; len(nodes) > 1 || len(nodes) == 1 && nodes[0] != t.opt.Self {
			return false
		}
	}
	last := s.ranks[len(s.ranks)-1].Nodes
	return len(last) > 0 && last[0] == t.opt.Self
}

// reachOf finds the count of copies above which what is here of a slot is whole: by the best of its local
// copies.
func (t *Target) reachOf(m *cmap.Map, ranks []cmap.Group, slot ais.Slot) int {
	reach := ais.CopiesMax
	for j, mount := range t.heldOn(m, slot) {
		if st := mount.store.Load(); st != nil {
			reach = min(reach, replica.Reach(m, ranks, t.copyOn(mount, st, slot), t.placeOf(ranks, j)))
		}
	}
	return reach
}

// placeOf gives the place of local copy j among the copies of a slot. A further local copy is taken for gone
// with any change of the group: to fill it costs no network.
func (t *Target) placeOf(ranks []cmap.Group, j int) func(cmap.Group) int {
	if j == 0 {
		return replica.PlaceOf(t.opt.Self)
	}
	last := ranks[len(ranks)-1].Version
	return func(g cmap.Group) int {
		if g.Version == last {
			return replica.PlaceOf(t.opt.Self)(g) // it gets no more than the target does; what else it does not hold its mark says
		}
		return ais.CopiesMax
	}
}

// copyOn is what a mountpath durably knows of its copy of a slot, and what this process has regained of it.
func (t *Target) copyOn(m *mount, st *volume.Store, slot ais.Slot) replica.Copy {
	c := replica.Copy{Since: replica.Moment(t.regained.since(slot, st))}
	if mark, ok := st.Mark(slot); ok && !t.ground.Load().outdated(m, slot, mark) {
		c.Whole, c.Above, c.Doubt = replica.Moment(mark.Version), mark.Above, mark.Doubt
	}
	return c
}

// locals are the mountpaths on which this target, being in the group, holds a slot for a count of copies.
func (t *Target) locals(m *cmap.Map, slot ais.Slot, copies int) []*mount {
	return t.localsOn(t.ground.Load(), m, slot, copies)
}

func (t *Target) localsOn(g *ground, m *cmap.Map, slot ais.Slot, copies int) []*mount {
	all := g.order(slot)
	n := 1
	for n < len(all) && t.placement(m).LocalPlace(slot, n) < copies {
		n++
	}
	return all[:n]
}
