package volume

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// WriteBareLists has new location lists omit the record heads, as releases up to 0.3.0 did. Only tests call it, to make old data.
func (s *Store) WriteBareLists(on bool) { s.bareLists.Store(on) }

// CompleteLists rewrites the location lists that lack record heads, so that recovery no longer needs their shards. It
// skips a list whose shard is unreadable, or for which the disk has no room. pace gets an estimate of the bytes that the
// next list reads. It may wait, and its error ends the work.
func (s *Store) CompleteLists(ctx context.Context, pace func(context.Context, int64) error) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	for from := firstShard; from != 0; {
		ids, err := s.listedFrom(shardsBare.prefix(), from, 1)
		if err != nil || len(ids) == 0 {
			return s.readError(err)
		}
		err = s.completeListsOf(ctx, ids[0], pace)
		skipped := slices.Contains([]ais.Kind{ais.Unavailable, ais.NotFound, ais.Corrupt, ais.Exhausted}, ais.KindOf(err))
		if err != nil && !skipped {
			return err
		}
		from = ids[0] + 1
	}
	return nil
}

func (s *Store) completeListsOf(ctx context.Context, shard ais.VolumeID, pace func(context.Context, int64) error) error {
	if s.shards.isLeaving(shard) || s.deferred.hasShard(shard) {
		return nil
	}
	err := s.forLists(placesKey(nil, shard), func(y *format.System, lsn ais.LSN) error {
		if y.HasHeads {
			return nil
		}
		span := int64(y.End-y.Places[0]) * format.Align
		if err := pace(ctx, min(span, int64(len(y.Places))*ais.InlineMax)); err != nil {
			return err
		}
		return s.completeList(y, lsn)
	})
	if err != nil {
		return err
	}
	return s.commitFunc(func(b *batch) error {
		row := b.shard(shard)
		row.Bare = false
		return s.forLists(placesKey(nil, shard), func(y *format.System, _ ais.LSN) error {
			row.Bare = row.Exists && (row.Bare || !y.HasHeads)
			return nil
		})
	})
}

// completeList writes a list again, with the same LSN and with heads.
func (s *Store) completeList(y *format.System, lsn ais.LSN) error {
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
	return s.rewriteList(y, lsn)
}

// rewriteList writes another copy of a location list, unless vacuum has dropped the list. The pin keeps the shard's row, and
// with it the notice of a release, until the index knows of the copy.
func (s *Store) rewriteList(y *format.System, lsn ais.LSN) error {
	if !s.shards.pin(y.Volume) {
		return nil
	}
	defer s.shards.unpin(y.Volume)
	listed, err := s.isKey(s.db, systemKey(nil, y, lsn))
	if err != nil || !listed {
		return s.readError(err)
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
