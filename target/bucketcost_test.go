package target

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
)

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
		wantFewVisits := func(step string) {
			if got := visits.Swap(0); got > slots/20 {
				s.t.Errorf("%s of %d slots visited all buckets %d times", step, slots, got)
			}
		}

		m, lacking := node.cluster.Load(), &ais.SlotSet{}
		var candidates []*candidate
		for slot := range ais.Slot(slots) {
			lacking.Add(slot)
			candidates = append(candidates, &candidate{s: node.slots.at(slot), m: m, st: replica.Stand(m, slot, 2), classes: []int{2}})
		}
		node.askStates(s.ctx, m, candidates)
		for _, c := range candidates {
			node.equalEverywhere(c)
		}
		wantFewVisits("takeover")
		node.compare(s.ctx, m, lacking, newMarking(node, m, lacking))
		wantFewVisits("backfill")
	})
}
