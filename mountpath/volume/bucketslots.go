package volume

import (
	"bytes"
	"errors"

	"github.com/ais/ais"
)

// SlotsWith returns those of some slots in which a bucket has versions, delete markers or open uploads. It reads at most
// one row for each slot, and one for each open upload of the bucket.
func (s *Store) SlotsWith(bucket ais.BucketID, among *ais.SlotSet) (*ais.SlotSet, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	found := &ais.SlotSet{}
	if err := s.addUsedSlots(found, bucket, among); err != nil {
		return nil, s.readError(err)
	}
	if err := s.addUploadSlots(found, bucket, among); err != nil {
		return nil, s.readError(err)
	}
	return found, nil
}

func (ix *index) addUsedSlots(found *ais.SlotSet, bucket ais.BucketID, among *ais.SlotSet) error {
	it, err := ix.usageRows(bucket)
	if err != nil {
		return err
	}
	var key []byte
	for slot := range among.All() {
		key = usageKey(key[:0], bucketSlot{bucket, slot})
		if !it.SeekGE(key) {
			break
		}
		if bytes.Equal(it.Key(), key) {
			found.Add(slot)
		}
	}
	return ix.indexError(errors.Join(it.Error(), it.Close()))
}

// addUploadSlots finds the uploads, which have no usage until a part arrives.
func (s *Store) addUploadSlots(found *ais.SlotSet, bucket ais.BucketID, among *ais.SlotSet) error {
	prefix := appendBucket(nil, spaceUpload, bucket)
	return s.forPrefix(s.db, prefix, func(key, _ []byte) error {
		name, _, ok := cutEscaped(key[len(prefix):])
		if !ok {
			return ais.Errorf(ais.Corrupt, "cannot decode upload key %x", key)
		}
		slot := s.opt.Slot(bucket, string(name))
		if among.Has(slot) {
			found.Add(slot)
		}
		return nil
	})
}
