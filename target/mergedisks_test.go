package target

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/transport"
)

// returnDiskDuringBackfill joins node 3 as the home, and has its first disk fail and return before anything is backfilled.
// It returns the node and the merge of its two disks, which has copied a newer record of the slot and has not switched yet.
func (s *script) returnDiskDuringBackfill() (*Target, *shift) {
	s.t.Helper()
	s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
		o.Resilvering = func() bool { return false }
	}
	s.fill(false)
	s.addNode()
	home, lost := s.nodes[3].target, s.loseFirstDisk(3)
	s.wantAcknowledged(s.startWrite(3, s.sibling, "newer", ais.Condition{}))
	if err := home.Enable(s.ctx, lost, ""); err != nil {
		s.t.Fatal(err)
	}
	x := home.plan(home.Map(), home.ground.Load(), s.slot(s.key), home.classes())
	if x == nil || !x.back {
		s.t.Fatalf("got the plan %+v, want a merge", x)
	}
	if err := home.bringOver(s.ctx, x); err != nil {
		s.t.Fatal(err)
	}
	return home, x
}

func TestReturningDiskGetsRecordsBackfilledDuringItsMerge(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		home, x := s.returnDiskDuringBackfill()
		s.awaitBackfill(3)
		if home.shiftTogether(s.ctx, []*shift{x}) != 1 {
			t.Fatal("the slot did not switch to the returned disk")
		}
		s.settleMap()
		s.wantConverged("old", 3, 2)
	})
}

func TestSlotIsNotMarkedWhileItSwitchesItsDisk(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		home, x := s.returnDiskDuringBackfill()
		home.turning.Lock() // as the resilver does between its last copy and the switch
		s.fill(true)
		s.sleep(2 * fillLater)
		backfilled := len(s.stored(3))
		_, marked := x.from[0].store.Load().Mark(x.slot)
		home.turning.Unlock()
		if backfilled == 0 || marked {
			t.Errorf("got %d records and a mark: %v, want the record and no mark yet", backfilled, marked)
		}
		s.settleMap()
		s.wantConverged("old", 3, 2)
	})
}

// restartWithResilverSwitch restarts a node with a resilver that runs only while the switch is on, as it is at first.
func (s *script) restartWithResilverSwitch(id ais.NodeID) (*Target, *atomic.Bool) {
	on := new(atomic.Bool)
	on.Store(true)
	s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) { o.Resilvering = on.Load }
	s.nodes[id].crash(disk.LoseAll)
	s.revive(id)
	s.settleMap()
	return s.nodes[id].target, on
}

func TestMapThatSettledBeforeALossSparesTheReturnedDisk(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		node, merging := s.restartWithResilverSwitch(1)
		merging.Store(false)
		s.change((*cmap.Map).Touch)
		s.step()
		s.stall(1)
		s.settleMap()
		if err := node.Enable(s.ctx, s.loseFirstDisk(1), ""); err != nil {
			t.Fatal(err)
		}
		s.skipToNewestMap(1)
		merging.Store(true)
		s.sleep(2 * townLife)
		s.wantValue("old", 1)
	})
}

// The first disk returns, but the second fails before the two are merged. Until it returns too, nobody can vouch for the slot.
func TestDisksThatFailInTurnAreAWitnessOnceBothAreBack(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		node, merging := s.restartWithResilverSwitch(1)
		enable := func(id ais.MountpathID) {
			if err := node.Enable(s.ctx, id, ""); err != nil {
				t.Fatal(err)
			}
		}
		first := node.mountsOf(s.slot(s.key))[0].path.ID
		if err := node.Retire(s.ctx, first, false, false); err != nil { // once it has given the slot up, only a mark can vouch for it
			t.Fatal(err)
		}
		s.sleep(2 * fillLater)
		enable(first)
		s.sleep(2 * fillLater)
		merging.Store(false)
		enable(s.loseFirstDisk(1))
		second := s.loseFirstDisk(1)
		s.addNode()
		enable(second)
		merging.Store(true)
		s.sleep(2 * fillLater)
		s.settleMap()
		s.wantConverged("old", 2)
	}, 2)
}

// The write was on the disk that stood in, and that disk is gone for good. Node 2 still has it.
func TestReturningDiskDoesNotVouchForAForgottenStandIn(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.mounts = []string{"/mnt/a", "/mnt/b", "/mnt/c"}
		s.addNode()
		s.settleMap()
		s.fill(false)
		home, first := s.nodes[3].target, s.loseFirstDisk(3)
		s.wantAcknowledged(s.startPut(3, "new"))
		if err := errors.Join(home.Forget(s.ctx, s.loseFirstDisk(3)), home.Enable(s.ctx, first, "")); err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * fillLater)
		s.wantValue("new", 3)
		s.settleMap()
		s.wantConverged("new", 3, 2)
	})
}

// A pass of the backfill begins and ends with the slot on the same disk, but has filled it on the other one in between.
func TestBackfillMarksNothingAfterADiskLoss(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.fill(false)
		s.addNode()
		home, slot, first := s.nodes[3].target, s.slot(s.key), s.loseFirstDisk(3)
		var lacking ais.SlotSet
		lacking.Add(slot)
		m := home.Map()
		marks := newMarking(home, m, &lacking)
		if err := home.Enable(s.ctx, first, ""); err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * fillLater)
		above, err := home.fillSlot(home.withSources(s.ctx), m, slot, firstPages{})
		if err != nil || s.loseFirstDisk(3) != first {
			t.Fatalf("the slot was not filled on the returned disk: %v", err)
		}
		marks.add(s.ctx, slot, ais.Stamp{}, above)
		marks.flush(s.ctx)
		s.step()
		s.wantValue("old", 3)
	})
}

func TestMergeCopiesAnUploadThatWasClosedMeanwhile(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		home, x := s.returnDiskDuringBackfill()
		tx, err := x.from[0].store.Load().Begin(s.ctx, s.b.ID, s.key)
		if err != nil {
			t.Fatal(err)
		}
		open, upload, err := tx.PrepareUpload(ais.Attributes{})
		if err == nil {
			err = errors.Join(open.Write(), open.Release(), tx.Abort(s.ctx, upload.ID))
		}
		tx.End()
		if err != nil || home.shiftTogether(s.ctx, []*shift{x}) != 1 {
			t.Fatalf("the slot did not switch to the returned disk: %v", err)
		}
		if got := s.stored(3); len(got) != 1 || got[0].Upload != upload.ID {
			t.Errorf("got %+v, want the closed upload", got)
		}
	})
}
