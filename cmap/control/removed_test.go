package control

import (
	"testing"

	"github.com/ais/ais"
)

func TestOnlyARecordedRemovalCounts(t *testing.T) {
	for _, level := range []uint32{levelRemovedBuckets - 1, levelRemovedBuckets} {
		v := NewView()
		v.level, v.index = level, 9
		for i, c := range []Command{
			BucketCreate{ais.Bucket{Name: "kept"}}, BucketCreate{ais.Bucket{Name: "removed"}},
			BucketDelete{ID: 2, Revision: 2}, BucketDeleted{ID: 2, Revision: 3}, BucketDelete{ID: 1, Revision: 1},
		} {
			if _, err := c.apply(v, ais.ControlIndex(i+1)); err != nil {
				t.Fatal(err)
			}
		}
		v = reread(t, v)
		for id := range ais.BucketID(12) {
			// A node of an older level cannot read a snapshot with the list.
			if got, want := v.Removed(id), id == 2 && level == levelRemovedBuckets; got != want {
				t.Errorf("level %d, bucket %d: got removed %t, want %t", level, id, got, want)
			}
		}
	}
}

func TestTheOldestRemovalsAreForgotten(t *testing.T) {
	v := NewView()
	v.level = levelRemovedBuckets
	for id := range ais.BucketID(removedMax + 1) {
		v.removeBucket(id + 1)
	}
	if v.Removed(1) || !v.Removed(2) || !v.Removed(removedMax+1) {
		t.Errorf("got %d buckets from %d on, want %d from 2 on", len(v.gone), v.gone[0], removedMax)
	}
}
