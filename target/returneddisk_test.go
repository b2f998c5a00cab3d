package target

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
)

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

// The slot switches to the returned disk before, or after, the backfill has put the records on the other one.
func TestReturningDiskGetsRecordsBackfilledMeanwhile(t *testing.T) {
	for _, switchFirst := range []bool{false, true} {
		runScript(t, 2, 2, func(s *script) {
			var resilvering atomic.Bool
			s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
				o.Resilvering = resilvering.Load
			}
			s.fill(false)
			s.addNode()
			lost := s.loseFirstDisk(3)
			s.wantAcknowledged(s.startWrite(3, s.sibling, "newer", ais.Condition{}))
			resilvering.Store(switchFirst)
			if err := s.nodes[3].target.Disks().Enable(s.ctx, lost, ""); err != nil {
				t.Fatal(err)
			}
			s.sleep(2 * fillLater)
			s.awaitBackfill(3)
			resilvering.Store(true)
			s.sleep(2 * fillLater)
			s.settleMap()
			if got, err := s.readAt(s.ctx, 3, s.b, s.sibling); got != "newer" || orderOf(s.nodes[3].target, s.slot(s.key))[0].Path.ID != lost {
				t.Errorf("got %q, %v, want the newer record on the returned disk", got, err)
			}
			s.wantConverged("old", 3, 2)
		})
	}
}

// The upload leaves no trace in the digests.
func TestReturningDiskGetsAnUploadThatWasClosedMeanwhile(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		node, resilvering := s.restartWithResilverSwitch(1)
		s.wantAcknowledged(s.startPut(1, absent))
		resilvering.Store(false)
		lost := s.loseFirstDisk(1)
		tx, err := orderOf(node, s.slot(s.key))[0].Store().Begin(s.ctx, s.b.ID, s.key)
		if err != nil {
			t.Fatal(err)
		}
		open, upload, err := tx.PrepareUpload(ais.Attributes{})
		if err == nil {
			err = errors.Join(open.Write(), open.Release(), tx.Abort(s.ctx, upload.ID))
		}
		tx.End()
		if err = errors.Join(err, node.Disks().Enable(s.ctx, lost, "")); err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * fillLater)
		if diskset.Alike(orderOf(node, s.slot(s.key))[0].Store(), mountOf(node, lost).Store(), s.slot(s.key), 1) {
			t.Error("the returned disk lacks the closed upload, but counts as equal to its stand-in")
		}
		resilvering.Store(true)
		s.settleMap()
		s.sleep(2 * fillLater)
		if got := s.stored(1); !slices.ContainsFunc(got, func(it volume.Item) bool { return it.Upload == upload.ID }) {
			t.Errorf("got %+v, want the closed upload", got)
		}
	})
}

func TestMapThatSettledBeforeALossSparesTheReturnedDisk(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		node, merging := s.restartWithResilverSwitch(1)
		merging.Store(false)
		s.change((*cmap.Map).Touch)
		s.step()
		s.stall(1)
		s.settleMap()
		if err := node.Disks().Enable(s.ctx, s.loseFirstDisk(1), ""); err != nil {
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
			if err := node.Disks().Enable(s.ctx, id, ""); err != nil {
				t.Fatal(err)
			}
		}
		first := orderOf(node, s.slot(s.key))[0].Path.ID
		if err := node.Disks().Retire(s.ctx, first, false, false); err != nil { // its claim is then that of a copy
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
		standIn := s.loseFirstDisk(3)
		if err := errors.Join(home.Disks().Enable(s.ctx, first, ""), home.Disks().Forget(s.ctx, standIn)); err != nil {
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
		pass := home.backfill.NewPass(s.ctx, m, &lacking, func() {})
		if err := home.Disks().Enable(s.ctx, first, ""); err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * fillLater)
		above, err := pass.CopySlot(s.ctx, slot, nil)
		if err != nil || s.loseFirstDisk(3) != first {
			t.Fatalf("the slot was not filled on the returned disk: %v", err)
		}
		home.disks.Backfill(s.ctx, m, &lacking) // confirms the references of the returned disk, which a claim needs too
		pass.Claim(s.ctx, map[ais.Slot]int{slot: above}, nil)
		s.step()
		s.wantValue("old", 3)
	})
}

// The disk's claims are still open when its first return fails. The write is only on the disk that is lost next.
func TestDiskThatFailsWhileItReturnsClaimsNoLaterWrite(t *testing.T) {
	runScript(t, 2, 1, func(s *script) {
		s.mounts = []string{"/mnt/a", "/mnt/b", "/mnt/c"}
		s.addNode()
		s.settleMap()
		node := s.nodes[3]
		dir := orderOf(node.target, s.slot(s.key))[0].Path.Dir
		first := s.loseFirstDisk(3)
		s.wantAcknowledged(s.startPut(3, "new"))
		s.loseFirstDisk(3)
		node.mem.SetHook(func(op disk.Op) error {
			if strings.HasPrefix(op.Name, dir+"/.ais/index") {
				return errors.New("the disk fails again")
			}
			return nil
		})
		if err := node.target.Disks().Enable(s.ctx, first, ""); err == nil {
			t.Fatal("the store has opened")
		}
		s.sleep(townLife)
		node.mem.SetHook(nil)
		s.enable(3, first)
		s.sleep(townLife)
		s.wantReadRefused(3)
	})
}

// Node 3 has taken a write alone. The disk with that write is away when node 2 takes over, and then returns.
func TestWitnessRegained(t *testing.T) {
	runScript(t, 2, 1, func(s *script) {
		s.fill(false)
		s.addNode()
		s.wantAcknowledged(s.startPut(3, "new"))
		lost := s.loseFirstDisk(3)
		s.setState(cmap.Decommission, 3)
		s.wantReadRefused(2)
		s.enable(3, lost)
		s.settleMap()
		s.wantConverged("new", 2)
	})
}
