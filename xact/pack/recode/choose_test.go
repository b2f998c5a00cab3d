package recode

import (
	"testing"
	"time"

	"github.com/ais/ais"
)

func TestSmallSetsAreMergedOnlyWhenMany(t *testing.T) {
	r := &rules{now: time.Now(), garbage: 0.25, buckets: func(ais.BucketID) (bucket, bool) { return bucket{shape: shape{2, 1}, copies: 2}, true }}
	var all []*set
	for i := range uint64(smallKept + 1) {
		all = append(all, &set{id: ais.MakeSetID(i, 2, 1), size: 4 << 20, bucket: 1, live: 16 << 20})
	}
	var round sweep
	count := func(sets []*set) {
		for _, s := range sets {
			round.pass([]ais.SetID{s.id}, false, []*set{s})
		}
		r.crowded = round.crowded()
	}
	count(all[1:])
	if got := r.choose(all[1:]); len(got) != 0 {
		t.Errorf("%d full sets are rewritten", len(got[0].sets))
	}
	count(all[:1])
	all[0].changed = r.now
	if got := r.choose(all); len(got) != 1 || len(got[0].sets) != smallKept {
		t.Fatal("want one group of all sets but the new one")
	}
	if !r.gains(all[1:3], footprintOf(all[1:3])) || r.gains(all[1:2], footprintOf(all[1:2])) {
		t.Error("want two sets merged, and one left alone")
	}
}
