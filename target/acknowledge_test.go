package target

import (
	"errors"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// These tests cover when a write may be acknowledged or become visible.

func TestAckWaitsForEveryReplica(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		lost := s.links.drop(writeMessages, 3, 1)
		put := s.startPut(3, "new")
		s.wantNoStaleRead(put, 1)
		lost.lift()
		s.wantAcknowledged(put)
		s.kill(3, 2)
		s.wantValue("new", 1)
	})
}

// Node 2 has left the replica set without knowing it, and serves reads until its lease expires.
func TestAckWaitsForFormerReplica(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.stall(2)
		s.setState(cmap.Maintenance, 2)
		put := s.startPut(3, "new")
		s.wantNoStaleRead(put, 2)
		s.wantAcknowledged(put)
		s.wantReadRefused(2)
	})
}

// Node 3 confirms a write, is marked out, outdates the slot and returns, all while the write waits for
// node 2. Backfill skips pending writes, so the home must send the record again.
func TestAckFromEarlierEpochIsDiscarded(t *testing.T) {
	for _, restart := range []bool{false, true} { // without a restart, only the replica sets show that it was away
		runScript(t, 4, 3, func(s *script) {
			lost := s.links.drop(writeMessages, 4, 2)
			put := s.startPut(4, "new")
			if restart {
				s.kill(3)
			} else {
				s.setState(cmap.Down, 3)
			}
			s.setState(cmap.Out, 3)
			s.settleMap()
			if restart {
				s.revive(3)
			} else {
				s.setState(cmap.Alive, 3)
			}
			s.settleMap()
			lost.lift()
			s.wantAcknowledged(put)
			s.wantConverged("new", 4, 3, 2)
		})
	}
}

// Node 1 confirms a write and then loses the disk with the record. The replica set does not change.
func TestAckFromEarlierIncarnationIsDiscarded(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		lost := s.links.drop(writeMessages, 3, 2)
		put := s.startPut(3, "new")
		node := s.nodes[1].target
		node.Disks().Fail(orderOf(node, s.slot(s.key))[0].Path.ID, errors.New("disk failed"))
		s.sleep(townLife)
		s.awaitBackfill(1)
		lost.lift()
		s.wantAcknowledged(put)
		s.settleMap()
		s.wantConverged("new", 3, 2, 1)
	})
}

// If node 2 served its uncommitted record, a client could read "new" there and then "old" at the home.
func TestReplicaDoesNotServeUncommittedWrite(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		lost := s.links.drop(writeMessages, 3, 1)
		put := s.startPut(3, "new")
		s.wantNoStaleRead(s.startGet(2), 3)
		lost.lift()
		s.wantAcknowledged(put)
		s.wantConverged("new", 3, 2, 1)
	})
}

func TestWriteNeedsMinimumCopies(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		s.kill(3, 1) // node 2 has one disk
		if s.startPut(2, "new").succeeded() {
			s.t.Fatal("a write was acknowledged with one of three copies")
		}
		s.wantValue("old", 2)
		s.revive(3)
		s.wantAcknowledged(s.startPut(3, "new"))
	})
}

// The first write times out but is still being replicated. A second If-None-Match must not replace it.
func TestConditionWaitsForUnfinishedWrite(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.wantAcknowledged(s.startPut(2, absent))
		create := ais.Condition{IfNoneMatchAny: true}
		lost := s.links.drop(writeMessages, 2, 1)
		<-s.startWrite(2, s.key, "first", create).done
		s.startWrite(2, s.key, "second", create)
		lost.lift()
		s.wantConverged("first", 2, 1)
	})
}
