package volume

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/mountpath/volume/format"
)

// letGo ends it that the store refers to data shards. The index that needs them no more is durable before anybody hears so.
func (s *Store) letGo(shards []ais.VolumeID) error {
	// The notice voids the lists for good, so no index that a crash can leave may still point into the shards.
	if err := s.flushIndex(); err != nil {
		return err
	}
	var notices []*op
	for _, id := range shards {
		row, err := s.shardAt(s.db, id)
		if err != nil {
			return s.readError(err)
		}
		unused := row.Live == 0 && row.Count == 0
		if err := invariant.Assert(s.opt.Logger, unused, "a shard is released only when no row points into it", "shard", id); err != nil {
			return err
		}
		notices = append(notices, s.systemOp(&format.System{Kind: format.SystemVolumeGone, Volume: id}))
	}
	if err := s.submitAll(notices); err != nil {
		return err
	}
	err := s.commitFunc(func(b *batch) error {
		for _, id := range shards {
			invariant.Mark(s.opt.Logger, invariant.Event{Step: invariant.ShardReleased})
			b.shard(id).Released = true
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := s.flushIndex(); err != nil {
		return err
	}
	for _, id := range shards {
		s.shards.advance(id, releaseEnded)
	}
	s.counters.unshadowed.Add(1)
	return s.removeLetGo()
}

// removeLetGo forgets the data shards that were let go and that nobody reads any more, and finds the next empty ones.
func (s *Store) removeLetGo() error {
	s.shards.endRests()
	unread := s.shards.unread()
	_, wanted := s.shards.wantsEmpties()
	if len(unread) == 0 && wanted == 0 {
		return nil
	}
	var forgotten []Event
	err := s.commitFunc(func(b *batch) error {
		for _, id := range unread {
			forgotten = append(forgotten, Event{Kind: EventVacuumed, Volume: id, Bytes: headerEnd + b.shard(id).Listed})
			if err := b.forgetShard(id); err != nil {
				return err
			}
		}
		return s.findEmpties()
	})
	if err != nil {
		return err
	}
	for _, e := range forgotten {
		s.event(e)
	}
	return nil
}

// forgetShard deletes the row of a released shard.
func (b *batch) forgetShard(id ais.VolumeID) error {
	*b.shard(id) = shardRow{}
	return b.reviewNotice(id)
}

// findEmpties brings more of the empty shards into memory, if there is room. Only the committer calls it.
func (s *Store) findEmpties() error {
	for range 2 { // to the end of the list, and from its start
		from, wanted := s.shards.wantsEmpties()
		if wanted == 0 {
			return nil
		}
		ids, err := s.listedFrom(shardsEmpty.prefix(), from, wanted)
		if err != nil {
			return err
		}
		var next ais.VolumeID
		if len(ids) == wanted {
			next = ids[wanted-1] + 1
		}
		s.shards.addEmpties(ids, next)
	}
	return nil
}

// returningAtOnce bounds the shards of one bucket and code that codedGarbage considers for copying out.
const returningAtOnce = 256

// codedGarbage gives some of the data shards that the store can leave by itself: those in which nothing is live, and those
// of a bucket without erasure coding, if their records fit. Package recode compacts the others.
func (s *Store) codedGarbage() (due []Garbage) {
	for _, id := range s.shards.dueEmpties() {
		due = append(due, Garbage{Volume: id, Dead: 100, Reason: "none of this mountpath's data in the shard is live"})
	}
	if s.opt.Hot == nil {
		return due
	}
	sums := s.shards.totals()
	for _, code := range slices.SortedFunc(maps.Keys(sums), byCode) {
		if sums[code].records > 0 && s.opt.Hot(code.bucket, code.anySet()) {
			more, _ := unlessAbandoned(s, func() ([]Garbage, error) { return s.returning(code) }) // an error stops the store
			due = append(due, more...)
		}
	}
	return due
}

func byCode(a, b codeKey) int {
	return cmp.Or(cmp.Compare(a.bucket, b.bucket), cmp.Compare(a.data, b.data), cmp.Compare(a.parity, b.parity))
}

// anySet returns the id of a set with the code, or 0 if it is no valid code.
func (k codeKey) anySet() ais.SetID {
	if k.data < 1 || k.parity < 1 || k.data+k.parity > ais.ShardsMax || k.parity >= ais.CopiesMax {
		return 0
	}
	return ais.MakeSetID(0, int(k.data), int(k.parity))
}

// returning gives the first shards of a bucket that is no longer erasure-coded.
func (s *Store) returning(code codeKey) (due []Garbage, err error) {
	considered := 0
	err = s.forListed(inUsePrefix(code), 0, func(id ais.VolumeID) (bool, error) {
		if s.shards.isResting(id) || s.deferred.hasShard(id) {
			return true, nil
		}
		row, err := s.shardAt(s.db, id)
		if row.Count > 0 && s.MayGrow(row.Live) == nil {
			due = append(due, Garbage{Volume: id, Dead: 100, Live: row.Live, Reason: "its bucket is no longer erasure-coded"})
		}
		considered++
		return considered < returningAtOnce, err
	})
	return due, s.readError(err)
}
