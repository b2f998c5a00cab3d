package erasure

import (
	"context"
	"slices"

	"github.com/ais/ais"
)

// A node that is being decommissioned has no lease, so it frees no set. It passes its shards on, and their new holders
// free them. That fails for a damaged shard, and nobody rebuilds one whose set the others have freed.

// NoneIntact reports whether all shards here are damaged, if there are any.
func (s *Sets) NoneIntact() bool {
	if s.opened() != nil {
		return false
	}
	for _, shelf := range *s.shelves.Load() {
		for set := range setsIn(shelf.Folder, 0) {
			if intact, _ := shelf.Folder.Of(set); intact != 0 {
				return false
			}
		}
	}
	return true
}

// AllAbandoned is Abandoned for all sets of which something lies here.
func (s *Sets) AllAbandoned(ctx context.Context) bool {
	for from := ais.SetID(0); ; {
		sets, next := pageOfSets(*s.shelves.Load(), from, setsAtOnce)
		if len(sets) == 0 {
			return true
		}
		needed, silent := s.askReferrers(ctx, s.opt.Map(), sets, s.opt.Self)
		if len(silent) > 0 || slices.Contains(needed, true) {
			return false
		}
		if next == 0 {
			return true
		}
		from = next
	}
}
