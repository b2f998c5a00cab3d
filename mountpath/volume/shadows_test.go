package volume

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// wantGoneForGood agrees to the purge of a deleted key, vacuums the volume of its tombstone, and rebuilds the index.
func (c *script) wantGoneForGood(name string) {
	c.t.Helper()
	c.purge()
	c.sealVolume()
	tomb, at, _, _, err := c.s.find(c.s.db, nil, plainBucket, name, ais.NullVersion)
	if err != nil || at != asTomb {
		c.t.Fatalf("%q has no tombstone: %v", name, err)
	}
	c.must(c.s.vacuum(c.ctx, c.s.file(tomb.Place.Volume)))
	c.again(true, true)
	c.gone(name, "after a purge and a rebuild")
}

// deleteDuringVacuum deletes a key after vacuum has found its record live, and before the index points at the copy.
func (c *script) deleteDuringVacuum(name string, f *file) {
	c.t.Helper()
	var deleted atomic.Bool
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpSync && strings.HasSuffix(op.Name, ".vol") && !deleted.Swap(true) {
			c.delete(name)
		}
		return nil
	})
	c.must(c.s.vacuum(c.ctx, f))
	c.mem.SetHook(nil)
}

func TestCopyOfADamagedRecordCastsAShadow(t *testing.T) {
	c, f, off := withThreeObjects(t, noise(2, 9000))
	c.sealVolume()
	c.spoil(f, off, everyRead)
	if _, err := readObject(c.s, plainBucket, "k", nil); !ais.IsKind(err, ais.Corrupt) {
		t.Fatalf("got %v, want damage", err)
	}
	c.deleteDuringVacuum("k", f) // the sector can be read again
	c.wantGoneForGood("k")
}

func TestCopyOfARecordOfAReturnedSlotCastsAShadow(t *testing.T) {
	c := newScript(t)
	shard := c.storeListedTwice()
	c.deleteDuringVacuum("small", c.s.codedFile(shard))
	c.wantGoneForGood("small")
}

// overwritten returns a store with two values of "k" in two sealed volumes, and the place of the newer one.
func overwritten(t *testing.T) (*script, place) {
	c := newScript(t)
	c.put("k", noise(1, 3000))
	c.sealVolume()
	c.put("k", noise(2, 3000))
	c.sealVolume()
	return c, c.placeOf("k")
}

func TestRecordThatARebuildCouldNotReadTakesNoShadowAway(t *testing.T) {
	c, newer := overwritten(t)
	c.delete("k")
	c.rebuildWithoutRecord(newer)
	c.must(c.stop(true))
	c.reopen(false)
	c.discharge(newer.Volume)
	c.wantGoneForGood("k")
}

func TestVolumeWhoseHeaderReturnsTakesNoShadowAway(t *testing.T) {
	for name, laterVolumes := range map[string]int{"checked at the start": 0, "checked late": checkedAtOpen} {
		t.Run(name, func(t *testing.T) {
			c, newer := overwritten(t)
			for i := range laterVolumes {
				c.put(fmt.Sprint(i), noise(3, 100))
				c.sealVolume()
			}
			c.must(c.stop(true))
			c.spoil(c.s.file(newer.Volume), 0, everyRead)
			c.reopen(false)
			c.s.checkVolumes(c.ctx, true)
			c.delete("k")
			c.must(c.stop(true))
			c.mem.SetHook(nil)
			c.reopen(false)
			c.discharge(newer.Volume)
			c.wantGoneForGood("k")
		})
	}
}

func TestTombstoneWaitsForALostShard(t *testing.T) {
	c := newScript(t)
	c.s.ShardLost(c.storeCoded())
	c.delete("small")
	c.wantGoneForGood("small")
}
