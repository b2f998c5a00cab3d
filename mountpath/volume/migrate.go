package volume

import (
	"context"
	"encoding/binary"

	"github.com/ais/ais"
)

// migratedVersion is the index version that is converted in place. It lacks the key spaces from spaceDerived on.
const migratedVersion = 2

// migrateIndex converts an index of migratedVersion without reading any volume. It runs after loadIndex and before replay.
//
// The steps only add derived rows, and the version is written last. Pebble persists batches in order, so a crash leaves either
// a complete index of the new version or a valid one of the old. The next attempt discards the rows of the interrupted one,
// because an older build may have changed the index in between.
func (s *Store) migrateIndex(ctx context.Context) error {
	s.opt.Logger.Info("upgrading the index", "mountpath", s.opt.Mountpath, "from", migratedVersion, "to", indexVersion)
	m := &migration{batch: s.newBatch(false), ctx: ctx}
	defer m.close()
	if err := m.b.DeleteRange([]byte{spaceDerived}, []byte{0xff}, nil); err != nil {
		return s.indexError(err)
	}
	for _, step := range []func(*migration) error{
		(*migration).countUsage,
		(*migration).indexChanges,
		(*migration).markTagBacklog,
	} {
		if err := step(m); err != nil {
			if ctx.Err() != nil { // not an index error, which would start a rebuild
				return ais.Errorf(ais.Canceled, "index upgrade: %w", ctx.Err())
			}
			return s.indexError(err)
		}
	}
	if err := m.put(metaKey(), binary.LittleEndian.AppendUint32(nil, indexVersion)); err != nil {
		return err
	}
	if err := m.commit(); err != nil {
		return err
	}
	return s.flushIndex()
}

// migration is the writer that the steps of migrateIndex share.
type migration struct {
	*batch
	ctx context.Context
}

// put writes a row, and commits the batch when it is full. The row may not be readable before the migration ends.
func (m *migration) put(key, value []byte) error {
	m.key, m.val = append(m.key[:0], key...), append(m.val[:0], value...)
	m.set()
	return m.commitIfFull()
}

func (m *migration) commitIfFull() error {
	if int(m.b.Count())+len(m.shards.rows) < replayBatch {
		return nil
	}
	defer m.reset()
	return m.commit()
}

// scan calls fn for every row whose key begins with prefix, until the migration is canceled.
func (m *migration) scan(prefix []byte, fn func(k, v []byte) error) error {
	return m.s.forPrefix(m.s.db, prefix, func(k, v []byte) error {
		if err := m.ctx.Err(); err != nil {
			return err
		}
		return fn(k, v)
	})
}
