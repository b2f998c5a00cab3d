package volume

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// loadShards reads the totals, the shards that are leaving or lost, and the volumes whose notes are left.
func (s *Store) loadShards() error {
	var loaded shardChanges
	loaded.init()
	sums, err := s.storedSums(s.db)
	if err != nil {
		return err
	}
	loaded.sums = sums
	for _, list := range []workList{shardsLeaving, shardsLost} {
		err := s.forListed(list.prefix(), 0, func(id ais.VolumeID) (bool, error) {
			row, err := s.shardAt(s.db, id)
			loaded.rows[id] = &shardChange{now: row}
			return true, s.indexError(err)
		})
		if err != nil {
			return err
		}
	}
	s.shards.publish(&loaded)
	return s.loadRemovals()
}

// forgetReleased deletes the rows that were kept for the readers of a past life.
func (b *batch) forgetReleased() error {
	return b.s.forListed(shardsLeaving.prefix(), 0, func(id ais.VolumeID) (bool, error) {
		if !b.shard(id).Released {
			return true, nil
		}
		return true, b.forgetShard(id)
	})
}

// countIndex derives the totals and work lists anew, after a release that does not keep them has used the index. It reads
// no volume, and takes the place of loadShards.
//
// Such a release drops volRow.Counted from every volume whose records it indexes, in the same batch, and from all others
// before it serves. Only the batches after the count set it again, so an interrupted count begins again.
func (s *Store) countIndex(ctx context.Context) error {
	s.opt.Logger.Info("counting the index once, because an earlier release has used it", "mountpath", s.opt.Mountpath)
	m := &migration{batch: s.newBatch(false), ctx: ctx}
	defer m.close()
	if err := m.b.DeleteRange([]byte{spaceShardSum}, []byte{spaceCountedEnd}, nil); err != nil {
		return s.indexError(err)
	}
	for _, step := range []func(*migration) error{(*migration).countShards, (*migration).noteUncounted, (*migration).listUnclosed} {
		err := step(m)
		if ctx.Err() != nil { // not an index error, which would start a rebuild
			return ais.Errorf(ais.Canceled, "counting the index: %w", ctx.Err())
		}
		if err != nil {
			return s.indexError(err)
		}
	}
	return s.indexError(m.commit())
}

// countShards completes the row of each shard from its lists, and commits it as a new one.
func (m *migration) countShards() error {
	s := m.s
	return s.forShards(s.db, 0, func(id ais.VolumeID, row shardRow) (bool, error) {
		row.Deferred = s.deferred.hasShard(id)
		err := s.forLists(placesKey(nil, id), func(y *format.System, _ ais.LSN) error {
			row.Bucket = y.Bucket
			row.Bare = row.Bare || !y.HasHeads
			return nil
		})
		if err != nil {
			return false, err
		}
		m.shards.init()
		m.shards.rows[id] = &shardChange{now: row}
		notice, released, err := m.systemRowAt(noticeKey(id))
		if err == nil && released {
			err = m.resumeRelease(id, notice.LSN)
		}
		if err != nil {
			return false, err
		}
		return m.ctx.Err() == nil, m.commitIfFull()
	})
}

func (m *migration) listUnclosed() error {
	return m.scan([]byte{spaceUploadID}, func(k, v []byte) error {
		u, err := decodeUploadRow(v)
		if err != nil || !u.unclosed() {
			return err
		}
		return m.put(unclosedKey(ais.WriteID(k[1:])), nil)
	})
}
