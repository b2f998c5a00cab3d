package volume

import (
	"errors"

	"github.com/ais/ais"
)

// SlotBytes calls visit with the bytes of a bucket's objects and parts in each slot that has any, erasure-coded ones included.
// It reads one row of the index for each.
func (s *Store) SlotBytes(bucket ais.BucketID, visit func(slot ais.Slot, bytes int64)) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	it, err := s.usageRows(bucket)
	if err != nil {
		return s.readError(err)
	}
	for valid := it.First(); valid && err == nil; valid = it.Next() {
		var u ais.Usage
		u, err = decodeUsage(it.Value())
		visit(usageAt(it.Key()).slot, u.Bytes+u.UploadBytes-u.ReleasedBytes-u.SavedBytes)
	}
	return s.readError(s.indexError(errors.Join(err, it.Close())))
}
