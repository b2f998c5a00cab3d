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
		switch {
		case undoKeepsOriginals(b, x, now):
			exempt += x.Progress.Bytes
		case snapshotKeepsOriginals(b, x):
			lasting[b.ID] = max(lasting[b.ID], x.Progress.Bytes)
		}
	}
	for _, bytes := range lasting {
		exempt += bytes
	}
	return min(exempt, q.Bytes, u.Bytes)
}

// ExemptsFromQuota reports whether QuotaExempt still needs the record of a job.
func ExemptsFromQuota(v *View, x *Xaction, now time.Time) bool {
	if x.Kind != RollbackKind || x.Progress.Bytes == 0 {
		return false
	}
	b, ok := v.BucketByID(x.Scope.Bucket)
	if !ok || b.Quota().Bytes == 0 && v.LimitedOwner(b) == nil {
		return false
	}
	return undoKeepsOriginals(b, x, now) || snapshotKeepsOriginals(b, x)
}

func undoKeepsOriginals(b *ais.Bucket, rollback *Xaction, now time.Time) bool {
	return !rollback.State.Finished() || now.Sub(time.UnixMilli(rollback.Ended)) < b.Undo()+freeingDelay
}

func snapshotKeepsOriginals(b *ais.Bucket, rollback *Xaction) bool {
	snapshot, err := b.Snapshot(rollback.Parameters[RollbackSnapshot])
	return err == nil && snapshot.CreatedUnix <= rollback.Created
}
