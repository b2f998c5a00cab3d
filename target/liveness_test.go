package target

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// wantReported lets time pass, and checks whether a node was reported meanwhile.
func (s *script) wantReported(id ais.NodeID, within time.Duration, want bool) {
	s.t.Helper()
	began := time.Now()
	s.sleep(within)
	var got bool
	s.locked(func() { got = s.nodes[id].accused.After(began) })
	if got != want {
		s.t.Errorf("node %d reported within %v: got %v, want %v", id, within, got, want)
	}
}

func TestReplicaWithAQueuedWriteIsNotReported(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		queue := s.links.hold(writeMessages, 3, 2)
		put := s.startPut(3, "new")
		s.wantReported(2, 8*time.Second, false)
		queue.lift()
		s.wantAcknowledged(put)
	})
}

func TestDeadReplicaIsReported(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.nodes[2].crash(disk.LoseAll)
		s.startPut(3, "new")
		s.wantReported(2, time.Second, true)
	})
}

func TestReplicaThatStoresNothingIsReportedAfterTheClientHasLeft(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.links.hold(writeMessages, 3, 2)
		s.startPut(3, "new")
		s.sleep(writePatience + time.Second)
		s.wantReported(2, time.Second, true)
	})
}
