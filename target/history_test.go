package target

import (
	"testing"

	"github.com/ais/ais"
)

// pair makes the bucket a paired one with versioning, and returns the condition for a version from another site.
func (s *script) pair(created ais.Stamp) ais.Condition {
	b := *s.b
	b.Versioning, b.Properties = ais.VersioningEnabled, map[string]string{ais.PropertyPaired: "0"}
	s.b = &b
	return ais.Condition{Arrival: &ais.Arrival{Version: ais.VersionID(created), Created: created}}
}

// The other site's clock is far ahead, and the new home has nothing of the key yet.
func TestPairedWriteFollowsAVersionOnANeighbor(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		arrival := s.pair(ais.MakeStamp(0xfffe, 1<<38, 0, 0))
		s.wantAcknowledged(s.startWrite(2, s.key, "arrived", arrival))
		s.sleep(2 * stableEvery)
		s.fill(false)
		s.addNode()
		again := s.startWrite(3, s.key, "again", arrival)
		<-again.done
		wantError(t, "the same arrival again", again.err, ais.Precondition, ais.NounArrival)
		s.wantAcknowledged(s.startPut(3, "later"))
		s.wantValue("later", 3)
		s.awaitBackfill(3)
		s.wantValue("later", 3)
	})
}

// A stamp of another cluster can look as if the new home had given it, and so as if nothing could be newer.
func TestPairedReadTrustsNoForeignStamp(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.pair(ais.Stamp{})
		s.wantAcknowledged(s.startPut(2, "current"))
		s.sleep(2 * stableEvery)
		s.fill(false)
		s.addNode()
		s.wantAcknowledged(s.startWrite(3, s.key, "ancient", s.pair(ais.MakeStamp(9, 9, s.nodes[3].target.clock.Epoch(), 9))))
		s.wantValue("current", 3)
	})
}
