package recode

import (
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/pack"
)

func everyOther(i int) bool { return i%2 == 0 }

func TestCompactionStopsWhileAnyDiskWithholdsSpace(t *testing.T) {
	inBubble(t, 2, func(t *testing.T, r *rig) {
		r.delete(everyOther)
		holder := r.targets[2].store.Space()
		holder.Expect(holder.Total())
		before := r.used()
		r.owner.look(t.Context())
		if reason, _ := r.owner.Due(); reason != "" || r.owner.Compactable() != 0 {
			t.Errorf("got the reason %q and %d bytes to compact, want none", reason, r.owner.Compactable())
		}
		if err := r.compact(thorough()); !ais.IsKind(err, ais.Exhausted) || r.used() != before {
			t.Fatalf("got %v and %d bytes in sets, want kind Exhausted and %d", err, r.used(), before)
		}

		holder.Probe()
		r.must(r.compact(thorough()))
		r.wantCompact("after a probe")

		r.setPolicy("ec=3+1,copies=3")
		r.must(r.compact(pack.CompactRequest{Convert: r.bucket.ID}))
		if got := shapeOf(r.Led()[0]); got != (shape{3, 1}) {
			t.Errorf("a conversion has left a set of %v", got)
		}
		r.check("in the end")
	})
}

func TestOwnerKnowsWhatCompactionWillFree(t *testing.T) {
	inBubble(t, 2, func(t *testing.T, r *rig) {
		go r.owner.Run(t.Context())
		want := func(when string, least, most int64) {
			t.Helper()
			r.owner.Wake()
			synctest.Wait()
			if got := r.owner.Compactable(); got < least || got > most {
				t.Errorf("%s: got %d bytes, want %d to %d", when, got, least, most)
			}
		}
		want("without deletes", 0, 0)
		r.delete(func(i int) bool { return i == 0 })
		want("below the threshold", 0, 0)
		r.delete(everyOther)
		want("with half deleted", r.used()*4/10, r.used()*6/10)
		r.must(r.compact(pack.CompactRequest{}))
		want("after the compaction", 0, 0)
		if got := r.targets[1].store.Loans().CodedDeletes() / objectSize; got != 12 {
			t.Errorf("a store has counted the bytes of %d objects as deleted, want 12", got)
		}
	})
}
