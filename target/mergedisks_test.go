package target

import (
	"testing"

	"github.com/ais/ais"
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
