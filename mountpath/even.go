package mountpath

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/balance"
)

// Evener plans the pins that fill a target's filesystems evenly. One goroutine at a time uses it.
type Evener struct {
	Set     *Set
	Self    ais.NodeID
	Reserve Reserve

	// What the last plan was made for.
	m          *cmap.Map
	aim        *Layout
	counts     uint32
	capacities []int64
}

// Plan returns what to give to Set.Pin, or nil if the aim is even enough or nothing has changed since the last call.
// Bit c of counts says that a bucket has c copies.
//
// It plans nothing while a slot needs a lost mountpath, which should find the slot's order as it was when it returns,
// unless a disk is so full that the repair might not end otherwise.
func (e *Evener) Plan(ctx context.Context, a *Arrangement, m *cmap.Map, counts uint32) Pinning {
	shares := e.Set.Shares()
	if shares.Unknown {
		return nil
	}
	var paths []*Path
	for _, id := range a.Aim.Members {
		paths = append(paths, a.Path(id))
	}
	if len(filesystems(paths)) < 2 || len(a.Returning) > 0 || slices.ContainsFunc(paths, func(p *Path) bool { return p.Err() != nil }) {
		return nil
	}
	if len(a.Missed) > 0 && !slices.ContainsFunc(paths, func(p *Path) bool { return p.Space.Tight() }) {
		return nil
	}
	if slices.ContainsFunc(paths, func(p *Path) bool { return p.size.Load() == 0 }) {
		e.Set.Usage(ctx, a.Paths)
	}
	t := &balance.Target{Disks: make([]int, len(paths)), Members: len(m.Members())}
	for i, f := range filesystems(paths) {
		if f.size == 0 {
			return nil
		}
		t.Capacities = append(t.Capacities, shares.scale(f.paths[0].Filesystem(), e.Reserve.usable(f.size)))
		for _, p := range f.paths {
			t.Disks[slices.Index(paths, p)] = i
		}
	}
	if m == e.m && a.Aim == e.aim && counts == e.counts && slices.Equal(t.Capacities, e.capacities) {
		return nil
	}
	e.m, e.aim, e.counts, e.capacities = m, a.Aim, counts, t.Capacities
	if counts>>1 == 0 {
		counts = 1<<1 | 1<<2 | 1<<3 // all slots are empty, so they move at no cost before the first bucket fills them
	}
	for copies := 1; copies <= ais.CopiesMax; copies++ {
		if counts&(1<<copies) != 0 {
			t.Counts = append(t.Counts, balance.Count{Copies: copies, Allowed: m.Allowance(e.Self, copies, len(paths))})
		}
	}
	return e.plan(a, m, t, shares)
}

// Begin pins the slots of a set in its first life, and does nothing in any other. No store may have been opened: nothing
// is stored then, so the slots need no move, and the first writes and backfills go to the right mountpaths.
func (e *Evener) Begin(ctx context.Context, m *cmap.Map) error {
	if e.Set.Epoch() != 1 {
		return nil
	}
	changes := e.Plan(ctx, e.Set.Arrangement(), m, 0)
	if changes == nil {
		return nil
	}
	return e.Set.update(func(id *identity) {
		id.pin(changes)
		id.moved(complement(&ais.SlotSet{}))
	})
}

// plan completes t with the slots. Until the map settles, only slots that are on their way anyway change their order.
// The others can wait unless it is urgent, but a backfill that does not fit on its disk would keep the map from settling.
func (e *Evener) plan(a *Arrangement, m *cmap.Map, t *balance.Target, shares Shares) Pinning {
	urgent := len(shares.Percent) > 0
	most, astray, changes := t.Counts[len(t.Counts)-1].Copies, a.Astray(), Pinning{}
	var slots []ais.Slot
	for i := range ais.Slots {
		slot := ais.Slot(i)
		rank, settled := m.RankOf(slot, e.Self)
		if rank >= most {
			if a.Aim.pinned.Has(slot) && m.LocalPlace(slot, e.Self, 0) >= most {
				changes[slot] = nil // the target holds nothing of it any more
			}
			continue
		}
		missed := slices.ContainsFunc(a.Missed, func(loss Missed) bool { return loss.Slots.Has(slot) })
		now, cheap := a.LayoutOf(slot), settled >= most || astray.Has(slot) || missed
		_, heavy := slices.BinarySearch(shares.Heavy, slot)
		slots = append(slots, slot)
		t.Slots = append(t.Slots, balance.Slot{Rank: rank, Order: a.Aim.Order(slot), Now: slices.Index(a.Aim.Members, now.Members[now.Order(slot)[0]]),
			Cheap: cheap, Fixed: heavy || !cheap && !urgent && m.Settled() != m.Version()})
	}
	changed := t.Even()
	if len(changed) == 0 {
		return nil
	}
	for _, i := range changed {
		s := &t.Slots[i]
		changes[slots[i]] = a.Aim.pinsFor(slots[i], s.Order[:t.Replicas(s, most)])
	}
	return changes
}
