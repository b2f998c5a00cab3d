package control

import (
	"testing"

	"github.com/ais/ais"
)

func TestCopyCountsFollowTheBuckets(t *testing.T) {
	v := withBuckets(t, 0, 0)
	step := func(c Command, plain uint32, most int) *ais.Bucket {
		t.Helper()
		next, result, err := v.Apply(v.index+1, c)
		if err != nil {
			t.Fatal(err)
		}
		v = next
		data, err := EncodeSnapshot(v)
		if err != nil {
			t.Fatal(err)
		}
		loaded, err := DecodeSnapshot(data)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range []*View{v, loaded} {
			if v.PlainCopyCounts() != plain || v.CopiesMost() != most {
				t.Fatalf("after %+v: got counts %b, at most %d, want %b and %d", c, v.PlainCopyCounts(), v.CopiesMost(), plain, most)
			}
		}
		return result.Bucket
	}
	step(BucketCreate{ais.Bucket{Name: "one", Policy: "copies=1"}}, 1<<1, 2)
	first := *step(BucketCreate{ais.Bucket{Name: "first", Policy: "copies=3"}}, 1<<1|1<<3, 3)
	second := step(BucketCreate{ais.Bucket{Name: "second", Policy: "ec=4+2"}}, 1<<1|1<<3, 3)
	first.Policy = "copies=4"
	changed := step(BucketUpdate{Bucket: first}, 1<<1|1<<3, 4)
	second = step(BucketDelete{ID: second.ID, Revision: second.Revision}, 1<<1|1<<3, 4)
	step(BucketDeleted{ID: second.ID, Revision: second.Revision}, 1<<1, 4)
	changed = step(BucketDelete{ID: changed.ID, Revision: changed.Revision}, 1<<1, 4)
	step(BucketDeleted{ID: changed.ID, Revision: changed.Revision}, 1<<1, 2)
}
