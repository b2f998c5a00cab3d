package volume

import (
	"github.com/ais/ais"
)

// These calls are for a reader of a whole store, which opens it and does not run it.

// Buckets returns the buckets of which the store has versions or delete markers. One may be listed twice.
func (s *Store) Buckets() (ids []ais.BucketID, err error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	for _, space := range []byte{spaceCurrent, spaceVersion} {
		if err := s.forBuckets(space, func(id ais.BucketID) { ids = append(ids, id) }); err != nil {
			return nil, s.readError(err)
		}
	}
	return ids, nil
}

// PositionOf returns where the bytes of a version begin, for reading in the order of the disk. It reads only the index.
func (s *Store) PositionOf(it *Item) (Position, error) {
	if err := s.enter(); err != nil {
		return Position{}, err
	}
	defer s.leave()
	x, _, _, _, err := s.find(s.db, nil, it.Bucket, it.Name, it.Version)
	if err != nil || x.Kind != rowCommit {
		return Position{x.Place.Volume, x.Place.Off}, s.readError(err)
	}
	first, _, err := s.extentAt(s.db, x.First, 0)
	return Position{first.Place.Volume, first.Place.Off}, s.readError(err)
}

// FinishDrops removes the remaining rows of the slots that were given up. Afterwards no read depends on Options.Slot.
func (s *Store) FinishDrops() error {
	for {
		slot, left := s.drops.first(nil)
		if !left {
			return nil
		}
		if err := s.clear(slot); err != nil {
			return err
		}
	}
}
