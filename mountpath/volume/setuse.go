package volume

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/stripe"
	"github.com/ais/ais/mountpath/volume/format"
)

// ShardUse is what a store has in one data shard.
type ShardUse struct {
	Shard      ais.VolumeID
	Bucket     ais.BucketID // 0 once the shard is released
	Live, Dead int64        // bytes of the records in its location lists
	Deferred   bool         // some lists are not applied yet, so Live is too low
}

// ShardUses returns the data shards of a set that a store refers to. A store that cannot read its index gives a deferred one.
func (s *Store) ShardUses(set ais.SetID) (all []ShardUse) {
	unknown := []ShardUse{{Shard: set.Volume(0), Deferred: true}}
	if s.enter() != nil {
		return unknown
	}
	defer s.leave()
	for _, v := range stripe.Volumes(set) {
		if !v.Coded() {
			continue
		}
		row, err := s.shardAt(s.db, v)
		if s.readError(err) != nil {
			return unknown
		}
		if row.Released {
			row.Bucket = 0
		}
		if row.Exists {
			all = append(all, ShardUse{Shard: v, Bucket: row.Bucket, Live: row.Live, Dead: row.dead(), Deferred: row.Deferred})
		}
	}
	return all
}

// LiveIn returns the records in a data shard that a store's index points to, and that begin in the range [from, to).
func (s *Store) LiveIn(ctx context.Context, shard ais.VolumeID, from, to int64) (live []ShardRecord, err error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	if !shard.Coded() || !s.shards.pin(shard) {
		return nil, nil
	}
	defer s.shards.unpin(shard)
	row, err := s.shardAt(s.db, shard)
	if err != nil || row.Count == 0 {
		return nil, s.readError(err)
	}
	err = s.forListRows(placesKey(nil, shard), func(y *format.System, list *systemRow) error {
		if err := ctx.Err(); err != nil {
			return ais.Errorf(ais.Canceled, "list the records of shard %s: %w", shard, err)
		}
		y.Places = slices.DeleteFunc(y.Places, func(at uint32) bool { return int64(at)*format.Align < from || int64(at)*format.Align >= to })
		if len(y.Places) == 0 {
			return nil
		}
		listed, err := s.recordsOf(y, list)
		if err != nil {
			return err
		}
		for _, x := range listed {
			ok, err := s.pointsAt(s.db, &move{rec: x.rec, meta: x.meta, from: x.at})
			if err != nil {
				return s.readError(err)
			}
			if ok {
				live = append(live, ShardRecord{Shard: shard, Off: x.at.Off, Size: x.at.Size, HeadLen: int32(x.at.HeadLen), Slot: x.rec.Slot})
			}
		}
		return nil
	})
	return live, err
}

// ShardSize returns the body size that suits a filesystem. Compacting a set needs room for one more shard on each of its
// disks, which the reserve of a full disk must cover.
func (s *Store) ShardSize() int64 {
	c := Config{VolumeSize: format.VolumeMax}
	return c.volumeSize(s.space.Total())
}

// UnpackNext copies the records of one data shard that does not match a bucket's policy into the volumes of its store.
// It returns their size, and false if there is no such shard. The lowest id comes first, so all stores leave the same sets.
func UnpackNext(ctx context.Context, stores []*Store, bucket ais.BucketID, policy ais.Policy) (bytes int64, found bool, err error) {
	var (
		next ShardRef
		in   *Store
	)
	for _, s := range stores {
		ref, err := unlessAbandoned(s, func() (ShardRef, error) { return s.firstOutside(bucket, policy) })
		if err != nil {
			return 0, false, err
		}
		if ref.Volume != 0 && (in == nil || ref.Volume < next.Volume) {
			next, in = ref, s
		}
	}
	if in == nil {
		return 0, false, nil
	}
	if err := in.Vacuum(ctx, next.Volume, func(int64) {}); err != nil {
		return 0, true, err
	}
	return next.Live, true, nil
}

// firstOutside returns the first data shard of a bucket whose code is not that of a policy, or the zero value.
func (s *Store) firstOutside(bucket ais.BucketID, policy ais.Policy) (ShardRef, error) {
	var firsts []ais.VolumeID
	for code, sum := range s.shards.totals() {
		matches := int(code.data) == policy.Data && int(code.parity) == policy.Parity
		if code.bucket != bucket || matches || sum.inUse == 0 {
			continue
		}
		ids, err := s.listedFrom(inUsePrefix(code), 0, 1)
		if err != nil {
			return ShardRef{}, s.readError(err)
		}
		firsts = append(firsts, ids...)
	}
	if len(firsts) == 0 {
		return ShardRef{}, nil
	}
	first := slices.Min(firsts)
	row, err := s.shardAt(s.db, first)
	return ShardRef{first, bucket, row.Live}, s.readError(err)
}

// FullestFirst orders stores by the space that they will have after a vacuum. Erasure coding must take them in this order:
// its shards go to all disks, so a full disk that it did not relieve would soon stop it.
func FullestFirst[Disk any](stores iter.Seq2[Disk, *Store]) iter.Seq2[Disk, *Store] {
	type measured struct {
		disk  Disk
		store *Store
		room  int64
	}
	var all []measured
	for d, s := range stores {
		all = append(all, measured{d, s, s.space.Room(space.Reclaim) + s.Stats().Dead})
	}
	slices.SortStableFunc(all, func(a, b measured) int { return cmp.Compare(a.room, b.room) })
	return func(yield func(Disk, *Store) bool) {
		for _, x := range all {
			if !yield(x.disk, x.store) {
				return
			}
		}
	}
}
