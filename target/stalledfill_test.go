package target

import (
	"testing"
)

// A disk whose claim calls its records outdated has none for a while, and then gets one: from a write after its last
// tombstone was purged, or from a resilver.
func TestBackfillNoticesRecordsThatBecameOutdatedMeanwhile(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.fill(false)
		s.addNode()
		slot := s.slot(s.key)
		item := s.stored(2)[0]
		from, records, err := readRecords(s.ctx, orderOf(s.nodes[2].target, slot), &item, false)
		if err != nil {
			t.Fatal(err)
		}
		spare := orderOf(s.nodes[3].target, slot)[1].Store()
		if err := copyAcross(s.ctx, from, spare, records); err != nil {
			t.Fatal(err)
		}
		s.awaitBackfill(3)
		s.wantValue("old", 3)
	})
}
