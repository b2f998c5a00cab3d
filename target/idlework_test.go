package target

import (
	"context"
	"testing"

	"github.com/ais/ais"
)

func TestPurgeVisitsNoSlotWithoutTombstones(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		visited := func() int { return len(s.nodes[2].target.purgeRound(s.ctx, watermarks{}).stamps) }
		if got := visited(); got != 0 {
			t.Errorf("without a tombstone, a round reads the watermarks of %d slots", got)
		}
		home, _ := s.Newest().Home(s.slot(s.key))
		s.wantAcknowledged(s.startPut(home, absent))
		if got := visited(); got != 1 {
			t.Errorf("after a delete, a round reads the watermarks of %d slots, want 1", got)
		}
	})
}

func TestUsageOfGivenSlotsEndsWithItsCaller(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		slots := &ais.SlotSet{}
		slots.Add(s.slot(s.key))
		ctx, cancel := context.WithCancel(s.ctx)
		share, err := usageOf(ctx, s.nodes[1].target, s.b, UsageInSync, slots)
		if err != nil || share.Buckets[0].Objects == 0 {
			t.Errorf("got %+v, %v; want the object", share, err)
		}
		cancel()
		if _, err := usageOf(ctx, s.nodes[1].target, s.b, UsageInSync, slots); !ais.IsKind(err, ais.Canceled) {
			t.Errorf("after the caller has given up: got %v, want it canceled", err)
		}
	})
}
