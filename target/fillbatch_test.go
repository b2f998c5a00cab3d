package target

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
)

// One lost message must not make a backfill scan thousands of empty slots one by one.
func TestBackfillReturnsToBulkComparison(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTown(t, 1, nil, 1)
		defer w.end()
		for slot := range ais.Slot(6 * fillBatch) {
			w.few = append(w.few, slot)
		}
		w.join()
		w.settled()

		w.links.singleScans.Store(true)
		words, scans := w.links.drop(wordsMessages, 2, 1), w.links.hold(scanMessages, 2, 1)
		w.join()
		w.await("the new node scans a single slot", time.Minute, func() bool { return scans.latest() != nil })
		words.lift()
		scans.lift()
		w.settled()
		if got := w.links.scans.Load(); got > fillBatch {
			t.Errorf("%d empty slots were scanned one by one, want at most %d", got, fillBatch)
		}
	})
}
