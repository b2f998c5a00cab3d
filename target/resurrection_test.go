package target

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

// These tests check that a deleted object stays deleted.

// vacuumAll restarts a node, which closes its open volumes, and vacuums all volumes of the slot's store.
func (s *script) vacuumAll(id ais.NodeID) *volume.Store {
	s.t.Helper()
	s.nodes[id].crash(disk.KeepAll)
	s.revive(id)
	store := orderOf(s.nodes[id].target, s.slot(s.key))[0].Store()
	for _, v := range store.Volumes() {
		if v.State == volume.StateOpen.String() {
			continue
		}
		if err := store.Vacuum(s.ctx, v.ID, func(int64) {}); err != nil {
			s.t.Fatal(err)
		}
	}
	s.sleep(townLife)
	return store
}

// deleteAndVacuum deletes the key, gives the home the chance to purge the tombstone, and reports whether
// the tombstone is still there.
func (s *script) deleteAndVacuum(id ais.NodeID) (kept bool) {
	s.t.Helper()
	s.wantAcknowledged(s.startPut(id, absent))
	s.sleep(3 * purgeEvery)
	s.vacuumAll(id) // a tombstone can go only after the records that it hides
	items, err := s.vacuumAll(id).NameItems(s.b.ID, s.key)
	if err != nil {
		s.t.Fatal(err)
	}
	return len(items) > 0
}

// The new home has nothing to delete yet, but backfill will bring the object.
func TestDeleteBeforeBackfillLeavesTombstone(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		s.fill(false)
		s.addNode()
		s.wantAcknowledged(s.startPut(2, absent))
		s.wantValue(absent, 2)
		s.settleMap()
		s.wantValue(absent, 2)
	})
}

// The slot returns to node 1 after the object was deleted on node 2 and its tombstone purged.
func TestFormerReplicaDiscardsSettledSlot(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		s.addNode()
		s.settleMap()
		if s.deleteAndVacuum(2) {
			s.t.Fatal("the tombstone was not purged under a settled map")
		}
		s.setState(cmap.Decommission, 2)
		s.settleMap()
		s.wantValue(absent, 1)
	})
}

// The tombstone is the only way for node 1 to learn of a delete, however long it was away.
func TestTombstoneOutlastsAbsentReplica(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.setState(cmap.Maintenance, 1)
		s.deleteAndVacuum(2)
		s.setState(cmap.Alive, 1)
		s.settleMap()
		s.wantConverged(absent, 2, 1)
	})
}
