package volume

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/volume/format"
)

// CompleteLists rewrites the location lists that lack record heads, so that recovery no longer needs their shards. It
// skips a list whose shard is unreadable, or for which the disk has no room. pace gets an estimate of the bytes that the
// next list reads. It may wait, and its error ends the work.
func (s *Store) CompleteLists(ctx context.Context, pace func(context.Context, int64) error) error {
	if !s.writesHeads() {
		return nil
	}
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	for _, f := range s.codedList() {
		if f.leaving.Load() || s.deferred.hasShard(f.id) {
			continue
		}
		err := s.forLists(placesKey(nil, f.id), func(y *format.System, lsn ais.LSN) error {
			if y.HasHeads {
				return nil
			}
			span := int64(y.End-y.Places[0]) * format.Align
			if err := pace(ctx, min(span, int64(len(y.Places))*ais.InlineMax)); err != nil {
				return err
			}
			return s.completeList(f, y, lsn)
		})
		skipped := slices.Contains([]ais.Kind{ais.Unavailable, ais.NotFound, ais.Corrupt, ais.Exhausted}, ais.KindOf(err))
		if err != nil && !skipped {
			return err
		}
	}
	return nil
}

// completeList writes a list of the shard f again, with the same LSN and with heads.
func (s *Store) completeList(f *file, y *format.System, lsn ais.LSN) error {
	if !f.acquire() {
		return nil
	}
	defer f.release()
	all, err := s.readList(y, lsn)
	if err != nil {
		return err
	}
	y.SetHeads(recordsOfList(all))
	room, err := s.space.Reserve(space.Client, int64(len(y.Heads)), "rewriting location lists")
	if err != nil {
		return err
	}
	defer room.Release()
	s.placing.RLock()
	defer s.placing.RUnlock()
	if f.leaving.Load() { // vacuum may have dropped the list, which must not come back
		return nil
	}
	return s.submit(s.systemOpAt(y, lsn))
}

// addsHeads reports whether y has heads that the indexed copy of the same list lacks.
func addsHeads(y *format.System, indexed *systemRow) bool {
	if !y.HasHeads {
		return false
	}
	old, err := format.DecodeSystem(indexed.Payload)
	return err == nil && !old.HasHeads
}
