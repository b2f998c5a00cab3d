package diskset

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
)

// relinks keeps a revived disk from becoming in sync while it points into coded sets that were freed. Its stamps
// equal those of an intact copy, so a backfill or a resilver would copy nothing, and then release that copy.
type relinks struct {
	opt      *Options
	views    *views
	revivals *revivals

	repairing longLock
	last      atomic.Pointer[findings] // nil before the first repair
}

// findings is what the repairs since a revival have found. It is not changed once it is published.
type findings struct {
	revivals uint64 // that had ended before they began
	at       time.Time
	examined ais.SlotSet
	left     map[placed]claims.Counts // records that another copy may yet replace
}

// placed is a slot on one disk.
type placed struct {
	disk ais.MountpathID
	slot ais.Slot
}

// confirmed reports whether a disk's records of some counts may take the place of other copies.
func (r *relinks) confirmed(d *Disk, slot ais.Slot, counts claims.Counts) bool {
	begun := r.revivals.begun.Load()
	if begun == 0 || counts == claims.None {
		return true
	}
	f := r.last.Load()
	current := f != nil && f.revivals == begun && f.examined.Has(slot)
	return current && !f.left[placed{d.Path.ID, slot}].Overlaps(counts)
}

// MayPointIntoFreedSets reports whether a disk has revived records whose references to coded sets are not confirmed yet.
func (s *Set) MayPointIntoFreedSets(d *Disk) bool {
	store := d.Store()
	if store == nil || store.SetsConfirmed() || len(store.CodedTotals()) == 0 {
		return false
	}
	return slices.ContainsFunc(s.opt.Scope, func(slot ais.Slot) bool { return !s.refs.confirmed(d, slot, claims.All) })
}

// repair replaces the records of some slots that point into sets which cannot be confirmed. It does nothing unless
// there was a revival since it has succeeded.
func (r *relinks) repair(ctx context.Context, slots *ais.SlotSet) {
	if r.revivals.begun.Load() == 0 || slots.Count() == 0 {
		return
	}
	r.repairing.Lock()
	defer r.repairing.Unlock()
	revivals := r.revivals.ended.Load()
	old := r.last.Load()
	if old == nil || old.revivals != revivals {
		old = &findings{}
	}
	due := old.due(slots)
	if due.Count() == 0 || !r.views.current().allServing() { // a store that is closed would not be examined
		return
	}

	next := old.without(due)
	next.revivals = revivals
	anyMarked := false
	err := r.opt.Slots.WhileMarked(ctx, func(store *volume.Store, gone bool) {
		anyMarked = true
		for slot := range due.All() {
			r.repairSlot(ctx, store, slot, gone, old, next)
		}
	})
	if err != nil || ctx.Err() != nil {
		return
	}
	if !anyMarked {
		clear(next.left)
		due = &ais.SlotSet{}
		for _, slot := range r.opt.Scope {
			due.Add(slot)
		}
	}
	addAll(&next.examined, due)
	next.at = time.Now()
	r.last.Store(next)
}

// repairSlot heals a slot in a store, and notes what is left. gone says that no marked set can return.
func (r *relinks) repairSlot(ctx context.Context, store *volume.Store, slot ais.Slot, gone bool, old, next *findings) {
	v := r.views.current().view(slot)
	for i, d := range v.Disks {
		if v.store(i) != store || !d.Held.Overlaps(d.Claim.Current) { // outdated records return only by another revival
			continue
		}
		err := r.opt.Slots.Heal(ctx, v.disk(i), slot)
		at := placed{v.disk(i).Path.ID, slot}
		// If all copies point into a set that is gone, every attempt fails, and no copy is worth keeping.
		// While a set may return, no answer is final: the intact copy may be in that set.
		failedAgain := old.left[at] != claims.None && !ais.IsKind(err, ais.Exhausted)
		if gone && (err == nil || failedAgain) {
			continue
		}
		lost := lostCounts(store, slot)
		if lost != claims.None {
			next.left[at] = lost
		}
	}
}

func lostCounts(store *volume.Store, slot ais.Slot) claims.Counts {
	items, err := store.LostItems(slot)
	if err != nil {
		return claims.All
	}
	counts := claims.None
	for i := range items {
		counts = counts.Union(claims.Only(int(items[i].Copies)))
	}
	return counts
}

// due returns those of some slots that are to be repaired now.
func (f *findings) due(slots *ais.SlotSet) *ais.SlotSet {
	due := &ais.SlotSet{}
	for slot := range slots.All() {
		if !f.examined.Has(slot) {
			due.Add(slot)
		}
	}
	if time.Since(f.at) < retryAfter {
		return due
	}
	for at := range f.left {
		if slots.Has(at.slot) {
			due.Add(at.slot)
		}
	}
	return due
}

// without returns a copy in which nothing is left of some slots.
func (f *findings) without(slots *ais.SlotSet) *findings {
	rest := &findings{examined: f.examined, left: map[placed]claims.Counts{}}
	for at, counts := range f.left {
		if !slots.Has(at.slot) {
			rest.left[at] = counts
		}
	}
	return rest
}
