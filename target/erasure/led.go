package erasure

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
)

// LedFrom returns a page of the sets that this node leads, in order of id: up to limit sets whose ids are at least from.
// A shorter page is the last.
func (s *Sets) LedFrom(from ais.SetID, limit int) []ais.SetID {
	sets := slices.DeleteFunc(s.backlog.inheritedSets(), func(set ais.SetID) bool { return set < from })
	for _, shelf := range *s.shelves.Load() {
		sets = appendLed(sets, shelf, from, limit)
	}
	slices.Sort(sets)
	sets = slices.Compact(sets)
	return sets[:min(limit, len(sets))]
}

// appendLed appends up to limit sets whose first shard is on a shelf, from an id on.
func appendLed(sets []ais.SetID, shelf Shelf, from ais.SetID, limit int) []ais.SetID {
	for listed := range shelf.Folder.From(ais.VolumeID(from)) {
		if limit <= 0 {
			break
		}
		if set, i := listed.Volume.Shard(); i == 0 {
			sets = append(sets, set)
			limit--
		}
	}
	return sets
}

// Leads reports whether the first shard of a set is on this node. Of a set whose rebuild waits for room, that is the
// first shard that is left.
func (s *Sets) Leads(set ais.SetID) bool {
	_, first := s.shelfOf(set.Volume(0))
	return first || s.backlog.inherits(set)
}

// BodySize returns the size of the bodies of a set that has a shard on this node.
func (s *Sets) BodySize(set ais.SetID) (int64, error) { return s.sizeOf(disktime.Upkeep, set) }

// Free removes this node's shards of those sets that no store needs, without waiting for shard maintenance. It returns
// the sets of which shards are still here.
func (s *Sets) Free(ctx context.Context, sets []ais.SetID) (kept []ais.SetID) {
	here := func() []ais.SetID {
		return slices.DeleteFunc(slices.Clone(sets), func(set ais.SetID) bool { return !s.holdsAny(set) })
	}
	if held := here(); len(held) > 0 {
		if _, _, err := s.free(ctx, s.opt.Map(), held); err != nil {
			s.log.Debug("cannot free coded sets yet", "err", err)
		}
	}
	return here()
}

func (s *Sets) holdsAny(set ais.SetID) bool {
	k, m, _ := set.Shape()
	for i := range k + m {
		if _, ok := s.shelfOf(set.Volume(i)); ok {
			return true
		}
	}
	return false
}
