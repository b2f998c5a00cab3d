package control

import (
	"slices"

	"github.com/ais/ais"
)

const removedMax = 4096 // the oldest are forgotten

// Removed reports whether the state records the removal of a bucket. Only that allows a target to drop its objects:
// a bucket that is merely unknown may be in a newer state than this one.
func (v *View) Removed(id ais.BucketID) bool {
	_, exists := v.BucketByID(id)
	return !exists && slices.Contains(v.gone, id)
}

// removeBucket takes an empty bucket out of the state.
func (v *View) removeBucket(id ais.BucketID) {
	its := func(b *ais.Bucket) bool { return b.ID == id }
	v.byName, v.byID = without(v.byName, its), without(v.byID, its)
	if v.level >= levelRemovedBuckets {
		v.gone = slices.Concat(v.gone[max(0, len(v.gone)+1-removedMax):], []ais.BucketID{id})
	}
}
