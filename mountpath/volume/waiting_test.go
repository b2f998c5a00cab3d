package volume

import (
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais/internal/disk"
)

// deletedApart returns a store with an object and its purged tombstone in two closed volumes.
func deletedApart(t *testing.T) (c *script, value, tombstone *file) {
	c = newLoneScript(t, 1)
	c.put("deleted", noise(1, 3000))
	c.put("other", noise(2, 3000))
	value = c.newVolume()
	c.delete("deleted")
	tombstone = c.newVolume()
	c.purge()
	c.must(c.sealOpen(true))
	return c, value, tombstone
}

// emptyAnother adds a volume to those that wait.
func (c *script) emptyAnother() {
	c.t.Helper()
	c.put("busy", noise(3, 100))
	f := c.newVolume()
	c.must(c.sealOpen(true))
	c.must(c.s.vacuum(c.ctx, f))
}

func TestAnEmptiedVolumeKeepsItsTurnWhenItIsDamaged(t *testing.T) {
	for name, damage := range map[string]func(*disk.Mem, string, int64) error{
		"its end is cut off": func(m *disk.Mem, file string, size int64) error { return m.Truncate(file, size-1000) },
		"all of it is overwritten": func(m *disk.Mem, file string, size int64) error {
			return m.WriteFileSync(file, noise(4, int(size)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, value, tombstone := deletedApart(t)
			c.must(c.s.vacuum(c.ctx, value))
			c.must(c.s.vacuum(c.ctx, tombstone))
			if c.tombs() != 0 {
				t.Fatal("the tombstone has not left")
			}
			c.must(c.stop(true))
			size, err := c.mem.Stat(value.path)
			c.must(err)
			c.must(damage(c.mem, value.path, size))
			c.reopen(false)
			if got := c.reported(EventDamage); len(got) != 1 {
				t.Errorf("got the reports %v, want one", got)
			}
			c.damage = nil

			c.pass(copyTime.Milliseconds())
			if c.s.file(value.id) != nil {
				t.Error("the volume has outlasted its wait")
			}
			c.must(c.stop(true))
			c.reopen(true)
			c.gone("deleted", "after a rebuild")
		})
	}
}

// heldWithoutWait returns a store in which the volume of a tombstone has no .wait file, and that of its value waits.
func heldWithoutWait(t *testing.T) (c *script, tombstone *file) {
	c, value, tombstone := deletedApart(t)
	c.must(c.s.vacuum(c.ctx, value))
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind.Changes() && strings.Contains(op.Name, waitSuffix) {
			return syscall.ENOSPC
		}
		return nil
	})
	c.must(c.s.vacuum(c.ctx, tombstone))
	c.mem.SetHook(nil)
	if c.tombs() != 0 || tombstone.wait.emptied.Load() != nil || c.s.file(tombstone.id) == nil {
		t.Fatal("the volume of the tombstone is not held without a wait")
	}
	return c, tombstone
}

func TestAVolumeWithoutAWaitIsNotHeldByLaterOnes(t *testing.T) {
	c, tombstone := heldWithoutWait(t)
	c.pass(time.Hour.Milliseconds())
	c.emptyAnother()
	c.pass((copyTime - time.Hour).Milliseconds())
	if c.s.file(tombstone.id) != nil {
		t.Error("the volume has outlasted all earlier waits")
	}
}

func TestAVolumeWithoutAWaitOutlastsEarlierOnesAcrossARestart(t *testing.T) {
	c, _ := heldWithoutWait(t)
	c.again(true, false)
	c.pass(0)
	c.again(true, true)
	c.gone("deleted", "after a rebuild")
}
