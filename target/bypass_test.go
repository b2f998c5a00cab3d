package target

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
)

const bypassLimit = 12 * time.Minute

// tryBypass makes the first disk of the key slow, and asks for its bypass.
func (s *script) tryBypass(id ais.NodeID) (_ ais.MountpathID, accepted bool) {
	node := s.nodes[id].target
	slow := orderOf(node, s.slot(s.key))[0].Path
	slow.SetSlow(true)
	return slow.ID, node.Bypass(slow.ID, errors.New("it is slow"), bypassLimit)
}

// bypass has node 3 bypass the first disk of the key, and then write the sibling without that disk.
func (s *script) bypass() *mountpath.Path {
	s.t.Helper()
	node := s.nodes[3]
	id, accepted := s.tryBypass(3)
	if !accepted {
		s.t.Fatalf("the bypass is refused\n%s", s.picture())
	}
	s.sleep(townLife)
	s.enable(3, id)
	s.sleep(5 * fillLater)
	slow := mountOf(node.target, id).Path
	written := make(chan struct{})
	node.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpSync && strings.HasPrefix(op.Name, slow.Dir) {
			<-written
		}
		return nil
	})
	put := s.startWrite(3, s.sibling, "missed", ais.Condition{})
	succeeded := put.succeeded()
	close(written)
	if !succeeded || !node.target.Bypassed(id) {
		s.t.Fatalf("the write waits for the slow disk\n%s", s.picture())
	}
	return slow
}

func (s *script) wantBothKeys(id ais.NodeID) {
	s.t.Helper()
	s.wantValue("old", id)
	if got, err := s.readAt(s.ctx, id, s.b, s.sibling); got != "missed" {
		s.t.Errorf("got %q, %v, want the write that the slow disk has missed", got, err)
	}
}

func TestBypassedDiskCatchesUpWhenItIsNoLongerSlow(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		node := s.nodes[3].target
		slow := s.bypass()
		s.sleep(11 * time.Minute) // longer than a disk is awaited after a pause
		if !node.Bypassed(slow.ID) || s.disksWithKey(3) != 1 || !node.ReadsSlowly(s.b.ID, s.key) {
			t.Fatalf("the slow disk is back in use, or was copied\n%s", s.picture())
		}
		slow.SetSlow(false)
		s.settleMap()
		backfill, _ := node.Rebalance(s.Newest().Version())
		if backfill.ObjRcv+node.Disks().Resilver().Objects != 0 || orderOf(node, s.slot(s.key))[0].Path != slow {
			t.Errorf("the disk has not got its slot back without a copy\n%s", s.picture())
		}
		s.wantBothKeys(3)
	})
}

func TestBypassEndsAtItsLimit(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		slow := s.bypass()
		s.sleep(bypassLimit)
		s.settleMap()
		if s.nodes[3].target.Bypassed(slow.ID) || slow.State() != mountpath.Enabled {
			t.Errorf("the slow disk is not back in use\n%s", s.picture())
		}
		s.wantBothKeys(3)
	})
}

func TestBypassKeepsEveryCopy(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		slow := s.bypass()
		s.nodes[2].crash(disk.LoseAll)
		s.wantBothKeys(3)
		s.kill(2)
		s.awaitBackfill(3)
		if s.nodes[3].target.Bypassed(slow.ID) {
			t.Error("the bypass has outlasted the failure of another node")
		}
		s.wantBothKeys(3)
	})
}

func TestBypassedDiskIsDrained(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		slow := s.bypass()
		if err := s.nodes[3].target.Disks().Retire(s.ctx, slow.ID, false, false); err != nil {
			t.Fatal(err)
		}
		s.settleMap()
		s.await("the disk is drained", time.Minute, func() bool { return slow.State() == mountpath.Disabled })
		s.kill(2)
		s.wantBothKeys(3)
	})
}

func TestBypassIsRefusedUnlessEveryCopyIsInSyncElsewhere(t *testing.T) {
	for name, c := range map[string]struct {
		nodes, copies int
		before        func(*script)
	}{
		"the only copy":    {3, 1, func(*script) {}},
		"a local mirror":   {1, 2, func(*script) {}},
		"the only disk":    {2, 2, func(*script) {}},
		"a node is down":   {3, 2, func(s *script) { s.kill(2) }},
		"a peer is behind": {3, 2, func(s *script) { s.loseFirstDisk(1) }},
		"two slow disks":   {3, 2, func(s *script) { orderOf(s.nodes[3].target, s.slot(s.key))[1].Path.SetSlow(true) }},
	} {
		runScript(t, c.nodes, c.copies, func(s *script) {
			c.before(s)
			if _, accepted := s.tryBypass(ais.NodeID(c.nodes)); accepted {
				t.Errorf("%s: the disk is bypassed", name)
			}
		})
	}
}
