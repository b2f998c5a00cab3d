package target

import (
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
)

// Neither old holder can restore the slot: node 1 has left its replica set, and node 3 waits for the new home.
func TestAJoinRepairsWhatAnotherNodesDiskHasLost(t *testing.T) {
	for loser, want := range map[ais.NodeID]disktime.Class{0: disktime.Move, 1: disktime.Repair, 3: disktime.Repair} {
		runScript(t, 3, 3, func(s *script) {
			s.fill(false)
			s.addNode()
			s.sleep(townLife)
			if loser != 0 {
				s.loseFirstDisk(loser)
			}
			classes := s.watchClasses(4)
			s.awaitBackfill(4)
			if got := classes(); !slices.Equal(got, []disktime.Class{want}) {
				t.Errorf("loss on node %d: got the classes %v, want %d", loser, got, want)
			}
		})
	}
}
