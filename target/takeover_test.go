package target

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// These tests cover what must happen before a new home serves a slot.

// Node 1 misses two joins and serves reads until its lease expires.
func TestTakeoverWaitsForEveryFormerHome(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		s.stall(1)
		s.addNode()
		s.addNode()
		s.wantNoStaleRead(s.startPut(3, "new"), 1)
		s.sleep(townLife)
		s.wantAcknowledged(s.startPut(3, "new"))
		s.wantReadRefused(1)
	})
}

// If node 2 reported the map as sealed during its handoff, node 3 would backfill without the record.
func TestSealWaitsForRunningWrites(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.links.drop(writeMessages, 2, 1)
		handoff := s.links.hold(writeMessages, 2, 3)
		put := s.startPut(2, "new")
		s.addNode()
		s.sleep(handOnMost / 2)
		handoff.lift()
		s.settleMap()
		s.wantConverged("new", 2, 3)
		s.wantAcknowledged(put)
	})
}

// Node 3 misses the maps in which node 2 was the home and let another client create the key. If it
// handed its own write to node 4, both If-None-Match requests would succeed.
func TestHandoffSkipsNoHome(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.wantAcknowledged(s.startPut(3, absent))
		create := ais.Condition{IfNoneMatchAny: true}
		s.links.drop(writeMessages, 3, 2)
		first := s.startWrite(3, s.key, "first", create)
		s.stall(3)
		s.setState(cmap.Maintenance, 3)
		s.sleep(townLife)
		s.wantAcknowledged(s.startWrite(2, s.key, "second", create))
		s.addNode()
		s.setState(cmap.Alive, 3)
		s.sleep(townLife / 4) // node 3 is granted a lease for the newest map
		handoff := s.links.hold(writeMessages, 3, 4)
		s.skipToNewestMap(3)
		handoff.lift()
		if <-first.done; first.err == nil {
			s.t.Fatal("two If-None-Match writes of one key succeeded")
		}
		s.settleMap()
		s.wantConverged("second", 4, 3)
	})
}

// The home dies when its write has reached only one of the two other replicas.
func TestTakeoverReconcilesReplicas(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		s.fill(false) // the end of a backfill reconciles too
		s.links.drop(writeMessages, 3, 2)
		s.startPut(3, "new")
		s.kill(3)
		s.wantConverged("new", 1, 2)
	})
}

// Node 2 missed a write. Its in-sync mark is still on disk when it becomes the home again.
func TestReturningHomeIsNotInSync(t *testing.T) {
	runScript(t, 2, 1, func(s *script) {
		s.fill(false)
		s.setState(cmap.Maintenance, 2)
		s.wantAcknowledged(s.startPut(1, "new"))
		s.setState(cmap.Alive, 2)
		s.wantValue("new", 2)
	})
}
