package volume

import (
	"errors"

	"github.com/ais/ais"
)

// SlotBytes returns the bytes of a bucket's objects and parts in each slot that has any, erasure-coded ones included.
// It reads one row of the index for each.
func (s *Store) SlotBytes(bucket ais.BucketID) (map[ais.Slot]int64, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	it, err := s.usageRows(bucket)
	if err != nil {
		return nil, s.readError(err)
	}
	bytes := map[ais.Slot]int64{}
	for valid := it.First(); valid && err == nil; valid = it.Next() {
		var u ais.Usage
		u, err = decodeUsage(it.Value())
		bytes[usageAt(it.Key()).slot] = u.Bytes + u.UploadBytes - u.ReleasedBytes
	}
	return bytes, s.readError(s.indexError(errors.Join(err, it.Close())))
}
