package target

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// These tests cover get-from-neighbor: how a home that is not in sync answers a read.

// Node 2 was in sync before it died, but only node 1 knows what was written afterwards.
func TestFormerReplicaIsNoWitnessOfLaterWrites(t *testing.T) {
	runScript(t, 2, 1, func(s *script) {
		s.kill(2)
		s.wantAcknowledged(s.startPut(1, "new"))
		s.kill(1)
		s.revive(2)
		s.wantReadRefused(2)
		s.revive(1)
		s.wantValue("new", 2)
	})
}

// strandWrite leaves an unacknowledged write on node 2 alone and moves the slot from [2 1] to [4 3],
// neither of which is in sync.
func (s *script) strandWrite(value string) {
	s.fill(false)
	s.links.drop(writeMessages, 2, 1)
	s.links.drop(writeMessages, 2, 3)
	s.startPut(2, value)
	s.addNode()
	s.addNode()
}

// Once a client has read an unacknowledged write, the write must survive the nodes that served it.
func TestNeighborReadReplicatesWhatItReturns(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.strandWrite("new")
		s.wantValue("new", 4)
		s.kill(4, 2)
		s.wantValue("new", 3)
	})
}

// readDuringRestamp checks that a second read does not see a record that the first is still replicating.
func readDuringRestamp(t *testing.T, value string) {
	runScript(t, 2, 2, func(s *script) {
		s.strandWrite(value)
		held := s.links.hold(writeMessages, 4, 3)
		s.startGet(4)
		s.intercepted(held)
		second := s.startGet(4)
		s.kill(4, 2)
		s.wantNoStaleRead(second, 3)
	})
}

func TestReadWaitsForRestampedWrite(t *testing.T)  { readDuringRestamp(t, "new") }
func TestReadWaitsForRestampedDelete(t *testing.T) { readDuringRestamp(t, absent) }

// abandonWrite leaves an unacknowledged write on node 2 and takes that node out of service. Node 1
// then moves its commit watermark past the write.
func (s *script) abandonWrite() {
	s.t.Helper()
	s.fill(false)
	lost := s.links.drop(writeMessages, 2, 1)
	s.startPut(2, "unacknowledged")
	s.setState(cmap.Maintenance, 2)
	lost.lift()
	s.wantConverged("old", 1)
}

func TestNeighborReadTrustsInSyncReplica(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.abandonWrite()
		s.setState(cmap.Alive, 2)
		s.wantValue("old", 2, 1)
	})
}

// With no replica in sync, node 2 has to keep its record. Node 1 backfills from its commit watermark,
// so it finds the record only under a new version.
func TestRecordIsRestampedWithoutInSyncReplica(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.abandonWrite()
		s.setState(cmap.Maintenance, 1)
		s.setState(cmap.Alive, 2)
		s.wantValue("unacknowledged", 2)
		s.awaitBackfill(2)
		s.setState(cmap.Alive, 1)
		s.settleMap()
		s.wantConverged("unacknowledged", 2, 1)
	})
}

// A new home fetches the parts of an upload before it completes it, for as long as that makes progress.
func TestCompletionOutlastsASlowFetchOfItsParts(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		old := s.nodes[2].target
		u, err := old.CreateUpload(s.ctx, s.b, s.key, ais.Attributes{})
		for n := 1; n <= 3 && err == nil; n++ {
			_, err = old.PutPart(s.ctx, partRequest(s.b, u, n, 100, 'p'))
		}
		if err != nil {
			t.Fatal(err)
		}
		s.fill(false)
		s.addNode()
		home, request := s.nodes[3].target, completion(s.b, u, [2]byte{3, 'p'})

		s.links.fetchDelay.Store(int64(2 * bringPatience))
		if _, err := home.Complete(s.ctx, request); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("with a source that delivers nothing: got %v, want a timeout", err)
		}
		s.links.fetchDelay.Store(int64(bringPatience * 2 / 3))
		if o, err := home.Complete(s.ctx, request); err != nil || o.Size != 100 {
			t.Errorf("with a slow source: got %+v, %v, want 100 bytes", o, err)
		}
	})
}

// readFromHungSource has a new home, node 3, begin to read an object from node 2, whose disks hang.
func (s *script) readFromHungSource(size int) *clientCall {
	s.t.Helper()
	if _, err := s.nodes[2].target.Put(s.ctx, putRequest(s.b, s.key, content("new", size))); err != nil {
		s.t.Fatal(err)
	}
	s.advanceWatermark()
	s.fill(false)
	s.addNode()
	s.links.fetchDelay.Store(int64(time.Hour))
	return s.start(func() (string, error) {
		reader, err := s.nodes[3].target.Open(s.ctx, s.b, s.key, nil)
		if err == nil {
			err = reader.Close()
		}
		return "", err
	})
}

// A node whose disks hang still takes calls. A fetch from it must not keep the latch of the key once the node is down.
func TestNeighborReadGivesUpASourceThatGoesDown(t *testing.T) {
	for name, size := range map[string]int{"brought here": 100, "read where it lies": adoptMost + 1} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 2, 2, func(s *script) {
				read := s.readFromHungSource(size)
				began := time.Now() // a script has a simulated clock
				s.setState(cmap.Down, 2)
				<-read.done
				if waited := time.Since(began); !ais.IsKind(read.err, ais.Unavailable) || waited >= lookPatience {
					t.Errorf("got %v after %v, want Unavailable as soon as the source is down", read.err, waited)
				}
				s.links.fetchDelay.Store(0)
				s.wantValue("new", 3)
			})
		})
	}
}

func TestNeighborReadGivesUpASourceThatStaysSilent(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		read := s.readFromHungSource(adoptMost + 1)
		<-read.done
		if !errors.Is(read.err, context.DeadlineExceeded) {
			t.Errorf("got %v, want a timeout", read.err)
		}
	})
}
