package target

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/claims"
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

// Node 1 keeps its second local replica until the map settles. The empty bucket has it backfill the slot meanwhile.
func TestSecondDiskIsNoWitnessOfASetThatItsNodeHasLeft(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.fill(false)
		s.addNode()
		s.addNode()
		s.awaitBackfill(1)
		s.wantAcknowledged(s.startPut(3, "new"))
		word, _ := s.nodes[1].target.word(s.slot(s.key), 2)
		if last := len(s.Newest().Groups(s.slot(s.key), 2)) - 1; word.Groups[last] || !word.Groups[0] {
			t.Errorf("node 1 is a witness of %v, want the first replica set and not the last", word.Groups)
		}
	}, 3)
}

// The claim is gone, as after damage that hides keys. Once node 2 has joined, node 1 could no longer replace it.
func TestSoleNodeReplacesAVoidMark(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.giveUpSecondDiskOnce()
		s.loseFirstDisk(1)
		var slots ais.SlotSet
		slots.Add(s.slot(s.key))
		if err := orderOf(s.nodes[1].target, s.slot(s.key))[0].Store().Ledger().Write(s.ctx, claims.Claim{Current: claims.All}.Encode(), &slots); err != nil {
			t.Fatal(err)
		}
		s.change((*cmap.Map).Touch)
		s.settleMap()
		s.addNode()
		s.settleMap()
		s.wantValue("old", 2)
	})
}

// The disk that is left has a mark for two copies only, and node 2 has not been filled when the bucket gets one.
func TestPromotedDiskVouchesForCopyCountsThatComeLater(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		s.giveUpSecondDiskOnce()
		s.fill(false)
		s.addNode()
		s.loseFirstDisk(1)
		if !s.switchCopies(s.b, 1, time.Minute) {
			t.Fatal("the copy count has not changed")
		}
		s.settleMap()
		s.wantValue("old", 2)
	})
}

// giveUpSecondDiskOnce drains and refills the second disk of node 1. From then on its claim is that of a copy.
func (s *script) giveUpSecondDiskOnce() {
	node := s.nodes[1].target
	second := orderOf(node, s.slot(s.key))[1].Path.ID
	if err := node.Disks().Retire(s.ctx, second, false, false); err != nil {
		s.t.Fatal(err)
	}
	s.sleep(2 * fillLater)
	if err := node.Disks().Enable(s.ctx, second, ""); err != nil {
		s.t.Fatal(err)
	}
	s.sleep(2 * fillLater)
}
