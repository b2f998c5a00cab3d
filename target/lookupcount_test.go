package target

import (
	"testing"

	"github.com/ais/ais"
)

func TestNeighborLookupsAreCounted(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		want := func(when string, id ais.NodeID, lookups int64) {
			if all, inconclusive := s.nodes[id].target.NeighborLookups(); all != lookups || inconclusive != 0 {
				t.Errorf("%s: got %d lookups and %d inconclusive, want %d and 0", when, all, inconclusive, lookups)
			}
		}
		s.wantValue("old", 2)
		want("in sync", 2, 0)
		s.fill(false)
		s.addNode()
		s.wantValue("old", 3)
		want("on a new home", 3, 1)
		s.wantValue("old", 3)
		want("after the key was fetched", 3, 1)
	})
}

func TestNeighborLookupWithoutAWitnessIsInconclusive(t *testing.T) {
	runScript(t, 2, 1, func(s *script) {
		s.kill(2)
		s.wantAcknowledged(s.startPut(1, "new"))
		s.kill(1)
		s.revive(2)
		s.wantReadRefused(2)
		if all, inconclusive := s.nodes[2].target.NeighborLookups(); all == 0 || inconclusive != all {
			t.Errorf("got %d lookups and %d inconclusive, want some, all inconclusive", all, inconclusive)
		}
	})
}
