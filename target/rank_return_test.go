package target

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// putBeside stores an object of another bucket in the key's slot.
func (s *script) putBeside(b *ais.Bucket) {
	s.t.Helper()
	other := script{teller: &teller{town: s.town, b: b}}
	for i := 0; ; i++ {
		if name := fmt.Sprint("beside", i); other.slot(name) == s.slot(s.key) {
			s.wantAcknowledged(other.startWrite(s.home(s.key).id, name, "beside", ais.Condition{}))
			return
		}
	}
}

// A node that drops to third rank keeps the slot for a bucket with three copies, and gives up a bucket with two.
// When it is second again, its old commit watermark says nothing about that bucket.
func TestNodeThatRegainsItsRankGetsTheRecordsThatItGaveUp(t *testing.T) {
	for _, single := range []bool{false, true} {
		runScript(t, 2, 2, func(s *script) {
			s.links.singleScans.Store(single) // a bulk scan always begins with the first record
			s.putBeside(s.bucket[1])
			s.addNode()
			s.settleMap()
			if items := s.stored(1); len(items) != 0 {
				t.Fatalf("node 1 has not given up the key: %v", items)
			}
			s.kill(3)
			s.setState(cmap.Out, 3)
			s.settleMap()
			if items := s.stored(1); len(items) != 1 {
				t.Errorf("node 1 is in sync with %d records of the key, want 1", len(items))
			}
			s.kill(2)
			s.wantValue("old", 1)
		}, 3)
	}
}

// The key is never written again. One node is out while the copy count rises, and another while it falls.
func TestReplicasAgreeAfterChangesOfRankAndCopyCount(t *testing.T) {
	runScript(t, 4, 2, func(s *script) {
		s.putBeside(s.bucket[1])
		for _, step := range []struct {
			away   ais.NodeID
			copies int
		}{{4, 3}, {3, 2}} {
			s.kill(step.away)
			s.setState(cmap.Out, step.away)
			if !s.switchCopies(s.b, step.copies, time.Minute) {
				s.t.Fatalf("the conversion does not begin\n%s", s.picture())
			}
			s.settleMap()
			s.revive(step.away)
			if !s.convert(s.b, step.copies, 0, time.Minute) {
				s.t.Fatalf("the conversion does not end\n%s", s.picture())
			}
			s.settleMap()
			s.sleep(townLife)
			s.wantValue("old", 4, 3)
			s.audit()
		}
	}, 3)
}
