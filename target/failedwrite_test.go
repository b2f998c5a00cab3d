package target

import (
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

// failNextSync makes one sync of a volume fail, on the disk that has a position in the key's order.
func (s *script) failNextSync(id ais.NodeID, position int, meanwhile func()) {
	dir := orderOf(s.nodes[id].target, s.slot(s.key))[position].Path.Data() + "/volumes/"
	var failed atomic.Bool
	s.nodes[id].mem.SetHook(func(op disk.Op) error {
		if op.Kind != disk.OpSync || !strings.HasPrefix(op.Name, dir) || failed.Swap(true) {
			return nil
		}
		meanwhile()
		return syscall.EIO
	})
}

func (s *script) wantUnknownOutcome(put *clientCall) {
	s.t.Helper()
	<-put.done
	if !ais.IsKind(put.err, ais.Unavailable) {
		s.t.Fatalf("write of %q: got %v, want kind Unavailable", put.value, put.err)
	}
}

func TestLastCopyStaysInSyncAfterAFailedSync(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		s.fill(false)
		s.failNextSync(1, 0, func() {})
		s.wantUnknownOutcome(s.startPut(1, "failed"))
		if !s.nodes[1].target.disks.InSync(s.slot(s.key), 1) {
			t.Error("the only copy is no longer in sync")
		}
		s.wantConverged("old", 1)
	})
}

func TestTakeoverWaitsForTheDeliveriesOfAFailedWrite(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		held := s.links.hold(writeMessages, 2, 1)
		s.failNextSync(2, 0, func() {})
		put := s.startPut(2, "late")
		held.lift()
		s.wantUnknownOutcome(put)
		s.step()
		s.wantConverged("late", 1, 2)
	})
}

func TestFailedWriteMayArriveAfterItsConnectionBroke(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		broken := s.links.drop(writeMessages, 2, 1)
		broken.answer = ais.NounErrorf(ais.Unavailable, ais.NounNode, "the connection broke")
		s.failNextSync(2, 0, func() {})
		put := s.startPut(2, "late")
		if err := s.deliverLate(broken.link, s.intercepted(broken)); err != nil {
			t.Fatal(err)
		}
		broken.lift()
		s.wantUnknownOutcome(put)
		s.step()
		s.wantConverged("late", 1, 2)
	})
}

func TestFailedWriteDoesNotWaitForAFormerReplica(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.links.hold(writeMessages, 2, 1)
		s.failNextSync(2, 0, func() {})
		put := s.startPut(2, "failed")
		s.kill(1)
		s.wantUnknownOutcome(put)
		s.wantValue("old", 2)
	})
}

// The home restarts before it can repeat the write that one disk of the other node has failed to sync.
func TestTakeoverReachesTheMirrorOfAReplica(t *testing.T) {
	runScript(t, 2, 4, func(s *script) {
		crashed := make(chan struct{})
		s.failNextSync(1, 1, func() { <-crashed })
		s.startPut(2, "new")
		s.nodes[2].crash(disk.LoseAll)
		close(crashed)
		s.revive(2)
		s.wantConverged("new", 1, 2)
		slot := s.slot(s.key)
		disks := orderOf(s.nodes[1].target, slot)
		if disks[0].Store().SlotDigest(slot, 4).Sum != disks[1].Store().SlotDigest(slot, 4).Sum {
			t.Error("the mirror lacks a committed record")
		}
	})
}

// The takeover needs room for the record that the replica has, and only the move can make that room.
func TestSlotLeavesAFullDiskThatBlocksItsTakeover(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		full := orderOf(s.nodes[3].target, s.slot(s.key))[0]
		if err := volume.NewSweep(full.Store()).Finish(s.ctx); err != nil { // frees what is preallocated
			t.Fatal(err)
		}
		s.nodes[3].mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpPreallocate && strings.HasPrefix(op.Name, full.Path.Data()+"/volumes/") || takesSpare(op) {
				return syscall.ENOSPC
			}
			return nil
		})
		s.wantUnknownOutcome(s.startPut(3, "new"))
		_, to := s.pinToSecondDisk(3)
		s.wantFirstOn(3, to)
		s.nodes[3].mem.SetHook(nil) // the old disk needs a spare to give up its claim
		s.sleep(4 * townLife)
		s.wantConverged("new", 2, 3)
	})
}
