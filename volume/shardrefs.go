package volume

import (
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/volume/format"
)

// ShardRef is a data shard that holds live records of a store.
type ShardRef struct {
	Volume ais.VolumeID
	Bucket ais.BucketID
	Live   int64 // bytes
}

// ShardRefs lists the data shards that the store's objects depend on.
func (s *Store) ShardRefs() (refs []ShardRef) {
	for _, f := range s.codedList() {
		row, _ := f.known()
		s.systemMu.RLock()
		bucket, ok := s.system.packed[f.id]
		s.systemMu.RUnlock()
		if ok && (row.Count > 0 || s.deferred.hasShard(f.id)) {
			refs = append(refs, ShardRef{f.id, bucket, row.Live})
		}
	}
	return refs
}

// ShardRefsFrom is a page of ShardRefs in order of id: up to limit shards whose ids are at least from. A shorter page is the last.
func (s *Store) ShardRefsFrom(from ais.VolumeID, limit int) ([]ShardRef, error) {
	refs := slices.DeleteFunc(s.ShardRefs(), func(ref ShardRef) bool { return ref.Volume < from })
	return refs[:min(limit, len(refs))], nil
}

// CodedTotal sums the ShardRefs of one bucket and code.
type CodedTotal struct {
	Bucket       ais.BucketID
	Data, Parity int
	Shards       int64
	Live         int64 // bytes
}

// CodedTotals returns the sums of ShardRefs, in no order.
func (s *Store) CodedTotals() (totals []CodedTotal) {
	for _, ref := range s.ShardRefs() {
		set, _ := ref.Volume.Shard()
		data, parity, _ := set.Shape()
		at := slices.IndexFunc(totals, func(t CodedTotal) bool { return t.Bucket == ref.Bucket && t.Data == data && t.Parity == parity })
		if at < 0 {
			at = len(totals)
			totals = append(totals, CodedTotal{Bucket: ref.Bucket, Data: data, Parity: parity})
		}
		totals[at].Shards++
		totals[at].Live += ref.Live
	}
	return totals
}

// ShardLost marks all records in a data shard as damaged, so that LostItems lists them for repair.
func (s *Store) ShardLost(v ais.VolumeID) {
	if f := s.file(v); f != nil {
		s.hurt(f, span{0, 1 << 62})
	}
}

// WalkShard calls visit with the slot and stamp of each record in a data shard whose body has the given size, until
// visit returns false. Extents have a zero stamp.
func WalkShard(shards Shards, v ais.VolumeID, size int64, visit func(ais.Slot, ais.Stamp) bool) error {
	return walkShard(shards, v, size, func(rec *format.Record, _ place) bool { return visit(rec.Slot, rec.Modified) })
}

// WalkReferences is WalkShard with the bucket of each record, and a reference to it.
func WalkReferences(shards Shards, v ais.VolumeID, size int64, visit func(ais.BucketID, Packed) bool) error {
	return walkShard(shards, v, size, func(rec *format.Record, at place) bool {
		return visit(rec.Bucket, Packed{Slot: rec.Slot, Reference: referenceTo(rec, at)})
	})
}

func walkShard(shards Shards, v ais.VolumeID, size int64, visit func(rec *format.Record, at place) bool) error {
	v, size, err := recordsOf(shards, v, size)
	if err != nil {
		return err
	}
	f := newFile(nil, "", v, v, format.ClassShard)
	f.reading.Store(newHandle(shardFile{shards: shards, id: v}))
	w := &window{f: f, to: headerEnd + size, size: windowSize, strict: true}
	for off := int64(headerEnd); off < w.to; {
		rec, _, err := w.record(off, false)
		if errors.Is(err, errNoRecord) {
			padding := make([]byte, format.Align)
			if err = f.readFull(padding, off); err == nil && slices.Max(padding) != 0 {
				err = ais.Errorf(ais.Corrupt, "shard %s: no record at offset %d", v, off)
			}
			return err
		}
		if err != nil || !visit(&rec, place{Volume: v, Off: off, Size: rec.Size()}) {
			return err
		}
		off += rec.Size()
	}
	return nil
}

// VolumeOf returns the volume or data shard that holds an item's record, or 0 if the item has been replaced.
func (s *Store) VolumeOf(it Item) (ais.VolumeID, error) {
	if err := s.enter(); err != nil {
		return 0, err
	}
	defer s.leave()
	p, ok, err := s.itemPlace(&it)
	if !ok {
		return 0, s.readError(err)
	}
	return p.Volume, nil
}
