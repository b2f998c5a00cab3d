package volume

import (
	"bytes"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// A backfill was interrupted after an extent, and the slot moved away. It returns when the object is erasure-coded.
func TestExtentsOfASlotThatWasGivenUpComeAgainAsReferences(t *testing.T) {
	data, ctx := noise(1, 3*ais.InlineMax), t.Context()
	from, shards := packedBench(t, map[string][]byte{"large": data})
	items, err := from.s.NameItems(testBucket, "large")
	from.must(err)
	records, err := from.s.ReadItem(ctx, items[0], true)
	from.must(err)

	b := newBench(t, disk.NewMem(disk.Options{}))
	o := b.options()
	o.Shards = shards
	s, err := Open(ctx, o)
	b.must(err)
	b.run(s)
	defer b.end()
	missing, err := s.Missing(records)
	b.must(err)
	write := missing[0].Write
	extent, err := from.s.ReadExtent(ctx, write, 0, false)
	b.must(err)
	b.must(s.AdoptExtent(ctx, write, extent, true))
	b.must(s.SyncWrite(ctx, write))
	slots := &ais.SlotSet{}
	slots.Add(s.opt.Slot(testBucket, "large"))
	b.must(s.GiveUp(ctx, slots, nil, 1))

	for seq := range missing[0].Extents {
		reference, err := from.s.ReadExtent(ctx, write, seq, true)
		b.must(err)
		b.must(s.Take(ctx, [][]byte{reference}, TakeOptions{}))
	}
	b.must(adopt(s, true, records...))
	b.want("large", data)
}

func TestBodyOutlastsADropOfItsSlot(t *testing.T) {
	b, ctx := newBench(t, disk.NewMem(disk.Options{})), t.Context()
	b.start()
	defer b.end()
	slots := &ais.SlotSet{}
	slots.Add(b.s.opt.Slot(testBucket, "large"))
	g := b.s.StageTee(testBucket, "large", func(ais.WriteID, uint32, []byte) error { return b.s.GiveUp(ctx, slots, nil, 1) })
	defer g.Abort()
	_, err := g.ReadFrom(ctx, bytes.NewReader(noise(1, 3*ais.InlineMax)))
	b.must(err)
	_, err = b.s.ReadExtent(ctx, g.Write(), 0, false) // for the new replicas
	b.must(err)
	if err := g.checkHere(); !ais.IsKind(err, ais.StaleMap) {
		t.Errorf("naming it in this store: got %v, want StaleMap", err)
	}
}
