package volume

import (
	"context"

	"github.com/ais/ais"
)

// revive prepares a write for extents from another replica, if its own were given up and the reaper has not come yet.
// Those may be damaged, or in sets that were freed while the disk was away, so they must not replace the new ones.
// They stay only for a reader, and only if their sets are confirmed.
func (s *Store) revive(ctx context.Context, w ais.WriteID) error {
	first, dead, err := s.deadWrite(w)
	if err != nil || !dead {
		return err
	}
	if err := s.reapUnlessRead(ctx, w, first); err != nil {
		return err
	}
	if err := ctx.Err(); err != nil { // the extents may be left without a reader
		return ais.Errorf(ais.Canceled, "remove the old extents of write %s: %w", w, err)
	}
	if err := s.confirmSetsOf(ctx, w); err != nil {
		return err
	}
	trash := writeKey(nil, spaceTrash, w)
	return s.commitFunc(func(b *batch) error {
		left, err := s.isKey(b.r, trash)
		if err != nil || !left {
			return err
		}
		b.setMember(trash, false)
		b.stage(w)
		return nil
	})
}

// deadWrite reports whether a write waits for the reaper, and returns the write that its readers pin.
func (s *Store) deadWrite(w ais.WriteID) (first ais.WriteID, dead bool, err error) {
	value, dead, done, err := get(s.db, writeKey(nil, spaceTrash, w))
	if err == nil && dead {
		copy(first[:], value)
		err = done()
	}
	return first, dead, s.readError(s.indexError(err))
}

// confirmSetsOf fails unless all sets with extents of a write exist. The rows of those extents keep them afterwards.
func (s *Store) confirmSetsOf(ctx context.Context, w ais.WriteID) error {
	sets := map[ais.SetID]bool{}
	err := s.forPrefix(s.db, writeKey(nil, spaceExtent, w), func(_, value []byte) error {
		x, err := decodeExtentRow(value)
		if err == nil && x.Place.Volume.Coded() {
			set, _ := x.Place.Volume.Shard()
			sets[set] = true
		}
		return err
	})
	if err != nil {
		return s.readError(err)
	}
	for set := range sets {
		if err := s.opt.Shards.Hold(ctx, set); err != nil {
			return err
		}
	}
	return nil
}
