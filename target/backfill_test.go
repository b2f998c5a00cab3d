package target

import (
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/backfill"
)

// fillLater is the longest pause of a backfill that has work left.
const fillLater = backfill.RetryLater

// These tests cover what a replica must hold before it is marked in sync.

func TestBackfillDoesNotTakeSlotForEmpty(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		s.fill(false) // until both nodes have the map, so that the first round gets an answer
		s.addNode()
		s.sleep(townLife)
		s.settleMap()
		s.wantValue("old", 2)
	})
}

// Node 1 returns with a record that the new home never received.
func TestBackfillDropsUnacknowledgedRecord(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		s.links.drop(writeMessages, 3, 2)
		s.startPut(3, "unacknowledged")
		s.kill(3, 1)
		s.revive(1)
		s.awaitBackfill(1)
		s.wantConverged("old", 2, 1)
	})
}

// Node 2 may have lost the record, and has yet to find out whether it must give up its claim.
func TestBackfillDropsNoRecordThatTheHomeMayHaveLost(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		held := func() (stamps []ais.Stamp) {
			for _, st := range s.nodes[1].target.Stores() {
				items, err := st.NameItems(s.b.ID, s.key)
				if err != nil {
					t.Fatal(err)
				}
				for _, it := range items {
					stamps = append(stamps, it.Modified)
				}
			}
			return stamps
		}
		s.links.drop(writeMessages, 3, 2)
		s.startPut(3, "not on node 2")
		before := held()
		s.kill(3, 1)
		s.nodes[2].overclaims.Store(true)
		s.revive(1)
		s.sleep(2 * fillLater)
		if got := held(); len(got) == 0 || !slices.Equal(got, before) {
			t.Errorf("node 1 has the records %v, want %v", got, before)
		}
		s.nodes[2].overclaims.Store(false)
		s.awaitBackfill(1)
		s.wantConverged("old", 2, 1)
	})
}

// Nodes 4 and 3 are both new, and node 4 cannot backfill. Node 3 must not copy its empty slot.
func TestBackfillWaitsForInSyncHome(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.fill(false)
		s.addNode()
		s.addNode()
		s.links.drop(wordsMessages, 3, 4) // an answer would make node 3 postpone the backfill
		s.links.drop(scanMessages, 4, 1)
		source := s.links.drop(scanMessages, 4, 2)
		s.fill(true)
		s.sleep(2 * fillLater)
		s.wantReadRefused(3)
		source.lift()
		s.settleMap()
		s.wantConverged("old", 4, 3)
	})
}

// Node 1 is in sync for the two-copy bucket and as empty as node 2. That says nothing about the
// one-copy bucket, whose object is still on node 3.
func TestBackfillIgnoresReplicaOfOtherCopyCount(t *testing.T) {
	const otherBucketCopies = 2
	runScript(t, 3, 1, func(s *script) {
		source := s.links.drop(scanMessages, 2, 3)
		s.setState(cmap.Decommission, 3)
		s.awaitBackfill(1)
		s.sleep(2 * backfill.RetrySoon)
		source.lift()
		s.settleMap()
		s.wantValue("old", 2)
	}, otherBucketCopies)
}

// Backfill starts at the replica's commit watermark. If node 1 accepted the home's watermark before
// then, alone or attached to a write, it would skip the write that it missed.
func TestBackfillingReplicaIgnoresWatermark(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.fill(false)
		s.setState(cmap.Maintenance, 1)
		s.wantAcknowledged(s.startPut(2, "new"))
		s.setState(cmap.Alive, 1)
		s.advanceWatermark()
		s.settleMap()
		s.wantConverged("new", 2, 1)
	})
}
