package volume

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// The notice that a data shard was released voids its older location lists, which an index rebuild would otherwise
// apply. It is needed while a volume has such a list, and no longer. So the index notes each volume that has a dead list
// of a shard, whether vacuum has copied the list, dropped it, or found it twice. The note goes when the volume's file is
// durably gone, and the notice with the last note. A rebuild meets every list, and so writes the same notes.
//
// Where lists may lie that the index has not met, a note stands for them: on a damaged or partly vacuumed volume, or on
// uncountedVolumes.

// uncountedVolumes stands for all volumes that a release without these notes has left.
const uncountedVolumes ais.VolumeID = 0

const (
	notesAtOnce   = 32   // in one batch: writers wait behind it
	noteBatchMost = 1024 // between two vacuums
)

// removal is a volume whose notes are still to be deleted. It mirrors an entry of removedVolumes.
type removal struct {
	volume ais.VolumeID
	after  ais.VolumeID // it counts as removed once all volumes up to this one are
	next   ais.VolumeID // the notes of the shards before this one are gone
}

func deadListKey(shard, in ais.VolumeID) []byte {
	return appendID(appendID([]byte{spaceDeadList}, shard), in)
}

func deadListsIn(volume ais.VolumeID) []byte { return appendID([]byte{spaceDeadListIn}, volume) }

// setDeadList writes or deletes the note that a volume has a dead list of a shard.
func (b *batch) setDeadList(shard, in ais.VolumeID, has bool) {
	b.setMember(deadListKey(shard, in), has)
	b.setMember(appendID(deadListsIn(in), shard), has)
}

// noteIfList notes that a copy of a system record in a volume is dead, if the record is a location list.
func (b *batch) noteIfList(m *move, in ais.VolumeID) error {
	if m.rec.Type != format.TypeSystem {
		return nil
	}
	y, err := format.DecodeSystem(m.system)
	if err == nil && y.Kind == format.SystemPlaces {
		b.setDeadList(y.Volume, in, true)
	}
	return err
}

// reviewNotice drops the notice of a shard if nothing is left for it to void. The batch must read its own writes.
func (b *batch) reviewNotice(shard ais.VolumeID) error {
	_, noticed, err := b.systemRowAt(noticeKey(shard))
	if err != nil || !noticed || b.shard(shard).Exists {
		return err
	}
	needed := false
	prefix := appendID([]byte{spaceDeadList}, shard)
	err = b.s.forKeys(b.r, prefix, successor(bytes.Clone(prefix)), func(_, _ []byte) (bool, error) {
		needed = true
		return false, nil
	})
	if err != nil || needed {
		return err
	}
	unread := b.s.uncounted(nil)
	if unread != nil {
		b.setDeadList(shard, unread.id, true)
		return nil
	}
	return b.dropSystem(noticeKey(shard))
}

// noteRemoval has the notes of a volume deleted whose file is durably gone.
func (b *batch) noteRemoval(r removal) {
	b.key = appendID(removedVolumes.prefix(), r.volume)
	b.val = appendID(b.val[:0], r.after)
	b.set()
	b.s.cold.removals = append(b.s.cold.removals, r)
}

func (s *Store) loadRemovals() error {
	return s.forPrefix(s.db, removedVolumes.prefix(), func(k, v []byte) error {
		if len(v) != 8 {
			return s.indexError(ais.Errorf(ais.Corrupt, "cannot decode the removed volume %x", k))
		}
		s.cold.removals = append(s.cold.removals, removal{volume: lastID(k), after: ais.VolumeID(binary.BigEndian.Uint64(v))})
		return nil
	})
}

// dropNotices deletes the notes of removed volumes, and the notices that only they have kept. It runs on the vacuum's
// goroutine, so no copy of a list is on its way into the index.
func (s *Store) dropNotices() error {
	c := &s.cold
	for range noteBatchMost {
		oldest := s.volumes.oldest()
		i := slices.IndexFunc(c.removals, func(r removal) bool { return r.after < oldest && s.file(r.volume) == nil })
		if i < 0 || s.stopping.Err() != nil {
			return nil
		}
		r := c.removals[i]
		shards, err := s.listedFrom(deadListsIn(r.volume), r.next, notesAtOnce)
		if err != nil {
			return s.readError(err)
		}
		last := len(shards) < notesAtOnce
		err = s.commitFunc(func(b *batch) error {
			for _, shard := range shards {
				b.setDeadList(shard, r.volume, false)
				if err := b.reviewNotice(shard); err != nil {
					return err
				}
			}
			if last {
				b.key = appendID(removedVolumes.prefix(), r.volume)
				b.del()
			}
			return nil
		})
		switch {
		case err != nil:
			return err
		case last:
			c.removals = slices.Delete(c.removals, i, i+1)
		default:
			c.removals[i].next = shards[len(shards)-1]
		}
	}
	wake(c.wake)
	return nil
}

// forNotices calls fn for each data shard that has a notice.
func (ix *index) forNotices(fn func(shard ais.VolumeID) error) error {
	return ix.forListed([]byte{spaceSystem, byte(format.SystemVolumeGone)}, firstShard, func(shard ais.VolumeID) (bool, error) {
		return true, fn(shard)
	})
}

// reviewNotices ends a rebuild, which has also applied the notices that were dropped but not yet vacuumed.
func (s *Store) reviewNotices() error {
	m := &migration{batch: s.newBatch(true)}
	defer m.close()
	err := s.forNotices(func(shard ais.VolumeID) error {
		if err := m.reviewNotice(shard); err != nil {
			return err
		}
		return m.commitIfFull()
	})
	if err != nil {
		return err
	}
	return s.indexError(m.commit())
}

// noteUncounted keeps the notices of all shards that the index knows, now and in future, until the present volumes are gone.
func (m *migration) noteUncounted() error {
	note := func(shard ais.VolumeID) error {
		m.setDeadList(shard, uncountedVolumes, true)
		if err := m.ctx.Err(); err != nil {
			return err
		}
		return m.commitIfFull()
	}
	files := m.s.fileList()
	if len(files) > 0 {
		m.noteRemoval(removal{volume: uncountedVolumes, after: files[len(files)-1].id})
	}
	if err := m.s.forNotices(note); err != nil {
		return err
	}
	return m.s.forShards(m.s.db, 0, func(shard ais.VolumeID, _ shardRow) (bool, error) { return true, note(shard) })
}
