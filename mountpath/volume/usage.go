package volume

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
)

// The index has one usage row for each bucket and slot that holds anything. A batch changes it together with the rows that it
// counts, so the two agree after any crash.

// Usage returns what a bucket holds in some slots. It reads at most one row per slot.
func (s *Store) Usage(bucket ais.BucketID, slots *ais.SlotSet) (ais.Usage, error) {
	if err := s.enter(); err != nil {
		return ais.Usage{}, err
	}
	defer s.leave()
	it, err := s.usageRows(bucket)
	if err != nil {
		return ais.Usage{}, s.readError(err)
	}
	sum, err := s.sumUsage(it, slots)
	return sum, s.readError(err)
}

// RunningUsage is Usage for a caller that asks repeatedly. The store keeps the sum up to date, and reads no rows while the
// bucket is asked for with the same slots. The caller must not modify slots afterwards.
func (s *Store) RunningUsage(bucket ais.BucketID, slots *ais.SlotSet) (ais.Usage, error) {
	if err := s.enter(); err != nil {
		return ais.Usage{}, err
	}
	defer s.leave()
	sum, err := s.usage.get(s, bucket, slots)
	return sum, s.readError(err)
}

func (ix *index) usageRows(bucket ais.BucketID) (kv.Iterator, error) {
	prefix := appendBucket(nil, spaceUsage, bucket)
	it, err := ix.db.NewIter(prefix, successor(bytes.Clone(prefix)))
	return it, ix.indexError(err)
}

// sumUsage adds up the rows of some slots, and closes the iterator.
func (ix *index) sumUsage(it kv.Iterator, slots *ais.SlotSet) (sum ais.Usage, err error) {
	for valid := it.First(); valid && err == nil; valid = it.Next() {
		if slots.Has(usageAt(it.Key()).slot) {
			var u ais.Usage
			u, err = decodeUsage(it.Value())
			sum.Add(u)
		}
	}
	return sum, ix.indexError(errors.Join(err, it.Close()))
}

// runningSums holds the sums of RunningUsage: at most one per bucket, and none for an empty bucket.
type runningSums struct {
	starting sync.Mutex // held while a sum is read from the index; taken before mu
	mu       sync.Mutex // held while a batch with usage rows is committed
	sums     map[ais.BucketID]*runningSum
}

type runningSum struct {
	ais.Usage
	slots   *ais.SlotSet
	partial bool // it has only the changes since its rows began to be read
}

func (r *runningSums) get(s *Store, bucket ais.BucketID, slots *ais.SlotSet) (ais.Usage, error) {
	if u, ok := r.known(bucket, slots); ok {
		return u, nil
	}
	r.starting.Lock()
	defer r.starting.Unlock()
	if u, ok := r.known(bucket, slots); ok {
		return u, nil
	}
	// Each batch is either visible to the iterator or added to the new sum.
	sum := &runningSum{slots: slots, partial: true}
	r.mu.Lock()
	if r.sums == nil {
		r.sums = map[ais.BucketID]*runningSum{}
	}
	r.sums[bucket] = sum
	it, err := s.usageRows(bucket)
	r.mu.Unlock()
	var stored ais.Usage
	if err == nil {
		stored, err = s.sumUsage(it, slots)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	sum.Add(stored)
	sum.partial = false
	if err != nil || sum.Usage == (ais.Usage{}) {
		delete(r.sums, bucket)
	}
	return sum.Usage, err
}

func (r *runningSums) known(bucket ais.BucketID, slots *ais.SlotSet) (ais.Usage, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	sum := r.sums[bucket]
	if sum == nil || sum.partial || sum.slots != slots && *sum.slots != *slots {
		return ais.Usage{}, false
	}
	sum.slots = slots
	return sum.Usage, true
}

// commit commits a batch and adds its changes to the sums, in one step.
func (r *runningSums) commit(b kv.Batch, changes map[bucketSlot]ais.Usage) error {
	if len(changes) == 0 {
		return b.Commit(pebble.NoSync)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := b.Commit(pebble.NoSync); err != nil {
		return err
	}
	for at, change := range changes {
		if sum := r.sums[at.bucket]; sum != nil && sum.slots.Has(at.slot) {
			if sum.Add(change); !sum.partial && sum.Usage == (ais.Usage{}) {
				delete(r.sums, at.bucket)
			}
		}
	}
	clear(changes)
	return nil
}

// bucketSlot names a usage row.
type bucketSlot struct {
	bucket ais.BucketID
	slot   ais.Slot
}

func usageKey(b []byte, at bucketSlot) []byte {
	return binary.BigEndian.AppendUint16(appendBucket(b, spaceUsage, at.bucket), uint16(at.slot))
}

func usageAt(key []byte) bucketSlot {
	return bucketSlot{ais.BucketID(binary.BigEndian.Uint64(key[1:])), ais.Slot(binary.BigEndian.Uint16(key[9:]))}
}

func appendUsage(b []byte, u ais.Usage) []byte {
	for _, n := range [...]int64{u.Objects, u.Versions, u.DeleteMarkers, u.Bytes, u.UploadBytes} {
		b = binary.AppendUvarint(b, uint64(n))
	}
	if u.ReleasedBytes != 0 || u.SavedBytes != 0 {
		b = binary.AppendUvarint(b, uint64(u.ReleasedBytes))
	}
	if u.SavedBytes != 0 {
		b = binary.AppendUvarint(b, uint64(u.SavedBytes))
	}
	return b
}

func decodeUsage(v []byte) (ais.Usage, error) {
	d := decoder{b: v}
	u := ais.Usage{Objects: int64(d.uvarint()), Versions: int64(d.uvarint()), DeleteMarkers: int64(d.uvarint()),
		Bytes: int64(d.uvarint()), UploadBytes: int64(d.uvarint())}
	if len(d.b) > 0 {
		u.ReleasedBytes = int64(d.uvarint())
	}
	if len(d.b) > 0 {
		u.SavedBytes = int64(d.uvarint())
	}
	if d.bad {
		return ais.Usage{}, ais.Errorf(ais.Corrupt, "malformed usage row of %d bytes", len(v))
	}
	return u, nil
}

// usage is what an entry adds (sign +1) or removes (-1). Objects are counted where the current row of a key comes or goes.
func (r *row) usage(sign int64) ais.Usage {
	switch {
	case r.stub():
		return ais.Usage{Versions: sign, Bytes: sign * r.Size, ReleasedBytes: sign * r.Size}
	case r.live():
		return ais.Usage{Versions: sign, Bytes: sign * r.Size, SavedBytes: sign * r.Saved}
	case r.Kind == rowMarker:
		return ais.Usage{DeleteMarkers: sign}
	}
	return ais.Usage{}
}

// count notes a change of usage, which commit writes.
func (b *batch) count(slot ais.Slot, bucket ais.BucketID, change ais.Usage) {
	if b.counted == nil {
		b.counted = map[bucketSlot]ais.Usage{}
	}
	at := bucketSlot{bucket, slot}
	change.Add(b.counted[at])
	b.counted[at] = change
}

// writeUsage adds the changed usage rows to the batch.
func (b *batch) writeUsage() error {
	for at, u := range b.counted {
		if u == (ais.Usage{}) {
			continue
		}
		b.key = usageKey(b.key[:0], at)
		var room cachedRow
		v, err := b.s.readRow(b.s.db, b.key, &room)
		if err != nil {
			return err
		}
		if len(v) > 0 {
			stored, err := decodeUsage(v)
			if err != nil {
				return b.s.indexError(err)
			}
			u.Add(stored)
		}
		if u == (ais.Usage{}) {
			b.del()
			continue
		}
		b.val = appendUsage(b.val[:0], u)
		b.set()
	}
	return nil
}

// scanFunc calls fn for every index row whose key begins with prefix.
type scanFunc func(prefix []byte, fn func(k, v []byte) error) error

// recount computes the usage rows from the entries and parts, one bucket at a time, and passes each to emit.
func (s *Store) recount(scan scanFunc, emit func(bucketSlot, ais.Usage) error) error {
	counts := map[ais.BucketID]map[ais.Slot]ais.Usage{}
	add := func(bucket ais.BucketID, slot ais.Slot, u ais.Usage) {
		if counts[bucket] == nil {
			counts[bucket] = map[ais.Slot]ais.Usage{}
		}
		u.Add(counts[bucket][slot])
		counts[bucket][slot] = u
	}
	note := func(bucket ais.BucketID) { add(bucket, 0, ais.Usage{}) }
	err := scan([]byte{spacePart}, func(k, v []byte) error {
		p, err := decodePartRow(v)
		if err != nil {
			return err
		}
		u, ok, err := s.uploadAt(s.db, ais.WriteID(k[1:17]))
		if ok {
			add(u.Bucket, u.Slot, ais.Usage{UploadBytes: p.Size})
		}
		return err
	})
	if err = errors.Join(err, s.forBuckets(spaceCurrent, note), s.forBuckets(spaceVersion, note)); err != nil {
		return err
	}
	for _, bucket := range slices.Sorted(maps.Keys(counts)) {
		entry := func(k, v []byte) error {
			x, err := decodeRow(v)
			u, name := x.usage(+1), k[9:]
			if k[0] == spaceCurrent {
				u.Objects = 1
			} else {
				name, _, _ = cutEscaped(name)
			}
			add(bucket, s.opt.Slot(bucket, string(name)), u)
			return err
		}
		if err := errors.Join(scan(appendBucket(nil, spaceCurrent, bucket), entry), scan(appendBucket(nil, spaceVersion, bucket), entry)); err != nil {
			return err
		}
		for _, slot := range slices.Sorted(maps.Keys(counts[bucket])) {
			if u := counts[bucket][slot]; u != (ais.Usage{}) {
				if err := emit(bucketSlot{bucket, slot}, u); err != nil {
					return err
				}
			}
		}
		delete(counts, bucket)
	}
	return nil
}

// countUsage is the migration step that writes the usage rows.
func (m *migration) countUsage() error {
	return m.s.recount(m.scan, func(at bucketSlot, u ais.Usage) error {
		return m.put(usageKey(nil, at), appendUsage(nil, u))
	})
}

// checkUsage compares the usage rows and the running sums with a recount. No batch may be committed meanwhile.
func (s *Store) checkUsage() error {
	scan := func(prefix []byte, fn func(k, v []byte) error) error { return s.forPrefix(s.db, prefix, fn) }
	stored := map[bucketSlot]ais.Usage{}
	err := scan([]byte{spaceUsage}, func(k, v []byte) (err error) {
		stored[usageAt(k)], err = decodeUsage(v)
		return err
	})
	if err != nil {
		return err
	}
	s.usage.mu.Lock()
	defer s.usage.mu.Unlock()
	sums := map[ais.BucketID]ais.Usage{}
	err = s.recount(scan, func(at bucketSlot, want ais.Usage) error {
		if got := stored[at]; got != want {
			return fmt.Errorf("bucket %d, slot %d: the usage row has %+v, a recount gives %+v", at.bucket, at.slot, got, want)
		}
		delete(stored, at)
		if sum := s.usage.sums[at.bucket]; sum != nil && sum.slots.Has(at.slot) {
			want.Add(sums[at.bucket])
			sums[at.bucket] = want
		}
		return nil
	})
	if err != nil {
		return err
	}
	if len(stored) > 0 {
		return fmt.Errorf("usage rows of empty slots: %+v", stored)
	}
	for bucket, sum := range s.usage.sums {
		if !sum.partial && sum.Usage != sums[bucket] {
			return fmt.Errorf("bucket %d: the running sum is %+v, a recount gives %+v", bucket, sum.Usage, sums[bucket])
		}
	}
	return nil
}
