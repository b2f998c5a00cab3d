package target

import (
	"fmt"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Node 1 has the second copy on its second disk until node 2 joins. A bucket with four copies keeps that disk a replica.
func TestSecondDiskDoesNotVouchForCopiesThatItHandedOver(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		wide, neighbor := s.bucket[1], ""
		for i := 0; cmap.SlotOf(townSeed, wide.ID, neighbor) != s.slot(s.key); i++ {
			neighbor = fmt.Sprint("n", i)
		}
		s.b = wide
		s.wantAcknowledged(s.startWrite(1, neighbor, "four copies", ais.Condition{}))
		s.b = s.bucket[0]
		s.addNode()
		s.settleMap()
		s.loseFirstDisk(1)
		s.settleMap()
		s.wantConverged("old", 1, 2)
	}, 4)
}
