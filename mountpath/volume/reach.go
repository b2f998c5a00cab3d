package volume

import (
	"encoding/binary"
	"errors"
	"maps"
	"slices"

	"github.com/ais/ais"
)

// Reach tells which stamps and bucket ids a store has seen. It is valid during the call of Options.Opened.
type Reach struct{ s *Store }

// bucketSpaces are the key spaces in which a bucket has rows as long as the store has a record of it.
func bucketSpaces() []byte { return []byte{spaceCurrent, spaceVersion, spaceTomb, spaceUpload} }

// Newest returns the highest modified stamp that the commit watermarks and the replayed records show. It reads nothing,
// so it may miss the last second of writes. Created stamps do not count: those of paired buckets are above all maps.
func (r Reach) Newest() (newest ais.Stamp) {
	t := r.s.slots
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, st := range t.digests {
		newest = slices.MaxFunc([]ais.Stamp{newest, st.newest, st.Stable}, ais.Stamp.Compare)
	}
	return newest
}

// HighestBucket returns the highest id of a bucket that has a record, or 0.
func (r Reach) HighestBucket() (highest ais.BucketID, err error) {
	for _, space := range bucketSpaces() {
		it, err := r.s.db.NewIter([]byte{space}, []byte{space + 1})
		if err != nil {
			return highest, err
		}
		if it.Last() {
			highest = max(highest, ais.BucketID(binary.BigEndian.Uint64(it.Key()[1:])))
		}
		if err := errors.Join(it.Error(), it.Close()); err != nil {
			return highest, err
		}
	}
	return highest, nil
}

// Buckets returns the buckets with records that have an id from first on, and those with an object that was modified
// from a stamp on. It reads a row for each such object.
func (r Reach) Buckets(first ais.BucketID, from ais.Stamp) ([]ais.BucketID, error) {
	found := map[ais.BucketID]bool{}
	var errs []error
	for _, space := range bucketSpaces() {
		errs = append(errs, r.s.forBuckets(space, func(id ais.BucketID) {
			if id >= first {
				found[id] = true
			}
		}))
	}
	for _, k := range r.slotsFrom(from) {
		end := successor([]byte{spaceLog, byte(k.slot >> 8), byte(k.slot), k.copies})
		errs = append(errs, r.s.forRange(logKey(nil, k.slot, k.copies, from), end, func(_, v []byte) error {
			if len(v) >= bucketKeyBytes && v[0] == logEntry {
				found[ais.BucketID(binary.BigEndian.Uint64(v[1:]))] = true
			}
			return nil
		}))
	}
	return slices.Sorted(maps.Keys(found)), errors.Join(errs...)
}

// slotsFrom returns the slots in which Newest finds a stamp from one on.
func (r Reach) slotsFrom(from ais.Stamp) (keys []slotKey) {
	t := r.s.slots
	t.mu.Lock()
	defer t.mu.Unlock()
	for k, st := range t.digests {
		if !st.newest.Less(from) || !st.Stable.Less(from) {
			keys = append(keys, k)
		}
	}
	return keys
}
