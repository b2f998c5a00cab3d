package target

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// The home had written the key to its own disk only. Its backfill will drop it, so no listing may show it before.
func TestListingOmitsWhatOnlyTheBackfillingHomeHas(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.fill(false)
		lost := s.links.drop(writeMessages, 2, 1)
		s.startWrite(2, s.sibling, "interrupted", ais.Condition{})
		s.kill(2)
		lost.lift()
		s.revive(2)
		page, err := s.nodes[2].target.list(s.ctx, s.Newest().Version(), &ais.ListRequest{Bucket: s.b, Limit: 10})
		if err != nil || len(page.Entries) != 1 || page.Entries[0].Name != s.key {
			t.Errorf("got %+v, %v, want only %s", page, err, s.key)
		}
	})
}

// The tombstone is purged, so only the home's outdated records name the key, and they have not been checked yet.
func TestRestoredHomeListsNoDeletedKey(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.advanceWatermark()
		home := s.nodes[2]
		snapshot := home.mem.Clone()
		s.wantAcknowledged(s.startPut(2, absent))
		s.dropKey(1)
		s.links.drop(wordsMessages, 2, 1) // the check finds no witness
		home.crash(disk.LoseAll)
		home.mem = snapshot.Crash(home.rng, disk.LoseAll)
		home.restored = true
		s.revive(2)
		slot := s.slot(s.key)
		if !home.target.disks.View(slot, 2).Outdated.Has(2) {
			t.Fatal("the restored records are not outdated")
		}

		version := s.Newest().Version()
		told, err := home.target.ListRaw(s.ctx, 1, &replica.ListRaw{Map: version, Slots: neighbor.SetOf([]ais.Slot{slot}), Bucket: s.b.ID, Limit: 10})
		if err != nil || len(told.Entries) > 0 {
			t.Errorf("another node is told %+v, %v, want no outdated record", told, err)
		}
		page, err := home.target.list(s.ctx, version, &ais.ListRequest{Bucket: s.b, Limit: 10})
		if err != nil || len(page.Entries) != 1 || page.Entries[0].Name != s.sibling {
			t.Errorf("got %+v, %v, want only %s", page, err, s.sibling)
		}
	})
}
