package target

import (
	"context"
	"testing"
	"testing/synctest"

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

// The stamps of one home are far ahead, so the other's watermarks never cover its tombstone.
func TestPurgeWritesNothingInAnIdleCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "copies=2")
		defer c.end()
		for _, key := range c.keys[:12] {
			c.putAtHomeOf(key, c.b, key, []byte("value"))
		}
		c.must(c.atHome(c.keys[0], func(ctx context.Context, home *Target) error {
			home.clock.Raise(1 << 30)
			_, err := home.Delete(ctx, &ais.DeleteRequest{Bucket: c.b, Name: c.keys[0]})
			return err
		}))
		totals := func() (written, tombstones int64) {
			for _, node := range c.running() {
				for _, st := range node.target.Stores() {
					stats := st.Stats()
					written += stats.Live + stats.Dead + stats.Reclaimed
					tombstones += st.Tombstones()
				}
			}
			return written, tombstones
		}
		c.sleep((advanceRounds + 2) * purgeEvery)
		before, left := totals()
		if left == 0 {
			t.Fatal("all tombstones are purged")
		}
		c.sleep(2 * purgeEvery)
		if after, _ := totals(); after != before {
			t.Errorf("got %d more bytes in the volumes, want none", after-before)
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
