package diskset

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/holding"
)

// Holdings is View with the records that the disks have now. It is slower, because it is not cached.
func (s *Set) Holdings(slot ais.Slot) *View { return s.views.current().view(slot) }

// FlushCopies must precede the word that this target replaces a former replica.
func (s *Set) FlushCopies(ctx context.Context) { s.claims.flushCopies(ctx) }

// Release drops the former replicas of slots whose successors have replaced this target under a map. It does nothing once
// a newer map is in use, under which they might count on this target again.
func (s *Set) Release(ctx context.Context, m *cmap.Map, slots []ais.Slot) error {
	w := s.claims
	w.writing.Lock()
	defer w.writing.Unlock()
	w.mapping.Lock()
	defer w.mapping.Unlock()
	st := w.views.current()
	if st.m != m || st.unsettled() || st.anyReturning() || !st.allServing() {
		return ais.Errorf(ais.Unavailable, "the map or the mountpaths have changed")
	}
	for i, d := range st.live {
		for _, slot := range slots {
			d.backfilled.Forget(slot)
		}
		d.backfilled.Save(st.stores[i])
	}
	return w.step(ctx, st, slots, holding.Occasion{Next: st.next(), Replaced: true})
}

// EstimateRest tells the account of each disk how many bytes backfill and resilver have yet to bring. It takes the lacking
// slots to be as large as the others.
func (s *Set) EstimateRest() {
	st := s.views.current()
	inUse := s.opt.Buckets.InUse()
	complete := make([]int64, len(st.live))
	lacking := make([]int64, len(st.live))
	for _, slot := range s.opt.Scope {
		v := st.view(slot)
		served := v.Member.Intersect(inUse)
		for i, role := range v.Roles {
			switch {
			case role.Lacks().Union(v.Gains(i)).Overlaps(served):
				lacking[i]++
			case role.InSync.Overlaps(served) || v.Disks[i].Held.Overlaps(inUse):
				complete[i]++
			}
		}
	}
	for i, store := range st.stores {
		if store != nil {
			slotBytes := store.Stats().Live / max(1, complete[i])
			store.Space().SetRest(lacking[i] * slotBytes)
		}
	}
}
