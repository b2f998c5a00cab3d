package restorecheck

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// storeSet reads the result of Storage.Stores as one replica.
type storeSet []Store

// split reports whether the replica is on several disks. Each can lose its last records, so the replica's newest record
// says nothing of the earlier ones.
func (s storeSet) split() bool { return len(s) > 1 }

// incomplete reports whether keys are missing because a coded set is unreadable.
func (s storeSet) incomplete() bool {
	anyBucket := func(ais.BucketID) bool { return true }
	return slices.ContainsFunc(s, func(st Store) bool { return st.Incomplete(anyBucket) })
}

// digest has the first store's watermark. Equal sums mean equal records, but equal records may have different sums.
func (s storeSet) digest(k slotKey) volume.Digest {
	total := s[0].SlotDigest(k.Slot, k.Copies)
	for _, st := range s[1:] {
		d := st.SlotDigest(k.Slot, k.Copies)
		total.Count += d.Count
		total.Sum[0] += d.Sum[0]
		total.Sum[1] += d.Sum[1]
	}
	return total
}

func (s storeSet) newest(k slotKey) (newest ais.Stamp, _ error) {
	for _, st := range s {
		stamp, err := st.Newest(k.Slot, k.Copies)
		if err != nil {
			return ais.Stamp{}, err
		}
		newest = later(newest, stamp)
	}
	return newest, nil
}

// log lists up to limit records after a stamp, oldest first. A record is listed even if another store has replaced it.
func (s storeSet) log(k slotKey, after ais.Stamp, limit int) (all []record, more bool, _ error) {
	for _, st := range s {
		items, cut, err := st.Log(k.Slot, k.Copies, after, limit)
		if err != nil {
			return nil, false, err
		}
		all = append(all, recordsOf(items)...)
		more = more || cut
	}
	slices.SortStableFunc(all, func(a, b record) int { return a.Stamp.Compare(b.Stamp) })
	all = slices.Compact(all)
	return firstOf(all, limit), more || len(all) > limit, nil
}
