package diskset

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/claims"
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
	return w.step(ctx, st, slots, claims.Occasion{Next: st.next(), Replaced: true})
}

// EstimateRest tells the account of each disk how many bytes backfill and resilver have yet to bring.
func (s *Set) EstimateRest() {
	st := s.views.current()
	inUse := s.opt.Buckets.InUse()
	tallies := make([]slotTally, len(st.live))
	for _, slot := range s.opt.Scope {
		v := st.view(slot)
		for i := range tallies {
			tallies[i].add(v.Verdict, i, inUse)
		}
	}
	for i, store := range st.stores {
		if store != nil {
			store.Space().SetRest(tallies[i].lackingBytes(store.Stats().Live))
		}
	}
}

// slotTally counts the slots of one disk. It leaves out the empty ones, which a repair finishes first.
type slotTally struct{ complete, lacking int64 }

func (t *slotTally) add(v *claims.Verdict, disk int, inUse claims.Counts) {
	due := v.Roles[disk].Lacks().Union(v.Gains(disk))
	switch {
	case due.Overlaps(v.Member.Intersect(inUse)):
		t.lacking++
	case v.Disks[disk].Held.Overlaps(inUse):
		t.complete++
	}
}

// lackingBytes takes the lacking slots to be as large as the others.
func (t *slotTally) lackingBytes(liveBytes int64) int64 {
	return t.lacking * (liveBytes / max(1, t.complete))
}
