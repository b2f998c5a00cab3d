package diskset

import (
	"cmp"
	"iter"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
)

// views holds the state that is in use, and the last View of each slot. Lock order: building, publishing.
type views struct {
	opt *Options

	publishing sync.Mutex // held while published is replaced
	published  atomic.Pointer[state]
	stale      atomic.Bool   // a store has changed in a way that the published state does not show
	started    atomic.Bool   // Set.Start has written the claims
	version    atomic.Uint64 // invariant: grows whenever the View of a slot may have changed

	// building is held for reading while a view is built, and for writing by invalidate. So no view of earlier claims is
	// cached after invalidate has returned.
	building sync.RWMutex
	cached   [ais.Slots]atomic.Pointer[View] // valid only if its state is the published one
	// revisions counts the changes of each slot's claims and order. A change needs both building and
	// claimWriter.writing, so either allows a read.
	revisions [ais.Slots]uint32
}

// of returns the View of a slot for a copy count and all lower ones.
func (vs *views) of(slot ais.Slot, copies int) *View {
	st := vs.current()
	if copies > st.most { // of a bucket that was deleted, or that this node does not know yet
		return st.forAllCounts().view(slot)
	}
	if v := vs.cached[slot].Load(); v != nil && v.state == st {
		return v
	}
	vs.building.RLock()
	defer vs.building.RUnlock()
	v := st.view(slot)
	vs.cached[slot].Store(v)
	return v
}

// current returns the state in use, after replacing it if a store has opened, closed or found damage.
func (vs *views) current() *state {
	st := vs.published.Load()
	if st.storesChanged() || vs.stale.Load() {
		return vs.refresh()
	}
	return st
}

func (vs *views) currentVersion() uint64 {
	vs.current()
	return vs.version.Load()
}

func (vs *views) layout() *layout { return vs.published.Load().layout }

// serving yields the disks that are in service, with their stores.
func (vs *views) serving() iter.Seq2[*Disk, *volume.Store] {
	return func(yield func(*Disk, *volume.Store) bool) {
		for _, d := range vs.layout().disks {
			store := d.Store()
			if store != nil && !yield(d, store) {
				return
			}
		}
	}
}

// draft returns a state that is not in use yet.
func (vs *views) draft(m *cmap.Map, l *layout) *state {
	most := vs.opt.Buckets.InUse().Highest()
	if most == 0 {
		most = 3 // the disks for the default policy must claim the slots before the first bucket has writes
	}
	st := &state{
		layout:  l,
		m:       m,
		memo:    vs.opt.Resources.Placement(m),
		buckets: vs.opt.Buckets,
		most:    most,
		unused:  l.arrangement.Epoch == 1 && !vs.started.Load(),
		outside: m.SettledWithout(vs.opt.Self),
		shared:  map[string]*View{},
	}
	for _, d := range l.live {
		store := d.Store()
		st.stores = append(st.stores, store)
		st.common = append(st.common, st.commonFacts(store))
	}
	st.forAllCounts = sync.OnceValue(st.widen)
	return st
}

// draftLayout returns the layout of the newest arrangement. A fresh disk replaces the earlier one of its mountpath.
// The arranging lock is held.
func (vs *views) draftLayout(fresh ...*Disk) *layout {
	return newLayout(vs.opt.Paths.Arrangement(), slices.Concat(fresh, vs.layout().disks))
}

func (vs *views) refresh() *state                { return vs.publish(nil, nil) }
func (vs *views) publishMap(m *cmap.Map) *state  { return vs.publish(m, nil) }
func (vs *views) publishLayout(l *layout) *state { return vs.publish(nil, l) }

// publish replaces the state by one with another map or layout. Nil keeps that part.
func (vs *views) publish(m *cmap.Map, l *layout) *state {
	vs.publishing.Lock()
	defer vs.publishing.Unlock()
	old := vs.published.Load()
	vs.stale.Store(false) // before the stores are read, so that a later change sets it again
	st := vs.draft(cmp.Or(m, old.m), cmp.Or(l, old.layout))
	vs.published.Store(st)
	vs.version.Add(1)
	return st
}

// rearrange publishes draftLayout, and wakes the background work. The arranging lock is held.
func (vs *views) rearrange(fresh ...*Disk) *state {
	st := vs.publishLayout(vs.draftLayout(fresh...))
	vs.opt.Signal.Notify()
	return st
}

// markStale makes the next use of the state replace it.
func (vs *views) markStale() { vs.stale.Store(true) }

// announce tells the target that views may have changed.
func (vs *views) announce() {
	vs.version.Add(1)
	vs.opt.Signal.Notify()
}

// invalidate ends the views and the tokens of slots. claimWriter.writing is held.
func (vs *views) invalidate(slots *ais.SlotSet) {
	vs.building.Lock()
	for slot := range slots.All() {
		vs.cached[slot].Store(nil)
		vs.revisions[slot]++
	}
	vs.building.Unlock()
	vs.announce()
}

// interruptWrites interrupts the slots whose writes go to a disk: a write that was under way may be on some replicas only.
func (vs *views) interruptWrites(st *state, d *Disk) {
	i := st.index(d)
	if i < 0 {
		return
	}
	for _, slot := range vs.opt.Scope {
		if st.view(slot).Roles[i].Write != claims.None {
			vs.opt.Slots.Interrupt(slot)
		}
	}
}

// token is the right to extend a slot's claims, taken before its records are copied. It expires once the slot's claims
// or order have changed, or a disk was lost, opened again or damaged.
type token struct {
	view     *View
	revision uint32
}

func (vs *views) token(slot ais.Slot) token {
	vs.building.RLock()
	defer vs.building.RUnlock()
	return token{view: vs.current().view(slot), revision: vs.revisions[slot]}
}

// valid reports whether a token has not expired. claimWriter.writing is held.
func (vs *views) valid(now *state, slot ais.Slot, t token) bool {
	then := t.view.state
	sameDamage := func(a, b stored) bool { return a.Damage == b.Damage }
	return t.revision == vs.revisions[slot] &&
		then.arrangement.Epoch == now.arrangement.Epoch &&
		slices.Equal(then.stores, now.stores) &&
		slices.Equal(then.arrangement.Returning, now.arrangement.Returning) &&
		slices.EqualFunc(t.view.stored, now.view(slot).stored, sameDamage)
}
