package volume

import (
	"math/rand/v2"
	"testing"

	"github.com/ais/ais/internal/disk"
)

// crashed opens what a power failure would leave now. The caller ends it.
func (b *fullBench) crashed() *bench {
	c := &bench{t: b.t, fs: b.mem.Clone().Crash(rand.New(rand.NewPCG(1, 2)), disk.LoseAll), config: b.config, epoch: b.epoch, log: b.log}
	c.start()
	return c
}

func TestWatermarkOfTheLastWriteOutlastsACrash(t *testing.T) {
	t.Parallel()
	b := newFullBench(t)
	b.begin(false)
	defer b.end()
	key, stamp := slotKey{b.s.opt.Slot(testBucket, "a"), 1}, b.put("a", []byte("1")).Modified
	b.s.SetStable(key.slot, key.copies, stamp)
	settled(t, "the index has the watermark", func() bool {
		v, _, done, err := get(b.s.db, digestKey(nil, key.slot, key.copies))
		b.must(err)
		d, err := decodeDigest(v)
		b.must(err)
		b.must(done())
		return d.Stable == stamp
	})
	b.must(b.s.flushIndex())
	c := b.crashed()
	defer c.end()
	if got := c.s.Stable(key.slot, key.copies); got != stamp {
		t.Errorf("got the watermark %s, want %s", got, stamp)
	}
	b.s.SetStable(key.slot, key.copies, b.s.opt.Clock.Stamp())
	if got := b.s.slots.takeCommitted(); len(got) > 0 {
		t.Errorf("a watermark that passes no record has the digests %v written", got)
	}
}

func TestFullDiskFlushesTheWatermarksOfLargeWrites(t *testing.T) {
	t.Parallel()
	b := newFullBench(t)
	b.begin(false)
	defer b.end()
	slot, stamp := b.s.opt.Slot(testBucket, "large"), b.put("large", noise(1, 8<<20)).Modified
	b.hog(b.s.Space().Reserved())
	settled(t, "the records are flushed", func() bool { return b.s.unflushed.Load() < exposedLeast })
	b.s.space.flushed.Add(8 << 20) // however long that took, the watermark follows at once
	b.s.SetStable(slot, 1, stamp)
	settled(t, "the watermark is flushed", func() bool { return len(b.s.slots.movedSlots()) == 0 && b.s.unflushed.Load() == 0 })
}
