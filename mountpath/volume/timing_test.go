package volume

import (
	"testing"
	"time"
)

// fastest returns the shortest of several runs of f.
func fastest(runs int, f func()) time.Duration {
	best := time.Hour
	for range runs {
		began := time.Now()
		f()
		best = min(best, time.Since(began))
	}
	return best
}

func BenchmarkTimingHeldSlots(b *testing.B) {
	store := withManySlots(b)
	defer store.end()
	for b.Loop() {
		var held []HeldSlot
		took := fastest(5, func() { held = store.s.HeldSlots() })
		lookups := fastest(5, func() { lookUpEach(b, store.s, held) })
		b.ReportMetric(float64(took)/float64(lookups), "x-lookups")
		if took > lookups/2 {
			b.Errorf("HeldSlots took %v, more than half of one index lookup per slot (%v)", took, lookups)
		}
	}
}

func BenchmarkTimingListBesideVersions(b *testing.B) {
	for b.Loop() {
		store, versions := withNamesAround(b)
		before := fastest(7, func() { listPage{}.read(b, store.s) })
		manyVersions(b, store.s, "m", versions)
		var worst time.Duration
		for _, page := range pagesBesideVersions() {
			took := fastest(7, func() { page.read(b, store.s) })
			worst = max(worst, took)
			if took > 20*before+5*time.Millisecond {
				b.Errorf("page %+v took %v beside %d versions, a page without them %v", page, took, versions, before)
			}
		}
		b.ReportMetric(float64(worst)/float64(before), "x-plain-page")
		store.end()
	}
}

func BenchmarkTimingOverwriteLargestObject(b *testing.B) {
	for b.Loop() {
		took := largestObject(b)
		b.ReportMetric(took.Seconds(), "overwrite-s")
		if took > time.Second {
			b.Errorf("the overwrite took %v, want at most 1s", took)
		}
	}
}
