package target

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/target/restorecheck"
)

// wantReplica gives the nodes ample time to drop the key, and checks whether they still have it.
func (s *script) wantReplica(want bool, ids ...ais.NodeID) {
	s.t.Helper()
	s.sleep(10 * time.Second)
	for _, id := range ids {
		if got := s.disksWithKey(id) > 0; got != want {
			s.t.Fatalf("node %d has the key: got %t, want %t", id, got, want)
		}
	}
}

func TestFormerReplicaStaysWhileThereIsRoom(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.addNode()
		s.awaitBackfill(3)
		s.wantReplica(true, 1)
		s.fillDisk(1)
		s.wantReplica(false, 1)
		s.wantValue("old", 3, 2)
	})
}

func TestFormerReplicaStaysUntilItsSuccessorsAreInSync(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.fillDisk(1)
		scans := []*blockage{s.links.drop(scanMessages, 3, 1), s.links.drop(scanMessages, 3, 2)}
		s.addNode()
		s.wantReplica(true, 1)
		for _, b := range scans {
			b.lift()
		}
		s.wantReplica(false, 1)
	})
}

func TestFormerReplicaStaysWhileASuccessorMayLackALastWrite(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.nodes[2].overclaims.Store(true)
		s.fillDisk(1)
		s.addNode()
		s.awaitBackfill(3)
		s.wantReplica(true, 1)
		s.nodes[2].overclaims.Store(false)
		s.wantReplica(false, 1)
	})
}

func TestFormerReplicaStaysWhileASuccessorIsAway(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.setState(cmap.Decommission, 3)
		s.awaitBackfill(1)
		s.kill(1)
		s.fillDisk(3)
		s.wantReplica(true, 3)
	})
}

func TestFormerReplicaIsNotDroppedUnderALaterMap(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.addNode()
		s.awaitBackfill(3)
		asked := s.nodes[1].target.Map()
		s.fill(false)
		s.loseFirstDisk(3)
		if err := s.nodes[1].target.disks.Release(s.ctx, asked, []ais.Slot{s.slot(s.key)}); err == nil {
			t.Error("the answers of an older map were accepted")
		}
		s.wantReplica(true, 1)
	})
}

func TestDroppedReplicaIsBackfilledWhenItIsNeededAgain(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.addNode()
		s.fillDisk(1)
		s.wantReplica(false, 1)
		if err := s.nodes[1].mem.Remove("/hog"); err != nil {
			t.Fatal(err)
		}
		s.kill(3, 2)
		s.sleep(townLife)
		s.wantReadRefused(1)
		s.revive(3)
		s.setState(cmap.Out, 2)
		s.settleMap()
		s.wantConverged("old", 3, 1)
	})
}

// The second disks of the successors stand in, so they have every write that those nodes have acknowledged.
func TestSalvageWaitsForTheLostDisksOfSuccessors(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.kill(2)
		s.revive(2)
		s.mounts = []string{"/mnt/a", "/mnt/b"}
		s.addNode()
		s.addNode()
		s.fillDisk(1)
		s.fillDisk(2)
		s.wantReplica(false, 1, 2)
		s.fill(false)
		lost := s.loseFirstDisk(3)
		s.loseFirstDisk(4)
		s.fill(true)
		s.sleep(2 * fillLater)
		s.wantReadRefused(4)
		s.enable(3, lost)
		s.settleMap()
		s.wantConverged("old", 4, 3)
	})
}

// A trimmed history does not show why a member of the settled replica set lacks the slot.
func TestDroppedReplicaIsNotTakenForARestoredOne(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		checkers := map[ais.NodeID]*restorecheck.Checker{}
		s.checkAtStart(checkers, 2)
		s.checkAtStart(checkers, 3) // node 2 notes what node 3 has confirmed
		s.setState(cmap.Decommission, 3)
		s.awaitBackfill(1)
		s.fillDisk(3)
		s.wantReplica(false, 3)
		s.kill(1)
		s.locked(func() { s.waits = false })
		s.await("the history is trimmed", time.Minute, func() bool { return s.Newest().Cut() > s.Newest().Settled() })
		s.step()
		s.checkAtStart(checkers, 3)
	})
}

func TestWaitingDropDelaysNoMap(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.addNode()
		s.awaitBackfill(3)
		former := s.nodes[1].target
		m := former.Map()
		_, end := s.hang(1)
		defer end()
		doubt := restorecheck.Doubt{Slot: s.slot(s.key), Copies: 2, Map: replica.MomentOf(m.Generation(), m.Settled())}
		s.start(func() (string, error) { return "", former.disks.Doubt(s.ctx, []restorecheck.Doubt{doubt}) })
		s.start(func() (string, error) { return "", former.disks.Release(s.ctx, m, []ais.Slot{doubt.Slot}) })
		s.addNode()
		if got, want := former.Map().Version(), s.Newest().Version(); got != want {
			t.Errorf("the former replica uses map %d, want %d", got, want)
		}
	})
}

func TestSalvageScansNoEmptySlot(t *testing.T) {
	runScript(t, 2, 1, func(s *script) {
		s.kill(2)
		s.setState(cmap.Out, 2)
		s.addNode()
		s.links.drop(scanMessages, 3, 1)
		s.change(func(m *cmap.Map) (*cmap.Map, error) { return m.Forget(2) })
		s.settleMap()
		s.wantValue(absent, 3)
	})
}

func TestBackfillRestsUntilThereIsRoom(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.fillDisk(1)
		s.kill(2)
		s.setState(cmap.Out, 2)
		before := s.links.scans.Load()
		s.sleep(10 * time.Second)
		if got := s.links.scans.Load() - before; got > 6 {
			t.Errorf("got %d scans of a slot that does not fit, want at most 6", got)
		}
		s.wantReplica(false, 1)
		if err := s.nodes[1].mem.Remove("/hog"); err != nil {
			t.Fatal(err)
		}
		s.wantReplica(true, 1)
	})
}
