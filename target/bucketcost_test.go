package target

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/transport"
)

// A backfill compares up to 65,536 slots. Visiting every bucket for each of them takes minutes on a large cluster.
func TestComparingSlotsDoesNotVisitBucketsPerSlot(t *testing.T) {
	const slots = 1000
	runScript(t, 2, 2, func(s *script) {
		synctest.Wait() // the target is idle, so its options can be replaced
		node := s.nodes[2].target
		node.opt.PlainCounts = nil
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
		node.compare(s.ctx, m, lacking, &marking{t: node, filled: map[ais.Slot]int{}, m: m, pass: node.disks.Backfill(s.ctx, m, lacking), restart: func() {}})
		wantFewVisits("backfill")
	})
}

func (c *citizen) plainCounts() (set uint32) {
	changed := *c.policy.Load()
	for _, b := range c.w.bucket {
		if changed[b.ID] == nil {
			set |= 1 << c.copies(b.ID)
		}
	}
	return set
}

func TestJoinAndStatusDoNotVisitBuckets(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		var visits atomic.Int64
		s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
			o.Buckets = func() []*ais.Bucket {
				visits.Add(1)
				return s.bucket
			}
		}
		s.addNode()
		s.settleMap()
		s.nodes[2].target.BucketsChanged()
		s.nodes[2].target.Holdings()
		s.wantValue("old", 2)
		if got := visits.Load(); got != 0 {
			s.t.Errorf("the new node visited all buckets %d times, want 0", got)
		}
	})
}
