package recode

import (
	"testing"

	"github.com/ais/ais/xact/pack"
)

func TestFreeingReadsNoShard(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, r *rig) {
		r.delete(func(int) bool { return true })
		r.must(r.compact(thorough()))
		if r.used() != 0 || r.reads != 0 {
			t.Errorf("%d bytes of sets are left after %d reads of shards, want none of either", r.used(), r.reads)
		}
	})
}

func TestCompactionReadsEachLiveRecordOnce(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, r *rig) {
		const live = 18
		r.delete(func(i int) bool { return i%2 == 0 })
		r.must(r.compact(thorough()))
		if r.reads != live || r.read > live*(objectSize+1<<10) {
			t.Errorf("%d reads took %d bytes, want one for each of %d objects of %d bytes", r.reads, r.read, live, objectSize)
		}
		r.wantCompact("in the end")
		r.check("in the end")
	})
}

func TestCopyingOutReadsOnlyLiveRecords(t *testing.T) {
	inBubble(t, 1, func(t *testing.T, r *rig) {
		r.delete(everyThird)
		r.setPolicy("copies=3")
		r.must(r.compact(pack.CompactRequest{Convert: r.bucket.ID}))
		if most := int64(len(r.targets)) * 8 * (objectSize + 1<<10); r.used() != 0 || r.read > most {
			t.Errorf("%d bytes of sets are left, and %d were read; want none, and at most %d", r.used(), r.read, most)
		}
		r.check("as copies")
	})
}
