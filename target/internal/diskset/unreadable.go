package diskset

import (
	"cmp"
	"context"
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// unreadable is the error of a copy that has stored all items except those that are damaged at its source.
type unreadable struct {
	items []volume.Item
	cause error // of the first
}

func (e *unreadable) Error() string { return e.cause.Error() }
func (e *unreadable) Unwrap() error { return e.cause }

// Unreadable returns the items that an error of CopyEach names as damaged at the source.
func Unreadable(err error) []volume.Item {
	var damage *unreadable
	if errors.As(err, &damage) {
		return damage.items
	}
	return nil
}

// isDamage reports whether the source cannot read a record, or lacks one of its extents.
func isDamage(err error) bool { return ais.IsKind(err, ais.Corrupt) || ais.IsKind(err, ais.NotFound) }

// CopyEach copies items one by one after a bulk copy has failed, so that damaged objects do not keep the others from being
// replicated. It skips the rest of a bucket after a few failures of any other kind.
func CopyEach(ctx context.Context, items []volume.Item, copyOne func([]volume.Item) error) (failed error) {
	const failuresMax = 3
	failures := map[ais.BucketID]int{}
	var damage unreadable
	for i := 0; i < len(items) && ctx.Err() == nil; i++ {
		bucket := items[i].Bucket
		if failures[bucket] >= failuresMax {
			continue
		}
		switch err := copyOne(items[i : i+1]); {
		case isDamage(err):
			damage.items = append(damage.items, items[i])
			damage.cause = cmp.Or(damage.cause, err)
		case err != nil:
			failures[bucket]++
			failed = cmp.Or(failed, err)
		}
	}
	failed = cmp.Or(failed, ctx.Err())
	if failed == nil && damage.cause != nil {
		return &damage
	}
	return failed
}
