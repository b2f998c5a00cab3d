package recode

import (
	"cmp"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/shard"
)

// A set is compacted when more than vacuum.garbage of it is waste. These lower thresholds apply in special cases.
const (
	wasteThorough = 0.10 // in a requested vacuum
	wasteShort    = 0.04 // while a disk of the owner is short of space
)

// idleAfter is how long a set without deletes must be unchanged before it is replaced. Until then, replicas may still
// be pointing their rows into it.
const idleAfter = 10 * time.Minute

// Every set costs files and index rows, and every part of an upload makes one. Merging writes the data a
// second time, so an owner merges small sets only while it has many.
const (
	smallBody = 16 << 20
	smallKept = 8192
)

type shape struct{ data, parity int }

func shapeOf(set ais.SetID) shape {
	data, parity, _ := set.Shape()
	return shape{data, parity}
}

// footprint is the size of all files of a set whose bodies have a size.
func (s shape) footprint(body int64) int64 {
	return int64(s.data+s.parity) * (&shard.Header{Size: body}).FileSize()
}

// set is what its owner knows about a coded set.
type set struct {
	id         ais.SetID
	size       int64 // of each body
	bucket     ais.BucketID
	live, dead int64        // bytes, summed over all stores
	busyOn     ais.NodeID   // a target that has yet to point rows into it, or 0
	users      []ais.NodeID // the targets that refer to it
	tainted    bool         // it has a record that no store points to; only a pass that erases finds that out
	history
}

// history is what the owner remembers of a set between surveys.
type history struct {
	changed time.Time // when its live bytes were first seen as they are now
	moved   bool      // its records were given a new location, so it is expected to go
	rests   time.Time // it could not be compacted, and is not due before this time
	futile  goal      // since it last changed, compacting it for this goal was found to gain nothing
}

func (s *set) footprint() int64 { return shapeOf(s.id).footprint(s.size) }

func (s *set) small() bool { return s.size < smallBody }

// inTransition reports whether a set is about to change or go, of which no store would tell.
func (s *set) inTransition() bool { return s.moved || s.busyOn != 0 || s.live == 0 }

// urgency orders the sets that an owner remembers. One that was moved holds up all others.
func (s *set) urgency() float64 {
	switch {
	case s.moved:
		return 2
	case s.futile != goal{}:
		return -1
	}
	return waste(s, 0)
}

// bucket is the policy of a bucket.
type bucket struct {
	shape      shape // zero: plain copies
	copies     int   // of each entry
	converting bool
	auto       bool
}

// goal says where the records of some sets are to go.
type goal struct {
	bucket  ais.BucketID
	shape   shape // zero: into volumes
	copies  int
	must    bool           // the sets have another shape, so they go whatever that gains
	mayStay bool           // while the cluster is too small for the new shape, they are not turned into copies
	eager   bool           // the new shape is wider, and any gain is worth the work
	auto    bool           // the bucket has that policy
	under   ais.MapVersion // another map may allow other sets
}

// rules select sets.
type rules struct {
	now      time.Time
	under    ais.MapVersion
	buckets  func(ais.BucketID) (bucket, bool)
	convert  ais.BucketID // if set, only the sets of this bucket that its policy excludes
	garbage  float64      // vacuum.garbage
	thorough bool
	short    bool
	crowded  bool // the owner has more than smallKept small sets
	auto     autoRules
}

// group is sets that may be merged, the most wasteful first.
type group struct {
	goal goal
	sets []*set
}

// choose returns the sets that are worth compacting or have the wrong shape.
func (r *rules) choose(all []*set) (groups []group) {
	for _, s := range all {
		g, ok := r.goalOf(s)
		if !ok || !r.wants(s, g) || r.now.Before(s.rests) && !r.thorough {
			continue
		}
		i := slices.IndexFunc(groups, func(x group) bool { return x.goal == g })
		if i < 0 {
			i, groups = len(groups), append(groups, group{goal: g})
		}
		groups[i].sets = append(groups[i].sets, s)
	}
	// A set that gained nothing by itself may still fill up the new set of others.
	groups = slices.DeleteFunc(groups, func(g group) bool {
		return !r.thorough && !slices.ContainsFunc(g.sets, func(s *set) bool { return s.futile != g.goal })
	})
	for _, g := range groups {
		order := func(s *set) float64 {
			if s.futile == g.goal {
				return 0
			}
			return waste(s, g.goal.copies)
		}
		slices.SortStableFunc(g.sets, func(a, b *set) int { return cmp.Compare(order(b), order(a)) })
	}
	return groups
}

func (r *rules) wants(s *set, g goal) bool {
	return g.must || g.eager || s.tainted || r.surplus(s) || waste(s, g.copies) > r.threshold(s)
}

// wantsOnceIdle reports whether a set is to be compacted at the latest when it has not changed for idleAfter.
func (r *rules) wantsOnceIdle(s *set) bool {
	idle := *s
	idle.changed = time.Time{}
	g, ok := r.goalOf(&idle)
	return ok && r.wants(&idle, g)
}

// surplus reports whether a set is to be merged with others however full it is.
func (r *rules) surplus(s *set) bool {
	return r.crowded && s.small() && r.now.Sub(s.changed) >= idleAfter
}

// goalOf reports false for a set that is to be left alone.
func (r *rules) goalOf(s *set) (goal, bool) {
	b, ok := r.buckets(s.bucket)
	own := shapeOf(s.id)
	g := goal{bucket: s.bucket, shape: b.shape, copies: b.copies, must: b.shape != own, under: r.under}
	switch {
	case !ok || s.busyOn != 0 || s.live == 0:
		return g, false
	case r.convert != 0:
		return g, s.bucket == r.convert && g.must
	case b.converting: // its entries may not have the copies yet that the new shape needs
		g.shape, g.must = own, false
	case b.auto:
		return r.autoGoalOf(s, g)
	}
	g.mayStay = own.parity == g.shape.parity && own.data < g.shape.data // like interim sets, they lack only data shards
	return g, g.shape != shape{} || s.tainted                           // without a conversion, each store copies its records out by itself
}

// waste estimates the part of a set that compacting it would free. It errs on the high side if replicas are missing.
func waste(s *set, copies int) float64 {
	own := shapeOf(s.id)
	needed := float64(s.live) / float64(max(copies, own.parity+1)) * float64(own.data+own.parity) / float64(own.data)
	return max(0, 1-needed/float64(s.footprint()))
}

// garbageIn estimates the bytes that compacting some groups would free.
func (r *rules) garbageIn(groups []group) (bytes int64) {
	for _, g := range groups {
		for _, s := range g.sets {
			part := waste(s, g.goal.copies)
			if !g.goal.must && s.futile != g.goal && part > r.threshold(s) {
				bytes += int64(part * float64(s.footprint()))
			}
		}
	}
	return bytes
}

func (r *rules) threshold(s *set) float64 {
	deleted := s.dead > 0 || s.moved
	switch {
	case r.short && deleted:
		return min(r.garbage, wasteShort)
	case r.thorough:
		return min(r.garbage, wasteThorough)
	case deleted || r.now.Sub(s.changed) >= idleAfter:
		return r.garbage
	}
	return 1 // a new set has only padding, and may be merged with the next ones
}

// gains reports whether replacing sets by so many bytes is worth the work. Every compaction that it allows lowers use
// or the number of sets, so compactions come to an end.
func (r *rules) gains(sets []*set, bytes int64) bool {
	if slices.ContainsFunc(sets, func(s *set) bool { return s.tainted }) {
		return true
	}
	if len(sets) > 1 && slices.ContainsFunc(sets, r.surplus) && bytes <= footprintOf(sets)+footprintOf(sets)/16 {
		return true
	}
	least := 0.0
	for _, s := range sets {
		least += float64(s.footprint()) * min(r.threshold(s), wasteThorough) / 2
	}
	return float64(footprintOf(sets)-bytes) > least
}

func footprintOf(sets []*set) (bytes int64) {
	for _, s := range sets {
		bytes += s.footprint()
	}
	return bytes
}
