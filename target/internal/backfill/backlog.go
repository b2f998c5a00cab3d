package backfill

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/claims"
)

// backlog is what a target lacks under one map.
type backlog struct {
	// interrupted means that the search met another map. due is then incomplete, and the other fields are empty.
	interrupted bool
	lacking     bool
	// due leaves out the slots for which the target only stands in: the absent node either returns or is marked out.
	due      *ais.SlotSet
	outdated []ais.Slot // invariant: none of them is due
}

func (b backlog) caughtUp() bool { return !b.interrupted && b.due.Count() == 0 && len(b.outdated) == 0 }

// findBacklog visits all slots.
func (r *Runner) findBacklog(ctx context.Context, m *cmap.Map) backlog {
	found := backlog{due: &ais.SlotSet{}}
	inUse := countSet(r.opt.Buckets.Counts())
	most := max(1, inUse.Highest())
	for _, slot := range r.opt.Scope {
		r.opt.Budget.Visit(ctx)
		r.opt.Slots.ReleaseOldMap(slot)
		v := r.opt.Disks.View(slot, most)
		if v.Map != m {
			return backlog{interrupted: true, due: found.due}
		}
		outdated := v.Outdated.Overlaps(inUse) && !v.Dormant()
		if outdated {
			found.outdated = append(found.outdated, slot)
		}
		lacks := v.Lacks(inUse)
		if lacks == claims.None {
			continue
		}
		found.lacking = true
		if !outdated && v.Position.Rank < most && lacks.Overlaps(claims.Above(v.Unfilled(inUse))) {
			found.due.Add(slot)
		}
	}
	return found
}

func countSet(counts []int) claims.Counts {
	set := claims.None
	for _, copies := range counts {
		set = set.Union(claims.Only(copies))
	}
	return set
}
