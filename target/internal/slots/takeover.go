package slots

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/replica"
)

// Takeover is the result of BeginTakeover.
type Takeover struct {
	Stage Stage

	// Only while Reconciling:
	Standing *replica.Standing // for the highest copy count
	InSync   claims.Counts     // the copy counts to reconcile
}

// Stage is how far a takeover has come.
type Stage uint8

// The stages of a takeover.
const (
	MapChanged  Stage = iota + 1 // the caller's map is not the newest
	Waiting                      // for earlier operations, a change of disks, or nodes that may still serve
	Reconciling                  // the caller makes the replicas agree, and calls FinishTakeover or Park
	Done                         // the slot is ready, or has another home
)

// BeginTakeover advances the takeover of a slot for the copy counts in use. The target must be quiesced under m, and m
// must have its incarnation. A slot must not have two takeovers at once.
func (s *Slot) BeginTakeover(m *cmap.Map, inUse claims.Counts) Takeover {
	s.lock()
	defer s.mu.Unlock()
	opt := &s.t.opt
	if s.m != m {
		return Takeover{Stage: MapChanged}
	}
	if s.ready || !s.isHome() {
		s.t.untaken.done(m, s.id)
		return Takeover{Stage: Done}
	}
	most := max(1, inUse.Highest())
	st := opt.Maps.Standing(m, s.id, most)
	underWay := len(s.writes) + len(s.received) + s.repairs
	if underWay > 0 || s.frozen != nil || !opt.Seal.MayTakeOver(st) {
		return Takeover{Stage: Waiting}
	}
	s.parked = false
	inSync := opt.Disks.View(s.id, most).InSync.Intersect(inUse)
	if inSync != claims.None || inUse == claims.None {
		return Takeover{Stage: Reconciling, Standing: st, InSync: inSync}
	}
	if !s.makeReady(false) { // a backfilling home asks its neighbors before it answers
		return Takeover{Stage: Waiting}
	}
	return Takeover{Stage: Done}
}

// FinishTakeover makes a slot ready whose replicas agree for some copy counts, unless m is no longer the newest map.
// allInSync says that those were all counts in use. The watermarks follow later, because that takes an index lookup for
// which clients need not wait: see Watermarks.Takings.
func (s *Slot) FinishTakeover(m *cmap.Map, counts []int, allInSync bool) bool {
	s.lock()
	defer s.mu.Unlock()
	if s.m != m || !s.makeReady(allInSync) {
		return false
	}
	s.t.Watermarks.taken(Taking{s, s.since, counts})
	return true
}

func (s *Slot) makeReady(allInSync bool) bool {
	since := s.t.opt.Clock.Stamp()
	if s.assertMayServe(since) != nil {
		return false
	}
	s.ready = true
	s.since = since
	s.looked = nil
	s.t.untaken.done(s.m, s.id)
	invariant.Mark(s.t.opt.Logger, invariant.Event{Step: invariant.Takeover, Map: s.m, Slot: s.id, InSync: allInSync})
	return true
}

// assertMayServe asks the map itself, not the slot's copy of its placement. A stamp of an older map would lose against
// the writes of earlier homes, and an unfinished write would be in no index that the takeover has compared.
func (s *Slot) assertMayServe(since ais.Stamp) error {
	home, _ := s.m.Home(s.id)
	holds := home == s.t.opt.Self && momentOf(since) >= momentOfMap(s.m) && len(s.writes) == 0
	return invariant.Assert(s.t.opt.Logger, holds, "a slot is taken over only by its home, with stamps of that map and no unfinished write",
		"slot", s.id, "home", home, "map", s.m.Version(), "stamp", since, "writes", len(s.writes))
}

// Park notes that a takeover has failed. If damage is the cause, it asks for a warning once under each map.
// It does not refresh the slot.
func (s *Slot) Park(m *cmap.Map, damaged bool) (warn bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parked = true
	if !damaged || s.warnedUnder == m.Version() {
		return false
	}
	s.warnedUnder = m.Version()
	return true
}

// Interrupt makes the home take a slot over again, because an operation has left a record on only some replicas.
// It does not refresh the slot, which the operation has used.
func (s *Slot) Interrupt() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unready()
}

// Interrupt makes the home take a slot over again, because its disks have changed.
func (t *Table) Interrupt(slot ais.Slot) {
	s := t.slots[slot].Load()
	if s == nil {
		return // it was never ready
	}
	s.lock()
	defer s.mu.Unlock()
	s.unready()
}

func (s *Slot) unready() {
	s.ready = false
	s.looked = nil
	s.t.untaken.interrupted(s.id, s.isHome())
}

// untaken has the slots whose home this target is under one map, and which it may not serve yet.
type untaken struct {
	mu    sync.Mutex
	m     *cmap.Map
	slots ais.SlotSet
	count int // invariant: the size of slots
	// awaited has the slots for which a request was refused, until their takeover is done. It only orders the takeovers.
	awaited ais.SlotSet
	refused chan struct{} // woken when awaited grows

	interruptions atomic.Uint64
}

// Untaken returns the slots that need BeginTakeover. Under a new map, those are all whose home this target is.
func (t *Table) Untaken(m *cmap.Map) []ais.Slot {
	u := &t.untaken
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.m != m {
		u.m = m
		u.slots = ais.SlotSet{}
		u.count = 0
		for _, slot := range t.opt.Scope {
			if home, ok := m.Home(slot); ok && home == t.opt.Self {
				u.slots.Add(slot)
				u.count++
			}
		}
	}
	return slices.Collect(u.slots.All())
}

// Awaited returns the slots that requests wait for.
func (t *Table) Awaited() ais.SlotSet {
	u := &t.untaken
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.awaited
}

// Refused wakes its one receiver when a request begins to wait for another slot.
func (t *Table) Refused() <-chan struct{} { return t.untaken.refused }

// AllReady reports whether this target serves all slots whose home it is.
func (t *Table) AllReady() bool {
	u := &t.untaken
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.m == t.opt.Maps.Load() && u.count == 0
}

// Interruptions grows whenever a slot ceases to be ready.
func (t *Table) Interruptions() uint64 { return t.untaken.interruptions.Load() }

func (u *untaken) await(slot ais.Slot) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if !u.awaited.Has(slot) {
		u.awaited.Add(slot)
		flow.Wake(u.refused)
	}
}

func (u *untaken) done(m *cmap.Map, slot ais.Slot) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.awaited.Remove(slot)
	if u.m == m && u.slots.Has(slot) {
		u.count--
		u.slots.Remove(slot)
	}
}

func (u *untaken) interrupted(slot ais.Slot, home bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if home && !u.slots.Has(slot) {
		u.slots.Add(slot)
		u.count++
	}
	u.interruptions.Add(1)
}
