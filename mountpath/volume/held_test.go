package volume

import (
	"fmt"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// A node goes by no new map before it has asked what it holds, and holds up its whole cluster meanwhile if it is the primary: that
// must cost no look into the index for each slot.
func TestWhatIsHeldIsKnownAtOnce(t *testing.T) {
	b := withManySlots(t)
	defer b.end()
	compactIndex(t, b.s)
	held := b.s.HeldSlots()
	if len(held) < 2500 || b.s.kept().Count() != len(held) {
		t.Fatalf("%d slots are held of 3000 objects, and %d occupied", len(held), b.s.kept().Count())
	}
	if n := blocksRead(b.s, func() { lookUpEach(t, b.s, held) }); n < int64(len(held)) {
		t.Fatalf("%d index lookups count as %d block reads", len(held), n)
	}
	settled(t, "HeldSlots reads no index block", func() bool { return blocksRead(b.s, func() { b.s.HeldSlots() }) == 0 })
}

func withManySlots(t testing.TB) *bench {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.start()
	for i := range 3000 {
		b.put(fmt.Sprint("o", i), nil)
	}
	return b
}

func lookUpEach(t testing.TB, s *Store, held []HeldSlot) {
	for _, h := range held {
		if items, _, err := s.Log(h.Slot, h.Copies, ais.Stamp{}, 1); err != nil || len(items) == 0 {
			t.Fatalf("slot %d: got %v, %v", h.Slot, items, err)
		}
	}
}
