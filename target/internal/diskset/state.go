package diskset

import (
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/replica"
)

// state is what the views of all slots have in common. Only its cache of views changes.
//
// Invariant: live, stores and common have one entry for each live disk, in the same order. So do the Disks and Roles of
// its views. Wherever a disk is an int, it is that index.
type state struct {
	*layout
	m       *cmap.Map
	memo    *cmap.Memo
	buckets Buckets
	most    int             // the highest copy count that its views answer for
	unused  bool            // the target's first process has yet to start
	outside bool            // claims.Facts.Outside
	stores  []*volume.Store // nil for a disk that does not serve
	common  []claims.Disk   // the facts that are the same for all slots

	forAllCounts func() *state // widen, computed once

	mu     sync.RWMutex
	shared map[string]*View // by viewKey: slots with equal facts share one View
}

// commonFacts returns an entry of state.common.
func (st *state) commonFacts(store *volume.Store) claims.Disk {
	facts := claims.Disk{Readable: store != nil}
	if facts.Readable && st.m.Settled() > 0 {
		applied := replica.Moment(store.LastSettled())
		facts.Unsettled = applied < st.settled()
		facts.Rewritten = st.buckets.Rewritten(applied.Version(), st.m.Settled())
	}
	return facts
}

// widen returns the same state for every possible copy count.
func (st *state) widen() *state {
	return &state{
		layout:  st.layout,
		m:       st.m,
		memo:    st.memo,
		buckets: st.buckets,
		most:    ais.CopiesMax,
		outside: st.outside,
		stores:  st.stores,
		common:  st.common,
		shared:  map[string]*View{},
	}
}

// index returns that of a live disk, or -1.
func (st *state) index(d *Disk) int { return slices.Index(st.live, d) }

func (st *state) settled() replica.Moment { return replica.MomentOf(st.m.Generation(), st.m.Settled()) }

// next is the map after that of the state.
func (st *state) next() replica.Moment { return replica.MomentOf(st.m.Generation(), st.m.Version()+1) }

// unsettled reports whether a disk has yet to apply the settled map.
func (st *state) unsettled() bool {
	return slices.ContainsFunc(st.common, func(d claims.Disk) bool { return d.Unsettled })
}

// endOfTime is later than every map.
const endOfTime = ^ais.MapVersion(0)

// latestRecord returns the last map of which a disk may have records.
func (st *state) latestRecord(disk int) ais.MapVersion {
	if st.common[disk].Unsettled {
		return st.m.Settled()
	}
	return endOfTime
}

func (st *state) allServing() bool { return !slices.Contains(st.stores, nil) }

// storesChanged reports whether a store has opened or closed since the state was drafted.
func (st *state) storesChanged() bool {
	for i, d := range st.live {
		if d.Store() != st.stores[i] {
			return true
		}
	}
	return false
}

// view reads the facts of a slot. It allocates only if no other slot has had the same.
func (st *state) view(slot ais.Slot) *View {
	position := st.memo.Position(slot)
	awaited := st.awaited(slot)
	key := make(viewKey, 0, 512)
	key = key.withPosition(position, len(st.live))
	key = key.with(uint64(slices.Index(st.disks, awaited) + 1))
	disks := make([]stored, 0, 4)
	for i, d := range st.live {
		disks = append(disks, st.read(d, slot))
		key = key.withDisk(&disks[i])
	}

	st.mu.RLock()
	v := st.shared[string(key)]
	st.mu.RUnlock()
	if v != nil {
		return v
	}
	verdict := claims.Judge(st.facts(position, awaited != nil, disks))
	v = newView(st, verdict, awaited, slices.Clone(disks))
	st.mu.Lock()
	st.shared[string(key)] = v
	st.mu.Unlock()
	return v
}
