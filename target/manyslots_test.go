//go:build !miniature

package target

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/backfill"
	"github.com/ais/ais/target/replica"
)

// One lost message must not make a backfill scan thousands of empty slots one by one.
func TestBackfillReturnsToBulkComparison(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTown(t, 1, nil, 1)
		defer w.end()
		for slot := range ais.Slot(6 * backfill.BatchSlots) {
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
		if got := w.links.scans.Load(); got > backfill.BatchSlots {
			t.Errorf("%d empty slots were scanned one by one, want at most %d", got, backfill.BatchSlots)
		}
	})
}

// A backfill compares up to 65,536 slots. Visiting every bucket for each of them takes minutes on a large cluster.
func TestComparingSlotsDoesNotVisitBucketsPerSlot(t *testing.T) {
	const slots = 1000
	runScript(t, 2, 2, func(s *script) {
		synctest.Wait() // the target is idle, so its options can be replaced
		node := s.nodes[2].target
		var visits atomic.Int64
		buckets := node.opt.Buckets
		node.opt.Buckets = func() []*ais.Bucket {
			visits.Add(1)
			return buckets()
		}
		plainCounts := node.opt.PlainCounts
		node.opt.PlainCounts = func() uint32 {
			visits.Add(1)
			return plainCounts()
		}
		wantFewVisits := func(step string) {
			if got := visits.Swap(0); got > slots/20 {
				s.t.Errorf("%s of %d slots visited all buckets %d times", step, slots, got)
			}
		}

		m, lacking := node.cluster.Load(), &ais.SlotSet{}
		var candidates []*candidate
		for slot := range ais.Slot(slots) {
			lacking.Add(slot)
			candidates = append(candidates, &candidate{s: node.slots.At(slot), m: m, st: replica.Stand(m, slot, 2), classes: []int{2}})
		}
		node.askStates(s.ctx, m, candidates)
		for _, c := range candidates {
			node.equalEverywhere(c)
		}
		wantFewVisits("takeover")
		node.backfill.NewPass(s.ctx, m, lacking, func() {}).Compare(s.ctx, lacking)
		wantFewVisits("backfill")
	})
}

func TestBackfillScansEachSlotIfTheBulkScanFails(t *testing.T) {
	const slots = 20
	if scans := joinWithManySlots(t, slots, 2, func(s *teller) { s.links.singleScans.Store(true) }); scans < slots {
		t.Errorf("%d slots took %d scans, want one each", slots, scans)
	}
}

// TestReadsDoNotUndoWritesBesideThem: a home that is not whole writes anew what it finds elsewhere, while the name is
// overwritten.
func TestReadsDoNotUndoWritesBesideThem(t *testing.T) {
	tell(t, 2, 2, townKeys(1), func(s *teller) {
		for round := range 5 {
			old := fmt.Sprint("old", round)
			newer := fmt.Sprint("new", round, "-")
			s.put("k0", old)
			s.fill(false)
			c := s.joinAsHome("k0")
			var wg sync.WaitGroup
			var acknowledged atomic.Bool
			for i := range 4 {
				x := *s
				x.c = s.client(i, 7)
				x.c.lag = 0
				reader := s.client(i, 8) // a client belongs to one goroutine
				reader.lag = 0
				wg.Go(func() {
					if v, err := reader.read(s.b, "k0"); err == nil && v != old && !strings.HasPrefix(v, newer) {
						s.t.Errorf("round %d: got %q during the writes", round, v)
					}
				})
				wg.Go(func() {
					if x.tryPut("k0", fmt.Sprint(newer, i), ais.Condition{}) == nil {
						acknowledged.Store(true)
					}
				})
			}
			wg.Wait()
			s.fill(true)
			s.settled()
			last := s.get("k0")
			if !strings.HasPrefix(last, newer) && (acknowledged.Load() || last != old) {
				s.t.Fatalf("round %d: got %q after the writes", round, last)
			}
			s.leaveInOrder(c)
			s.want("k0", last)
		}
	})
}

// The job of a new map is recorded a moment after the map, so the job that a target knows of may be the previous one.
func TestBackfillsAreCountedUnderTheirOwnMap(t *testing.T) {
	tell(t, 2, 1, townKeys(20), func(s *teller) {
		for _, k := range s.keys {
			s.put(k, "v"+k)
		}
		before, sender := s.Newest().Version(), s.home(s.keys[0])
		c := s.join()
		s.settled()
		if old, _ := c.target.Rebalance(before); old.ObjRcv != 0 {
			s.t.Errorf("the previous rebalance has received %d more objects", old.ObjRcv)
		}
		if old, _ := sender.target.Rebalance(before); old.ObjSent != 0 {
			s.t.Errorf("the previous rebalance has sent %d more objects", old.ObjSent)
		}
		if run, _ := c.target.Rebalance(s.Newest().Version()); run.ObjRcv == 0 {
			s.t.Error("the new rebalance has received nothing")
		}
	})
}
