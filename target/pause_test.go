package target

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
)

// pauseDisk pauses the disk at a position in the key's order.
func (s *script) pauseDisk(id ais.NodeID, position int) ais.MountpathID {
	t := s.nodes[id].target
	paused := orderOf(t, s.slot(s.key))[position].Path.ID
	t.Disks().Pause(paused, errors.New("the test pauses it"))
	s.sleep(townLife)
	return paused
}

// disksWithKey counts the disks of a node that serve and have a record of the key.
func (s *script) disksWithKey(id ais.NodeID) (count int) {
	for _, store := range s.nodes[id].target.disks.Stores() {
		items, err := store.NameItems(s.b.ID, s.key)
		if err != nil {
			s.t.Fatal(err)
		}
		count += min(len(items), 1)
	}
	return count
}

func TestPausedDiskGetsOnlyWhatItMissed(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		node, resilvering := s.restartWithResilverSwitch(3)
		s.wantAcknowledged(s.startPut(3, "unflushed"))
		s.sleep(2 * stableEvery)
		written := s.stored(3)[0].Modified
		paused := s.pauseDisk(3, 0)
		s.wantAcknowledged(s.startWrite(3, s.sibling, "missed", ais.Condition{}))
		s.sleep(time.Minute)
		if s.disksWithKey(3) != 0 || node.WholeUnder() != 0 || node.CaughtUp() != 0 {
			t.Fatalf("the paused disk was rebuilt, or the node reports that nothing is left to do\n%s", s.picture())
		}
		if !node.ReadsSlowly(s.b.ID, s.key) {
			t.Error("reads do not prefer the other replica")
		}

		resilvering.Store(false)
		s.enable(3, paused)
		if mountOf(node, paused).Store().Stable(s.slot(s.key), 2).Less(written) {
			t.Error("the disk has forgotten that its record is committed")
		}
		s.sleep(5 * fillLater)
		if got := s.disksWithKey(3); got != 1 {
			t.Fatalf("before the resilver has run, %d disks have the key, want 1", got)
		}
		resilvering.Store(true)
		s.settleMap()
		backfill, _ := node.Rebalance(s.Newest().Version())
		if copied := backfill.ObjRcv + node.Disks().Resilver().Objects; copied != 0 {
			t.Errorf("%d objects were fetched or moved, want none", copied)
		}
		if got, err := s.readAt(s.ctx, 3, s.b, s.sibling); got != "missed" {
			t.Errorf("got %q, %v, want the write that the disk has missed", got, err)
		}
		s.wantConverged("unflushed", 3, 2)
	})
}

func TestPausedDiskThatIsGivenUpIsRebuilt(t *testing.T) {
	for _, byOperator := range []bool{false, true} {
		runScript(t, 3, 2, func(s *script) {
			node := s.nodes[3].target
			paused := s.pauseDisk(3, 0)
			if !byOperator {
				node.Disks().Fail(paused, errors.New("it has not returned"))
			} else if err := node.Disks().Retire(s.ctx, paused, false, false); err != nil {
				t.Fatal(err)
			}
			s.settleMap()
			if s.disksWithKey(3) != 1 || len(node.Disks().Paused()) != 0 {
				t.Errorf("the disk was not rebuilt\n%s", s.picture())
			}
		})
	}
}

// A block device answers ais.NounLost with a medium error.
func TestOnlyCopyOnAPausedDiskIsNotLost(t *testing.T) {
	r, b, all := filled(t, 30)
	id := r.disks.Disks()[r.index("/mnt/b")].Path.ID
	r.Disks().Pause(id, errors.New("the test pauses it"))
	r.unavailable = "/mnt/b"
	r.awaitState(id, mountpath.Lost)
	r.awaitReady()
	for name := range all {
		if !r.disks.View(r.slotOf(b.ID, name), 1).Awaited {
			continue
		}
		_, err := r.read(b, name, nil)
		if !ais.IsKind(err, ais.Unavailable) || ais.NounOf(err) == ais.NounLost {
			t.Errorf("during the pause: got %v, want an error that asks for a retry", err)
		}
		r.Disks().Fail(id, errors.New("it has not returned"))
		_, err = r.read(b, name, nil)
		wantError(t, "after the pause", err, ais.Unavailable, ais.NounLost)
		return
	}
	t.Fatal("the disk holds no object")
}

func TestPauseSurvivesARestartThatFindsTheDisk(t *testing.T) {
	for missed := range int64(2) {
		runScript(t, 3, 2, func(s *script) {
			_, resilvering := s.restartWithResilverSwitch(3)
			s.pauseDisk(3, 0)
			if missed > 0 {
				s.wantAcknowledged(s.startWrite(3, s.sibling, "missed", ais.Condition{}))
			}
			resilvering.Store(false) // it would race with the backfill
			s.nodes[3].crash(disk.LoseAll)
			s.revive(3)
			s.sleep(5 * fillLater)
			if got := s.disksWithKey(3); got != 1 {
				t.Fatalf("%d disks have the key, want only the one that has returned", got)
			}
			resilvering.Store(true)
			s.settleMap()
			node := s.nodes[3].target
			backfill, _ := node.Rebalance(s.Newest().Version())
			if copied := backfill.ObjRcv + node.Disks().Resilver().Objects; copied > missed {
				t.Errorf("%d objects were fetched or moved, but the disk has missed %d", copied, missed)
			}
			if missed > 0 {
				s.wantBothKeys(3)
			}
			s.wantConverged("old", 3, 2)
		})
	}
}

// Such records may point into coded sets that were freed before the pause.
func TestPausedDiskIsNotAwaitedForItsOutdatedRecords(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		node := s.nodes[3].target
		s.nodes[2].pause(true) // the only witness that could make the records usable
		restored := orderOf(node, s.slot(s.key))[0].Path.ID
		if err := node.disks.Restored(s.ctx, s.Newest().Version(), restored); err != nil {
			t.Fatal(err)
		}
		s.step()
		s.pauseDisk(3, 0)
		s.nodes[2].pause(false)
		s.sleep(time.Minute)
		if s.disksWithKey(3) != 1 {
			t.Errorf("the slot was not rebuilt\n%s", s.picture())
		}
	})
}

func TestPausedMirrorGetsOnlyWhatItMissed(t *testing.T) {
	for position := range 2 {
		for _, spare := range []bool{false, true} {
			runScript(t, 1, 2, func(s *script) {
				node := s.nodes[1].target
				if spare {
					if _, err := node.Disks().Attach(s.ctx, "/mnt/spare", mountpath.Main); err != nil {
						t.Fatal(err)
					}
					s.sleep(townLife)
				}
				paused := s.pauseDisk(1, position)
				s.wantAcknowledged(s.startWrite(1, s.sibling, "missed", ais.Condition{}))
				s.sleep(time.Minute)
				if got := s.disksWithKey(1); got != 1 {
					t.Errorf("during the pause %d disks have the key, want 1", got)
				}
				if !node.Refers([]ais.SetID{ais.MakeSetID(7, 2, 1)})[0] {
					t.Error("a coded set may be freed, although the paused disk may point into it")
				}
				s.enable(1, paused)
				s.sleep(townLife)
				s.settleMap()
				if got := node.Disks().Resilver().Objects; got != 1 || s.disksWithKey(1) != 2 {
					t.Errorf("position %d, spare %t: %d objects were copied, want 1\n%s", position, spare, got, s.picture())
				}
			})
		}
	}
}

func TestPausedMirrorRevivesNoDeletedKey(t *testing.T) {
	for _, purged := range []bool{false, true} {
		runScript(t, 1, 2, func(s *script) {
			node, resilvering := s.restartWithResilverSwitch(1)
			paused := s.pauseDisk(1, 0)
			s.wantAcknowledged(s.startPut(1, absent))
			s.settleMap()
			s.sleep(4 * purgeEvery)
			if len(s.stored(1)) == 0 {
				t.Error("the tombstone was purged during the pause")
			}
			resilvering.Store(!purged)
			s.enable(1, paused)
			s.sleep(4 * purgeEvery)
			resilvering.Store(true)
			s.sleep(2 * townLife)
			if node.Disks().Astray() {
				t.Fatalf("the disk has not got its slot back\n%s", s.picture())
			}
			s.wantValue(absent, 1)
		})
	}
}

func TestDrainContinuesAfterAPause(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		node, resilvering := s.restartWithResilverSwitch(1)
		resilvering.Store(false)
		id := orderOf(node, s.slot(s.key))[0].Path.ID
		if err := node.Disks().Retire(s.ctx, id, false, false); err != nil {
			t.Fatal(err)
		}
		s.enable(1, s.pauseDisk(1, 0))
		resilvering.Store(true)
		s.settleMap()
		s.await("the disk is drained", time.Minute, func() bool { return mountOf(node, id).Path.State() == mountpath.Disabled })
		s.wantValue("old", 1)
	})
}

func TestDiskThatHangsWhileItReturnsPausesAgain(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		node := s.nodes[3]
		paused := s.pauseDisk(3, 0)
		index := mountOf(node.target, paused).Path.Data() + "/index"
		responds := make(chan struct{})
		node.mem.SetHook(func(op disk.Op) error {
			if strings.HasPrefix(op.Name, index) {
				<-responds
			}
			return nil
		})
		enable := s.start(func() (string, error) { return "", node.target.Disks().Enable(s.ctx, paused, "") })
		node.target.Disks().Pause(paused, errors.New("it hangs again"))
		s.sleep(townLife)
		if mountOf(node.target, paused).Path.State() != mountpath.Lost || s.disksWithKey(3) != 0 {
			t.Errorf("the disk is not paused\n%s", s.picture())
		}
		if inUse, _ := node.target.Hanging(); inUse || mountOf(node.target, paused).Path.OldestCall() == 0 {
			t.Error("want a disk that still hangs, and for which nothing waits")
		}
		close(responds)
		<-enable.done
		if enable.err == nil {
			t.Error("Enable has waited for the disk")
		}
		s.sleep(townLife)
		s.enable(3, paused)
		s.settleMap()
		s.wantConverged("old", 3, 2)
	})
}

func TestReadsAvoidASlowDisk(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		node := s.nodes[1]
		disks := orderOf(node.target, s.slot(s.key))
		var reads atomic.Int64
		synced := make(chan struct{})
		node.mem.SetHook(func(op disk.Op) error {
			switch {
			case !strings.HasPrefix(op.Name, disks[0].Path.Data()+"/volumes"):
			case op.Kind == disk.OpRead:
				reads.Add(1)
			case op.Kind == disk.OpSync:
				<-synced
			}
			return nil
		})
		disks[0].Path.SetSlow(true)
		s.wantValue("old", 1)
		if reads.Load() != 0 || node.target.ReadsSlowly(s.b.ID, s.key) {
			t.Error("the slow disk is read although it has a mirror")
		}

		put := s.startPut(1, "new")
		if got, err := s.readAt(s.ctx, 1, s.b, s.key); got != "old" || reads.Load() == 0 {
			t.Errorf("while only the mirror has a write: got %q, %v, want the old value from the slow disk", got, err)
		}
		close(synced)
		s.wantAcknowledged(put)
		s.wantValue("new", 1)

		disks[1].Path.SetSlow(true)
		if !node.target.ReadsSlowly(s.b.ID, s.key) {
			t.Error("both disks are slow, but reads do not prefer another node")
		}
	})
}
