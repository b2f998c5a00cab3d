package volume

import (
	"errors"
	"io/fs"
	"strings"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// finding is a way for an opening to find that the object "k" may be lost.
type finding struct {
	rebuild bool
	hurt    func(c *script, f *file, off int64)
}

func findings() map[string]finding {
	spoil := func(c *script, f *file, off int64) { c.must(c.mem.Corrupt(f.path, off, 1)) }
	remove := func(c *script, f *file, _ int64) { c.must(c.mem.Remove(f.path)) }
	return map[string]finding{
		"in the tail":                  {false, spoil},
		"in a rebuild":                 {true, spoil},
		"the open volume is missing":   {false, remove},
		"a rebuild misses this volume": {true, remove},
	}
}

// prepare returns a stopped store with the damage.
func (x finding) prepare(t *testing.T) *script {
	c := newScript(t)
	c.put("first", noise(4, 100))
	c.must(c.s.flushIndex())
	c.put("k", noise(2, 9000))
	c.put("behind", noise(3, 5000))
	p := c.placeOf("k")
	f := c.s.file(p.Volume)
	if x.rebuild {
		c.again(true, false)
		c.must(c.s.writeVolumeList())
	}
	c.must(c.stop(false))
	x.hurt(c, f, p.Off+p.Size/2)
	return c
}

func (c *script) lossOfK() ais.LSN { return c.s.Ledger().Entry(c.s.opt.Slot(plainBucket, "k")).Damage }

// findAndStop opens the store, and stops it before it has written a record of the loss.
func (c *script) findAndStop(rebuild bool) {
	c.t.Helper()
	c.s = nil
	if err := c.open(rebuild); c.s == nil || c.lossOfK() == 0 {
		c.t.Fatalf("the first opening has found no loss: %v", err)
	}
	c.must(c.stop(true))
}

func (c *script) wantLossRecorded() {
	c.t.Helper()
	c.reopen(false)
	if c.lossOfK() == 0 {
		c.t.Fatal("the loss was forgotten")
	}
	c.must(c.s.writeLosses())
	if _, err := c.s.opt.FS.Stat(c.s.unrecordedFile()); !errors.Is(err, fs.ErrNotExist) {
		c.t.Errorf("after the record of the loss: got %v, want the file removed", err)
	}
	c.must(c.stop(true))
	c.reopen(false)
	if c.lossOfK() == 0 {
		c.t.Error("the recorded loss was forgotten")
	}
}

func TestLossFoundAtOpeningOutlastsAStopBeforeItsRecord(t *testing.T) {
	for name, x := range findings() {
		t.Run(name, func(t *testing.T) {
			c := x.prepare(t)
			c.findAndStop(x.rebuild)
			c.wantLossRecorded()
		})
	}
}

func TestOpeningFailsIfItCannotRecordDamage(t *testing.T) {
	for name, x := range findings() {
		t.Run(name, func(t *testing.T) {
			c := x.prepare(t)
			c.mem.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpWrite && strings.Contains(op.Name, unrecordedName) {
					return syscall.EIO
				}
				return nil
			})
			if err := c.open(x.rebuild); !ais.IsKind(err, ais.Unavailable) || IsIndexError(err) {
				t.Fatalf("got %v, want kind Unavailable, and no blame on the index", err)
			}
			c.mem.SetHook(nil)
			c.findAndStop(x.rebuild)
			c.wantLossRecorded()
		})
	}
}

func TestDamagedListOfDamageStandsForAllSlots(t *testing.T) {
	for name, hurt := range map[string]func(c *script, file string){
		"a changed digit": func(c *script, file string) { c.must(c.mem.Corrupt(file, 0, 1)) },
		"empty":           func(c *script, file string) { c.must(c.mem.Truncate(file, 0)) },
		"a bad sector":    func(c *script, name string) { c.spoil(&file{path: name}, 0, everyRead) },
	} {
		t.Run(name, func(t *testing.T) {
			c := findings()["in the tail"].prepare(t)
			c.findAndStop(false)
			hurt(c, c.s.unrecordedFile())
			c.wantLossRecorded()
		})
	}
}
