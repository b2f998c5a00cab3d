package target

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/target/replica"
)

// These tests deliver a record after the cluster has moved on without it. A replica that accepted
// the record would serve a different value than the other replicas.

// wantFenced delivers a late write and checks that nodes 2 and 1 keep the old value.
func (s *script) wantFenced(on link, late replica.Write) {
	s.t.Helper()
	err := s.deliverLate(on, late)
	s.wantConverged("old", 2, 1)
	if !ais.IsKind(err, ais.StaleMap) {
		s.t.Errorf("late write: got %v, want StaleMap", err)
	}
}

// deposeDuringWrite starts a write at node 3 that reaches no replica, and then makes node 2 the home.
// It returns the original message to node 2 and the handoff, both undelivered.
func (s *script) deposeDuringWrite() (on link, original, handoff replica.Write) {
	s.t.Helper()
	to2, to1 := s.links.drop(writeMessages, 3, 2), s.links.drop(writeMessages, 3, 1)
	put := s.startPut(3, "late")
	original = s.intercepted(to2)
	s.setState(cmap.Maintenance, 3)
	<-put.done
	if handoff = s.intercepted(to2); !handoff.HandedOn {
		s.t.Fatal("node 3 did not hand off its write")
	}
	to2.lift()
	to1.lift()
	s.wantValue("old", 2)
	return to2.link, original, handoff
}

// crashDuringWrite crashes node 2 after it has sent a record and before the record is on its own disk.
// It returns the undelivered message to node 1.
func (s *script) crashDuringWrite() (link, replica.Write) {
	s.t.Helper()
	home := s.nodes[2]
	s.step()
	before := home.mem.Clone()
	lost := s.links.drop(writeMessages, 2, 1)
	s.startPut(2, "late")
	home.crash(disk.LoseAll)
	home.mem = before.Crash(nil, disk.LoseAll)
	lost.lift()
	return lost.link, s.intercepted(lost)
}

// The same process is the home again, so only the epoch shows that the record is obsolete.
func TestWriteFromEarlierEpochIsFenced(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		on, late, _ := s.deposeDuringWrite()
		s.setState(cmap.Alive, 3)
		s.awaitBackfill(3)
		s.wantFenced(on, late)
	})
}

// Either the epoch check or the sender check is enough to reject this record.
func TestWriteFromFormerHomeIsFenced(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		on, late, _ := s.deposeDuringWrite()
		s.wantFenced(on, late)
	})
}

// A change of home starts a new epoch, so the test has to alter the message to reach the sender check.
func TestWriteFromOtherThanHomeIsFenced(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		on, late, handoff := s.deposeDuringWrite()
		late.Epoch = handoff.Epoch
		s.wantFenced(on, late)
	})
}

func TestHandoffAfterTakeoverIsFenced(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		on, _, handoff := s.deposeDuringWrite()
		s.wantFenced(on, handoff)
	})
}

// A quick restart leaves the replica set and its epoch unchanged.
func TestWriteFromEarlierIncarnationIsFenced(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		on, late := s.crashDuringWrite()
		s.revive(2)
		s.wantValue("old", 2)
		s.wantFenced(on, late)
	})
}

// Replicas accept records from the previous process until the map names the new one. A home that
// reconciled before then would miss them.
func TestRestartedHomeWaitsForFencing(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		on, late := s.crashDuringWrite()
		s.locked(func() { s.nodes[2].mayReturn = time.Now().Add(2 * townLife) })
		s.revive(2)
		if err := s.deliverLate(on, late); err != nil {
			s.t.Fatalf("write before the map records the restart: %v", err)
		}
		s.sleep(2 * townLife)
		s.wantConverged("late", 1, 2)
	})
}
