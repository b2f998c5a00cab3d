package target

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
)

// writeWithStandIn writes "precious" to nodes 3 and 1, while node 2 is down. After change, both fail before the write is
// known to be committed. No replica is in sync then, so the home must give the record a new stamp and send it to node 2.
func (s *script) writeWithStandIn(size int, change func(body []byte)) (body []byte) {
	s.t.Helper()
	s.kill(2)
	s.fill(false)
	body = content("precious", size)
	if _, err := s.nodes[3].target.Put(s.ctx, putRequest(s.b, s.key, body)); err != nil {
		s.t.Fatal(err)
	}
	change(body)
	s.nodes[3].crash(disk.KeepAll)
	s.nodes[1].crash(disk.KeepAll)
	s.setState(cmap.Down, 1, 3)
	s.revive(2)
	s.revive(1)
	s.revive(3)
	s.await("the slot is taken over", time.Minute, s.nodes[3].target.AllReady)
	return body
}

// rotBytes damages the place on a node's first disk where some bytes of a body begin.
func (s *script) rotBytes(id ais.NodeID, rest []byte) {
	s.t.Helper()
	on := orderOf(s.nodes[id].target, s.slot(s.key))[0]
	if err := on.Store().Flush(); err != nil {
		s.t.Fatal(err)
	}
	s.rotOn(id, on, string(rest[:32]))
}

// rotExtents damages each extent of a body on node 3.
func (s *script) rotExtents(body []byte) {
	for at := 0; at < len(body); at += ais.ExtentMax {
		s.rotBytes(3, body[at:])
	}
}

func (s *script) inspectNode(id ais.NodeID) error {
	return s.nodes[id].target.Inspect(s.ctx, inspectEverything(), &toldProgress{})
}

func TestDamagedPayloadIsRepairedWhenItsRecordGetsANewStamp(t *testing.T) {
	list := func(s *script) {
		page, err := s.nodes[3].target.list(s.ctx, s.Newest().Version(), &ais.ListRequest{Bucket: s.b, Limit: 10})
		if err != nil || len(page.Entries) != 1 {
			s.t.Fatalf("got %+v, %v, want only %s", page, err, s.key)
		}
	}
	for name, meet := range map[string]func(*script){
		"by a read":     func(s *script) { s.wantValue("precious", 3) },
		"by a listing":  list,
		"by a backfill": func(s *script) { s.settleMap() },
		"after an inspection that could not repair it": func(s *script) {
			s.nodes[1].crash(disk.KeepAll)
			_ = s.inspectNode(3) // node 1 does not answer
			s.revive(1)
			list(s)
		},
	} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 3, 2, func(s *script) {
				s.writeWithStandIn(3*ais.ExtentMax, s.rotExtents)
				meet(s)
				s.settleMap()
				s.wantConverged("precious", 3, 2)
			})
		})
	}
}

// The rebuilt index has no extent of the write, so the repair stages them. Only node 1, with the old stamp, has them intact.
func TestRepairOfExtentsAloneSurvivesARestart(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		body := s.writeWithStandIn(300<<10, func([]byte) {})
		s.wantConverged("precious", 3)
		s.awaitBackfill(3)
		s.awaitBackfill(2)
		s.rotBytes(2, body)
		s.loseVolumeAndIndex(3, body[:32])
		if err := s.inspectNode(3); err != nil {
			t.Fatal(err)
		}
		s.settleMap()
		s.nodes[3].crash(disk.KeepAll)
		s.revive(3)
		store := orderOf(s.nodes[3].target, s.slot(s.key))[0].Store()
		for _, it := range s.stored(3) {
			if _, err := store.Verify(s.ctx, it); err != nil {
				t.Error(err)
			}
		}
		s.wantValue("precious", 3)
	})
}

// loseVolumeAndIndex restarts a node without its indexes, and without the volumes that contain some bytes.
func (s *script) loseVolumeAndIndex(id ais.NodeID, contained []byte) {
	s.t.Helper()
	node := s.nodes[id]
	node.crash(disk.KeepAll)
	var failed error
	for _, file := range (&wrecker{teller: s.teller}).volumes(node) {
		all, err := node.mem.ReadFile(file)
		if bytes.Contains(all, contained) {
			err = node.mem.Remove(file)
		}
		failed = errors.Join(failed, err)
	}
	for _, dir := range node.mounts {
		failed = errors.Join(failed, disk.PebbleFS(node.mem).RemoveAll(dir+"/.ais/index"))
	}
	if failed != nil {
		s.t.Fatal(failed)
	}
	s.revive(id)
}

// An interrupted write has reached only node 1. The new home, node 4, must not take it in place of its damaged record,
// because it would serve it without sending it to node 2.
func TestRepairTakesNoUncommittedNewerRecord(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		s.fill(false)
		s.links.drop(scanMessages, 2, 1)
		s.wantAcknowledged(s.startPut(3, "precious"))
		s.links.drop(writeMessages, 3, 2)
		s.startPut(3, "interrupted")
		s.kill(3)
		blocked := s.links.drop(writeMessages, 4, 1)
		s.addNode()
		s.sleep(townLife)
		s.wantValue("precious", 4)
		blocked.lift()
		s.rotBytes(4, content("precious", 100))

		const fetchDelay = 50 * time.Millisecond
		s.links.fetchDelay.Store(int64(fetchDelay))
		time.AfterFunc(fetchDelay/2, func() { s.nodes[2].crash(disk.KeepAll) }) // between its answer and the fetch
		if got, err := s.readAt(s.ctx, 4, s.b, s.key); err == nil && got != "precious" {
			t.Errorf("got %q, which node 2 lacks", got)
		}
	})
}

// Node 2 gets the payload of an interrupted write, but not its record. The other replicas get both, and fail. While the
// home's repair waits for the payload, its backfill drops the record.
func TestRepairDoesNotBringBackADroppedRecord(t *testing.T) {
	for name, away := range map[string][]ais.NodeID{"with its own record": {3}, "with that of another replica": {3, 4}} {
		home := away[len(away)-1]
		t.Run(name, func(t *testing.T) {
			runScript(t, int(home), len(away)+1, func(s *script) {
				s.fill(false)
				blocked := s.links.drop(writeMessages, home, 2)
				body := content("interrupted", 300<<10)
				s.start(func() (string, error) {
					_, err := s.nodes[home].target.Put(s.ctx, putRequest(s.b, s.key, body))
					return "", err
				})
				s.rotBytes(home, body)
				s.kill(away...)
				blocked.lift()
				s.advanceWatermark()
				for _, id := range away {
					s.revive(id)
				}
				slow := s.links.hold(extentReplies, home, home-1)
				inspection := s.start(func() (string, error) { return "", s.inspectNode(home) })
				if slow.latest() == nil {
					t.Fatal("the repair fetches no extent")
				}
				s.awaitBackfill(home)
				slow.lift()
				<-inspection.done
				s.wantConverged("old", home, 2)
			})
		})
	}
}

// Each read of a bad sector is slow, and counts against the disk. The repair is not that of the home, which would make
// the other node repair too, and ask for the record.
func TestRepairDoesNotReadARecordThatIsKnownToBeLost(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.wantAcknowledged(s.startPut(2, "precious"))
		s.advanceWatermark()
		s.rotBytes(1, content("precious", 100))
		s.rotBytes(2, content("precious", 100))
		if err := s.inspectNode(1); err != nil {
			t.Fatal(err)
		}
		node, slot := s.nodes[1].target, s.slot(s.key)
		on := orderOf(node, slot)[0]
		before := on.Store().Stats().Damaged
		if _, left, err := node.heal(s.ctx, on, slot); err != nil || len(left) != 1 {
			t.Fatalf("got %+v, %v, want one lost item", left, err)
		}
		if got := on.Store().Stats().Damaged - before; got != 0 {
			t.Errorf("the repair has met the damage %d more times, want 0", got)
		}
	})
}
