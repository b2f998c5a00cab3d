package volume

import (
	"testing"

	"github.com/ais/ais"
)

// wantKeptOrLoss fails if "k" is absent, and the ledger shows no damage after that which a claim has allowed for.
func (c *script) wantKeptOrLoss(allowed ais.LSN) {
	c.t.Helper()
	_, err := readObject(c.s, plainBucket, "k", nil)
	if ais.IsKind(err, ais.NotFound) && c.lossOfK() <= allowed {
		c.t.Errorf("an acknowledged object is not found: got damage %d for its slot, want one after %d", c.lossOfK(), allowed)
	}
}

func TestNewDamageInAVolumeWithALossIsANewLoss(t *testing.T) {
	for name, x := range map[string]finding{
		"another record": findings()["in a rebuild"],
		"the whole file": findings()["a rebuild misses this volume"],
	} {
		t.Run(name, func(t *testing.T) {
			c := newScript(t)
			c.put("first", noise(1, 9000))
			c.put("k", noise(2, 9000))
			c.put("behind", noise(3, 5000))
			first, k := c.placeOf("first"), c.placeOf("k")
			f := c.s.file(k.Volume)
			c.must(c.stop(false))
			c.must(c.mem.Corrupt(f.path, first.Off+first.Size/2, 1))
			c.reopen(false)
			c.must(c.s.writeLosses())
			c.put("first", noise(1, 9000))
			c.must(c.s.writeVolumeList())
			c.has("k", noise(2, 9000))
			allowed := c.lossOfK()
			c.must(c.stop(true))

			x.hurt(c, f, k.Off+k.Size/2)
			c.reopen(true)
			c.wantKeptOrLoss(allowed)
		})
	}
}

func TestSecondDamagedListIsANewLoss(t *testing.T) {
	c := findings()["in the tail"].prepare(t)
	var allowed ais.LSN
	for round := range 2 {
		c.findAndStop(false)
		c.must(c.mem.Corrupt(c.s.unrecordedFile(), 0, 1))
		c.reopen(false)
		c.wantKeptOrLoss(allowed)
		c.must(c.s.writeLosses())
		if round > 0 {
			return
		}
		allowed = c.lossOfK()
		c.must(c.s.flushIndex())
		c.put("k", noise(2, 9000))
		c.put("behind", noise(3, 5000))
		k := c.placeOf("k")
		f := c.s.file(k.Volume)
		c.must(c.stop(false))
		c.must(c.mem.Corrupt(f.path, k.Off+k.Size/2, 1))
	}
}

func TestMissingVolumeThatOnlyTheListNamesIsALoss(t *testing.T) {
	c := newScript(t)
	c.put("first", noise(1, 100))
	c.must(c.s.flushIndex())
	c.newVolume()
	c.put("k", noise(2, 9000))
	f := c.newVolume()
	c.put("behind", noise(3, 5000))
	c.keep()
	c.must(c.stop(false))
	c.must(c.mem.Remove(f.path))
	c.reopen(false)
	c.wantKeptOrLoss(0)
}

func TestLossByABadHeaderOutlastsTheFile(t *testing.T) {
	var name string
	c := finding{true, func(c *script, f *file, _ int64) {
		name = f.path
		c.must(wreckHeader(c.mem, name))
	}}.prepare(t)
	c.findAndStop(true)
	c.must(c.mem.Remove(name))
	c.reopen(false)
	c.wantKeptOrLoss(0)
}
