package erasure

import (
	"iter"
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/shard"
)

// shardsOn returns the number of shards on some shelves.
func shardsOn(shelves []Shelf) (count int) {
	for _, shelf := range shelves {
		count += shelf.Folder.Len()
	}
	return count
}

// setsIn returns the sets of which a folder has a shard, in order, from an id on.
func setsIn(f *shard.Folder, from ais.SetID) iter.Seq[ais.SetID] {
	return func(yield func(ais.SetID) bool) {
		var last ais.SetID
		for listed := range f.From(ais.VolumeID(from)) {
			set, _ := listed.Volume.Shard()
			_, _, valid := set.Shape()
			if !valid || set == last {
				continue
			}
			if !yield(set) {
				return
			}
			last = set
		}
	}
}

// pageOfSets returns, in order, the next sets of which some shelves have a shard: up to about limit, from an id on. next
// is where the following page begins, or 0 after the last.
func pageOfSets(shelves []Shelf, from ais.SetID, limit int) (sets []ais.SetID, next ais.SetID) {
	share := limit
	if shardsOn(shelves) > limit {
		share = max(1, limit/max(1, len(shelves)))
	}
	end := ais.SetID(math.MaxUint64) // the first set that a shelf had no place for
	for _, shelf := range shelves {
		taken := 0
		for set := range setsIn(shelf.Folder, from) {
			if taken == share || set >= end {
				end = min(end, set)
				break
			}
			sets = append(sets, set)
			taken++
		}
	}
	sets = slices.DeleteFunc(sets, func(set ais.SetID) bool { return set >= end })
	slices.Sort(sets)
	if end != math.MaxUint64 {
		next = end
	}
	return slices.Compact(sets), next
}
