package control

import (
	"slices"

	"github.com/ais/ais"
)

// The control state knows this much of the job that rolls a bucket back.
const (
	RollbackKind     = "rollback"
	RollbackSnapshot = "snapshot" // the parameter that names its snapshot
)

// KindBucketCut is the kind of BucketCut.
const KindBucketCut Kind = "bucket.cut"

// BucketCut gives a bucket a new cut without a snapshot. A rollback tells by it which versions are newer than itself.
type BucketCut struct {
	ID ais.BucketID `json:"id"`
}

// Kind implements Command.
func (BucketCut) Kind() Kind { return KindBucketCut }

func (BucketCut) check() error { return nil }

func (c BucketCut) apply(next *View, _ ais.ControlIndex) (Result, error) {
	return changeKeepingRevision(next, c.ID, func(b *ais.Bucket) error {
		if err := CheckRollback(b); err != nil {
			return err
		}
		return addCut(next, b)
	})
}

// Rollback returns the oldest unfinished rollback of a bucket, or nil.
func (v *View) Rollback(id ais.BucketID) *Xaction {
	i := slices.IndexFunc(v.xactions, func(x *Xaction) bool {
		return x.Kind == RollbackKind && x.Scope.Bucket == id && !x.State.Finished()
	})
	if i < 0 {
		return nil
	}
	return v.xactions[i]
}

// CheckRollback refuses a bucket that cannot be rolled back. It is part of apply.
func CheckRollback(b *ais.Bucket) error {
	if IsRemoved(b) {
		return ais.NounErrorf(ais.NotFound, ais.NounBucket, "the bucket was removed")
	}
	return checkHistory(b, "rollbacks")
}
