package control

import (
	"slices"
	"time"

	"github.com/ais/ais"
)

// freeingDelay is how long after its period undo may take to free a version.
const freeingDelay = 24 * time.Hour

// QuotaExempt returns the part of u.Bytes, the usage of some buckets, that does not count toward their quota q.
//
// A rollback adds copies of versions that undo or a snapshot keeps, so nobody can make room by deleting the originals.
// The copies are exempt for that long. The targets do not know which versions are copies, so the figure comes from the
// job table. It never exceeds the quota, which bounds what repeated rollbacks can gain.
func QuotaExempt(v *View, q ais.Quota, buckets []*ais.Bucket, u ais.Usage, now time.Time) int64 {
	if q.Bytes == 0 || u.Versions == u.Objects { // without noncurrent versions, no original is left
		return 0
	}
	var exempt int64
	lasting := map[ais.BucketID]int64{} // the largest copy of a snapshot; the smaller ones have been replaced, or may be
	for _, x := range v.xactions {
		if x.Kind != RollbackKind {
			continue
		}
		i := slices.IndexFunc(buckets, func(b *ais.Bucket) bool { return b.ID == x.Scope.Bucket })
		if i < 0 {
			continue
		}
		b := buckets[i]
		snapshot, err := b.Snapshot(x.Parameters[RollbackSnapshot])
		switch {
		case !x.State.Finished() || now.Sub(time.UnixMilli(x.Ended)) < b.Undo()+freeingDelay:
			exempt += x.Progress.Bytes
		case err == nil && snapshot.CreatedUnix <= x.Created:
			lasting[b.ID] = max(lasting[b.ID], x.Progress.Bytes)
		}
	}
	for _, bytes := range lasting {
		exempt += bytes
	}
	return min(exempt, q.Bytes, u.Bytes)
}
