package target

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
)

const precious = "a precious value"

// addNodeWithThreeDisks makes node 2 the home of the precious value. Its resilver is stopped.
func (s *script) addNodeWithThreeDisks() (setResilvering func(bool)) {
	s.mounts = []string{"/mnt/a", "/mnt/b", "/mnt/c"}
	s.addNode()
	s.settleMap()
	_, resilvering := s.restartWithResilverSwitch(2)
	s.wantAcknowledged(s.startPut(2, precious))
	s.sleep(2 * stableEvery)
	resilvering.Store(false)
	return resilvering.Store
}

// rotBothReplicas damages the precious value on the disks from which the two nodes serve it.
func (s *script) rotBothReplicas() {
	for id := ais.NodeID(1); id <= 2; id++ {
		s.rotOn(id, orderOf(s.nodes[id].target, s.slot(s.key))[0], precious)
	}
}

// enableAsLast enables a disk of node 2, and assigns the slot to the other disks.
func (s *script) enableAsLast(returning ais.MountpathID) {
	node, slot := s.nodes[2], s.slot(s.key)
	others := []ais.MountpathID{orderOf(node.target, slot)[0].Path.ID}
	for _, p := range node.paths.Paths() {
		if p.ID != returning && !slices.Contains(others, p.ID) {
			others = append(others, p.ID)
		}
	}
	s.enable(2, returning)
	s.must(node.paths.Pin(s.ctx, node.paths.Arrangement(), mountpath.Pinning{slot: others}))
	s.enable(2, returning) // the target takes up the new arrangement
}

func (s *script) wantRepairedAndErased() {
	s.t.Helper()
	s.settleMap()
	s.sleep(5 * fillLater)
	if holders := s.nodes[2].target.disks.Holders(s.slot(s.key)); len(holders) != 1 {
		s.t.Errorf("%d disks hold the slot, want 1", len(holders))
	}
	s.wantValue(precious, 2, 1)
}

// The disk returns before the backfill of its stand-in has ended, so its records are not outdated. A read has brought the
// stand-in its copy. The resilver runs before, or only after, the end of the backfill.
func TestNeededDiskRepairsItsStandInBeforeItIsErased(t *testing.T) {
	for _, resilverFirst := range []bool{false, true} {
		t.Run(fmt.Sprint(resilverFirst), func(t *testing.T) {
			runScript(t, 1, 2, func(s *script) {
				setResilvering := s.addNodeWithThreeDisks()
				s.fill(false)
				lost := s.loseFirstDisk(2)
				s.wantValue(precious, 2)
				s.rotBothReplicas()
				s.enableAsLast(lost)
				setResilvering(resilverFirst)
				s.sleep(2 * fillLater)
				s.awaitBackfill(2)
				setResilvering(true)
				s.wantRepairedAndErased()
			})
		})
	}
}

// The resilver runs while the node is not in sync, so it has no replica to verify yet.
func TestDiskThatReturnsToALaggingNodeRepairsItBeforeItIsErased(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		setResilvering := s.addNodeWithThreeDisks()
		lost := s.loseFirstDisk(2)
		s.settleMap()
		s.advanceWatermark()
		s.rotBothReplicas()
		s.fill(false)
		s.setState(cmap.Maintenance, 2)
		s.advanceWatermark()
		s.setState(cmap.Alive, 2)
		s.enableAsLast(lost)
		setResilvering(true)
		s.sleep(2 * fillLater)
		s.wantRepairedAndErased()
	})
}
