package volume

import (
	"errors"
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// ShardRef is a data shard that holds live records of a store.
type ShardRef struct {
	Volume ais.VolumeID
	Bucket ais.BucketID
	Live   int64 // bytes
}

// ShardRefs lists the data shards that the store's objects depend on. A full disk has millions: see ShardRefsFrom.
func (s *Store) ShardRefs() []ShardRef {
	refs, _ := s.ShardRefsFrom(0, math.MaxInt) // an error means that the store has stopped
	return refs
}

// ShardRefsFrom is a page of ShardRefs in order of id: up to limit shards whose ids are at least from. A shorter page is the last.
func (s *Store) ShardRefsFrom(from ais.VolumeID, limit int) ([]ShardRef, error) {
	return unlessAbandoned(s, func() (refs []ShardRef, err error) {
		err = s.forShards(s.db, from, func(id ais.VolumeID, row shardRow) (bool, error) {
			if row.inUse() && row.Bucket != 0 && len(refs) < limit {
				refs = append(refs, ShardRef{id, row.Bucket, row.Live})
			}
			return len(refs) < limit, nil
		})
		return refs, s.readError(err)
	})
}

// CodedTotal sums the ShardRefs of one bucket and code.
type CodedTotal struct {
	Bucket       ais.BucketID
	Data, Parity int
	Shards       int64
	Live         int64 // bytes
}

// CodedTotals returns the sums of ShardRefs, in no order. It does not wait for the disk.
func (s *Store) CodedTotals() (totals []CodedTotal) {
	for code, sum := range s.shards.totals() {
		if sum.inUse > 0 && code.bucket != 0 && code.anySet() != 0 {
			totals = append(totals, CodedTotal{Bucket: code.bucket, Data: int(code.data), Parity: int(code.parity), Shards: sum.inUse, Live: sum.live})
		}
	}
	return totals
}

// TakeShrunkSets returns how many live bytes the store has lost in each coded set since the last call. all is false if
// there were too many sets to remember.
func (s *Store) TakeShrunkSets() (sets map[ais.SetID]int64, all bool) { return s.shards.takeShrunk() }

// ShardLost marks all records in a data shard as damaged, so that LostItems lists them for repair.
func (s *Store) ShardLost(v ais.VolumeID) {
	if !v.Coded() {
		return
	}
	_ = s.commitFunc(func(b *batch) error { // an error means that the store has stopped
		row := b.shard(v)
		row.Lost = row.Exists
		return nil
	})
}

// hasReturned reports whether a place in a lost shard can be read after all. The mark stays, because shadows depend on it.
func (s *Store) hasReturned(p place) bool {
	return p.Volume.Coded() && s.opt.Shards.ReadShard(p.Volume, make([]byte, 1), p.Off) == nil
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
	f := newShardFile(nil, shards, v)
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
