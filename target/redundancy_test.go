package target

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/replica"
)

// In a script, nodes with odd numbers have two disks.

// loseFirstDisk fails the disk on which a node keeps the key.
func (s *script) loseFirstDisk(id ais.NodeID) ais.MountpathID {
	t := s.nodes[id].target
	lost := orderOf(t, s.slot(s.key))[0].Path.ID
	t.Disks().Fail(lost, errors.New("the test fails it"))
	s.sleep(townLife)
	return lost
}

// stored returns what a node's first disk for the key holds of it.
func (s *script) stored(id ais.NodeID) []volume.Item {
	s.t.Helper()
	items, err := orderOf(s.nodes[id].target, s.slot(s.key))[0].Store().NameItems(s.b.ID, s.key)
	if err != nil {
		s.t.Fatal(err)
	}
	return items
}

func TestWriteIsMirroredWhileANodeIsAway(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.kill(2)
		s.wantAcknowledged(s.startPut(1, "new"))
		s.loseFirstDisk(1)
		s.wantValue("new", 1)
		s.revive(2)
		s.settleMap()
		s.wantConverged("new", 1, 2)
	})
}

func TestReturningReplicaIsUsedAfterADiskLoss(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.locked(func() { s.waits = false })
		s.kill(2)
		s.sleep(townLife)
		s.loseFirstDisk(1)
		s.wantReadRefused(1)
		s.revive(2)
		s.settleMap()
		s.wantConverged("old", 1, 2)
	})
}

func TestForgettingADiskKeepsTheAbsentReplica(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.kill(2)
		if err := s.nodes[1].target.Disks().Forget(s.ctx, s.loseFirstDisk(1)); err != nil {
			t.Fatal(err)
		}
		s.sleep(townLife)
		s.wantReadRefused(1)
		s.kill(1)
		s.revive(1)
		s.sleep(townLife)
		s.wantReadRefused(1)
		s.revive(2)
		s.settleMap()
		s.wantConverged("old", 1, 2)
	})
}

func TestForgettingNodesKeepsTheirBackfilledCopy(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		s.addNode()
		s.awaitBackfill(2)
		s.fill(false)
		s.setState(cmap.Maintenance, 2)
		s.addNode()
		s.kill(1)
		s.change(func(m *cmap.Map) (*cmap.Map, error) { return m.Forget(1) })
		s.setState(cmap.Alive, 2)
		s.settleMap()
		s.wantConverged("old", 3)
	})
}

func TestLostDiskOfAStandInIsNotMissedForEver(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.kill(2)
		s.wantAcknowledged(s.startPut(3, "new"))
		lost := s.loseFirstDisk(1)
		s.revive(2)
		s.settleMap()
		if err := s.nodes[1].target.Disks().Retire(s.ctx, lost, true, false); err != nil {
			t.Errorf("detach without force: %v", err)
		}
	})
}

func TestPurgeWaitsOnlyForTheSlotsOfAnAbsentNode(t *testing.T) {
	for away, want := range map[ais.NodeID]bool{1: true, 2: false} {
		runScript(t, 3, 2, func(s *script) {
			s.kill(away)
			s.wantAcknowledged(s.startPut(3, absent))
			home := s.nodes[3].target
			if got := home.purgeable(s.ctx, home.Map()).Has(s.slot(s.key)); got != want {
				t.Errorf("with node %d away: purgeable is %v, want %v", away, got, want)
			}
			for _, c := range s.living() {
				if c.target.CaughtUp() != s.Newest().Version() {
					t.Errorf("with node %d away: node %d has not caught up", away, c.id)
				}
			}
		})
	}
}

func TestPurgeWaitsForAFormerStandIn(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.kill(2)
		s.wantAcknowledged(s.startPut(3, "also on node 1"))
		s.revive(2)
		s.awaitBackfill(2)
		s.wantAcknowledged(s.startPut(3, absent))
		if home := s.nodes[3].target; home.purgeable(s.ctx, home.Map()).Count() > 0 {
			t.Error("the tombstone may be purged while node 1 holds the object")
		}
	})
}

func TestClientsMoveNoPayloadAndAreNotThrottled(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.locked(func() { s.filling, s.bandwidth = Filling{}, 1 })
		s.wantAcknowledged(s.startPut(1, "new"))
		s.addNode()
		home, began := s.nodes[2].target, time.Now()
		home.budget.Spend(1 << 40)
		page, err := home.List(s.ctx, 0, &replica.ListHomed{Map: s.Newest().Version(), Request: ais.ListRequest{Bucket: s.b, Limit: 10}})
		if err != nil || len(page.Entries) != 1 {
			t.Fatalf("list: %+v, %v", page, err)
		}
		if o, err := home.Stat(s.ctx, s.b, s.key, nil); err != nil || o.Size != 100 || o.Attributes.ETag != page.Entries[0].ETag {
			t.Errorf("head: %+v, %v, listed as %+v", o, err, page.Entries[0])
		}
		if len(s.stored(2)) > 0 {
			t.Error("a listing or a HEAD has copied the object")
		}
		if s.wantValue("new", 2); time.Since(began) > scriptStep {
			t.Errorf("the requests took %v of virtual time", time.Since(began))
		}
	})
}

func TestMoreCopiesSurviveMoreFailures(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.switchCopies(s.b, 3, townLife)
		s.awaitBackfill(1)
		s.wantReadRefused(1) // it has only the records written from now on
		s.convert(s.b, 3, 0, townLife)
		s.kill(3, 2)
		s.wantValue("old", 1)
	})
}

func TestFewerCopiesLeaveNoOutdatedRecord(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		s.convert(s.b, 2, 0, townLife)
		s.wantAcknowledged(s.startPut(3, absent))
		s.wantReadRefused(1)
		if home := s.nodes[3].target; home.purgeable(s.ctx, home.Map()).Count() > 0 {
			t.Error("the tombstone may be purged while node 1 holds the object")
		}
		if s.settleMap(); len(s.stored(1)) > 0 {
			t.Errorf("node 1 still holds %+v", s.stored(1))
		}
	}, 3)
}

func TestOutdatedRecordOfAnEarlierEraIsNotRevived(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.setState(cmap.Maintenance, 2)
		s.wantAcknowledged(s.startPut(3, "outdated"))
		s.convert(s.b, 1, 0, townLife)
		s.wantAcknowledged(s.startPut(3, "new"))
		s.kill(3)
		s.setState(cmap.Out, 3) // node 1 backfills for two copies, and cannot for one
		s.sleep(2 * townLife)
		s.revive(3)
		s.setState(cmap.Alive, 2)
		s.settleMap()
		s.wantValue("new", 3)
	})
}

// With a node out, the home's second disk holds a replica for three copies, but none for two.
func TestOutdatedRecordOnASecondDiskIsNotRevived(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.fill(false)
		s.switchCopies(s.b, 3, townLife)
		s.kill(3)
		s.wantAcknowledged(s.startPut(2, "outdated"))
		s.revive(3)
		s.switchCopies(s.b, 2, townLife)
		s.kill(2)
		s.setState(cmap.Out, 2)
		s.wantAcknowledged(s.startPut(3, "new"))
		s.revive(2)
		s.setState(cmap.Out, 1) // or that disk would need no backfill
		s.settleMap()
		s.wantValue("new", 3)
	})
}

func TestRestoredDisksAreNotTrusted(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		node := s.nodes[2]
		snapshot := node.mem.Clone()
		s.wantAcknowledged(s.startPut(2, "new"))
		s.sleep(2 * stableEvery)
		node.crash(disk.LoseAll)
		node.mem = snapshot.Crash(node.rng, disk.LoseAll)
		s.stall(2)
		node.start()
		s.step()
		node.crash(disk.LoseAll)
		s.locked(func() { node.restored, node.stalled = true, false })
		s.revive(2)
		s.wantValue("new", 2)
	})
}

func TestPartFindsItsUploadAfterADiskLoss(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		home := s.nodes[3].target
		u, err := home.CreateUpload(s.ctx, s.b, s.key, ais.Attributes{})
		if err != nil {
			t.Fatal(err)
		}
		s.fill(false)
		s.loseFirstDisk(3)
		// Commit is what remains of PutPart if the disk fails after its first check of the upload.
		if _, err := home.Commit(s.ctx, s.b, &Received{Name: s.key, Upload: u.ID, Part: 1, Write: home.clock.Write()}); err != nil {
			t.Errorf("part: %v", err)
		}
	})
}

func TestReadIsRetriedIfAnotherRepairedItsDamage(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		home := s.nodes[2].target
		if o, err := home.operate(s.b, s.key); err != nil || !home.healed(context.Background(), o, ais.Errorf(ais.Corrupt, "repaired since")) {
			t.Errorf("the read is not tried again: %v", err)
		}
	})
}
