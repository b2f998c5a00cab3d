package diskset

import (
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/holding"
	"github.com/ais/ais/volume"
)

// state is what the views of all slots have in common. Slots with equal facts share one View.
type state struct {
	*layout
	m       *cmap.Map
	memo    *cmap.Memo
	most    int
	unused  bool // the target's first process has yet to start
	buckets Buckets
	stores  []*volume.Store // of each live disk; nil if it does not serve
	common  []holding.Disk  // the facts of each live disk that are the same for all slots

	mu     sync.RWMutex
	shared map[string]*View
	wide   func() *state // the same for all copy counts
}

// views holds the state that is in use, and the last View of each slot.
type views struct {
	publishing sync.Mutex
	now        atomic.Pointer[state]
	stale      atomic.Bool // a store has reported damage since
	version    atomic.Uint64

	building sync.RWMutex // held for writing while views are voided
	cached   [ais.Slots]atomic.Pointer[View]
	turns    [ais.Slots]uint32 // counts the changes of a slot's claims and order; guarded by Set.writing and building
}

// draft returns a state that is not in use yet.
func (s *Set) draft(m *cmap.Map, l *layout) *state {
	inUse := cmp.Or(s.opt.Buckets.InUse(), 1<<2) // a second disk must claim the slots before the first bucket has writes
	st := &state{layout: l, buckets: s.opt.Buckets, m: m, memo: s.opt.Placement(m), most: bits.Len32(uint32(inUse)) - 1, shared: map[string]*View{}}
	st.unused = l.arrangement.Epoch == 1 && !s.begun.Load()
	for _, d := range l.live {
		store, facts := d.Store(), holding.Disk{}
		if facts.Readable = store != nil; store != nil && m.Settled() > 0 {
			last := replica.Moment(store.LastSettled())
			facts.Unsettled, facts.Rewritten = last < st.settled(), s.opt.Buckets.Rewritten(last.Version(), m.Settled())
		}
		st.stores, st.common = append(st.stores, store), append(st.common, facts)
	}
	st.wide = sync.OnceValue(func() *state {
		return &state{layout: l, buckets: st.buckets, m: m, memo: st.memo, most: ais.CopiesMax, stores: st.stores, common: st.common, shared: map[string]*View{}}
	})
	return st
}

func (st *state) settled() replica.Moment { return replica.MomentOf(st.m.Generation(), st.m.Settled()) }

func (st *state) unsettled() bool {
	return slices.ContainsFunc(st.common, func(d holding.Disk) bool { return d.Unsettled })
}

// next is the map after that of the state.
func (st *state) next() replica.Moment { return replica.MomentOf(st.m.Generation(), st.m.Version()+1) }

// publish replaces the state by one with another map or layout. Nil keeps that part.
func (s *Set) publish(m *cmap.Map, l *layout) *state {
	s.publishing.Lock()
	defer s.publishing.Unlock()
	old := s.now.Load()
	s.stale.Store(false)
	st := s.draft(cmp.Or(m, old.m), cmp.Or(l, old.layout))
	s.now.Store(st)
	s.version.Add(1)
	return st
}

// state returns the state in use, after replacing it if a store has opened, closed or found damage.
func (s *Set) state() *state {
	st := s.now.Load()
	for i, d := range st.live {
		if d.Store() != st.stores[i] {
			return s.publish(nil, nil)
		}
	}
	if s.stale.Load() {
		return s.publish(nil, nil)
	}
	return st
}

func (s *Set) changed() {
	s.version.Add(1)
	s.opt.Notify()
}

// Version changes whenever the View of a slot may have.
func (s *Set) Version() uint64 {
	s.state()
	return s.version.Load()
}

// View returns how a slot stands under the newest map, for a copy count and all lower ones.
func (s *Set) View(slot ais.Slot, copies int) *View {
	st := s.state()
	if copies > st.most { // of a bucket that was deleted, or that this node does not know yet
		return st.wide().view(slot)
	}
	if v := s.cached[slot].Load(); v != nil && v.state == st {
		return v
	}
	s.building.RLock()
	defer s.building.RUnlock()
	v := st.view(slot)
	s.cached[slot].Store(v)
	return v
}

// void ends the views of slots, and the backfills that began with them. s.writing is held.
func (s *Set) void(slots *ais.SlotSet) {
	s.building.Lock()
	for slot := range slots.All() {
		s.cached[slot].Store(nil)
		s.turns[slot]++
	}
	s.building.Unlock()
	s.changed()
}

// stored is what the store and the identity of one disk say about a slot.
type stored struct {
	volume.LedgerEntry
	position, aim int
	marked        holding.Marked // if there is no claim
	returning     bool
	lostAt        replica.Moment // of a returning disk whose records are needed
}

func (st *state) read(i int, slot ais.Slot) stored {
	d, a := st.live[i], st.arrangement
	x := stored{position: a.LayoutOf(slot).Position(slot, d.Path.ID)}
	if x.aim = x.position; len(a.Earlier) > 0 {
		x.aim = a.Aim.Position(slot, d.Path.ID)
	}
	store := d.last.Load()
	if store == nil {
		return x
	}
	x.LedgerEntry, x.returning = store.Ledger().Entry(slot), slices.Contains(a.Returning, d.Path.ID)
	if x.Claim != "" && !x.returning {
		return x
	}
	lost, restored := st.losses(slot, d)
	if missed := st.arrangement.MissedOf(d.Path.ID); missed != nil && missed.Slots.Has(slot) {
		at := replica.Moment(missed.Since)
		if x.returning = true; at >= st.settled() && at > restored && at != holding.Forever {
			x.lostAt = at
		}
	}
	if x.Claim == "" {
		mark, _ := store.Mark(slot)
		x.marked = holding.Marked{Unused: st.unused, Returned: x.returning, Lost: lost, Restored: restored,
			Copy: replica.Copy{Whole: replica.Moment(mark.Version), Above: mark.Above, Doubt: mark.Doubt, Since: replica.Moment(store.Since(slot))}}
	}
	return x
}

func appendNumbers(key []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		key = binary.AppendUvarint(key, n)
	}
	return key
}

func bit(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

// view reads the facts of a slot.
func (st *state) view(slot ais.Slot) *View {
	pos, awaited := st.memo.Position(slot), st.awaited(slot)
	key := appendNumbers(make([]byte, 0, 512), uint64(pos.Rank), uint64(pos.Settled), uint64(slices.Index(st.disks, awaited)+1), uint64(len(pos.Periods)))
	for _, p := range pos.Periods {
		key = appendNumbers(key, uint64(p.Version), uint64(p.Place), uint64(p.Other), uint64(p.Fewest), bit(p.Empty))
	}
	all := make([]stored, 0, 4)
	for i := range st.live {
		x := st.read(i, slot)
		for _, p := range [...]*int{&x.position, &x.aim} {
			if *p != holding.Unplaced {
				*p = min(*p, st.most) // no later position has a role
			}
		}
		key = appendNumbers(key, uint64(pos.Local[min(i, len(pos.Local)-1)]), uint64(x.position), uint64(x.aim), uint64(x.Counts), uint64(x.Damage), bit(x.returning), uint64(x.lostAt), uint64(len(x.Claim)))
		if m := &x.marked; x.Claim == "" {
			key = appendNumbers(key, uint64(m.Whole), uint64(m.Above), bit(m.Doubt), uint64(m.Since), uint64(m.Lost))
		}
		key, all = append(key, x.Claim...), append(all, x)
	}
	st.mu.RLock()
	v := st.shared[string(key)]
	st.mu.RUnlock()
	if v == nil {
		v = st.judge(pos, awaited, slices.Clone(all))
		st.mu.Lock()
		st.shared[string(key)] = v
		st.mu.Unlock()
	}
	return v
}

func (st *state) judge(pos *cmap.Position, awaited *Disk, all []stored) *View {
	f := holding.Facts{Map: st.m, Position: pos, Most: st.most, Awaited: awaited != nil, Disks: slices.Clone(st.common)}
	for i, x := range all {
		d := &f.Disks[i]
		d.Held, d.Position, d.Aim, d.Claim = holding.Counts(x.Counts), x.position, x.aim, holding.Decode(x.Claim)
		if x.Claim == "" && d.Readable {
			d.Claim = holding.Migrate(&f, d, x.marked)
			d.Claim.Damage = x.Damage // the mark allows for it
		}
		if d.Claim = d.Claim.Damaged(x.Damage, replica.Moment(x.IntactFrom)); x.returning {
			d.Claim = d.Claim.Returned(x.lostAt != 0, x.lostAt)
		}
		d.Held |= st.buckets.Converted(d.Held&^d.Claim.Current) &^ d.Claim.Current // a read sees a bucket's records of all counts
	}
	return newView(st, holding.Judge(f), awaited, all)
}
