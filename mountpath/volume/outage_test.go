package volume

import (
	"path"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// outage fails so many reads outside the index, after the good ones. It returns whether it has begun.
func (c *script) outage(good, failing int32) (begun func() bool) {
	var reads atomic.Int32
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind != disk.OpRead || strings.Contains(op.Name, "/index") {
			return nil
		}
		if n := reads.Add(1); n > good && n <= good+failing {
			return syscall.EIO
		}
		return nil
	})
	return func() bool { return reads.Load() > good }
}

// openWithWitness opens the stopped store as a target does.
func (c *script) openWithWitness(rebuild bool) error {
	c.epoch++
	c.damage = nil
	opt := c.options(rebuild)
	opt.Witness = path.Join(opt.Dir, "witness")
	c.must(opt.FS.WriteFileSync(opt.Witness, []byte("x")))
	s, err := Open(c.ctx, opt)
	if err == nil {
		c.s = s
		c.start()
		c.must(s.finishRecovery())
	}
	return err
}

// A read error in the index starts a rebuild at once, so the outage that caused it is likely to meet the rebuild.
func TestOutageDuringRecoveryLosesNothing(t *testing.T) {
	large := noise(4, 3<<20)
	for _, rebuild := range []bool{true, false} {
		for _, failing := range []int32{2, 6, 1 << 20} {
			for good, begun := int32(0), true; begun; good++ {
				c := newScript(t)
				c.put("small", noise(1, 5000))
				c.put("large", large)
				c.must(c.stop(false))
				hasBegun := c.outage(good, failing)
				err := c.openWithWitness(rebuild)
				begun = hasBegun()
				c.mem.SetHook(nil)
				if ais.IsKind(err, ais.Unavailable) || len(c.damage) > 0 {
					t.Errorf("%d reads fail after %d: got %v and %d reports of damage, want no wait and no damage", failing, good, err, len(c.damage))
				}
				if err != nil {
					c.must(c.openWithWitness(false))
				}
				c.must(c.s.reap(c.ctx))
				c.has("small", noise(1, 5000))
				c.has("large", large)
				c.must(c.stop(false))
			}
		}
	}
}

func TestOutageIsNoDamage(t *testing.T) {
	c, large := newScript(t), noise(4, 3<<20)
	c.put("large", large)
	c.must(c.stop(true))
	c.must(c.openWithWitness(false))
	for good := range int32(3) {
		c.outage(good, 1<<20)
		_, err := readObject(c.s, plainBucket, "large", nil)
		if ais.IsKind(err, ais.Corrupt) {
			t.Errorf("a read after %d good ones: got %v, want no damage", good, err)
		}
		for _, f := range c.s.fileList() {
			c.outage(good, 1<<20)
			found, err := c.inspectNow(f)
			if found.Hurt {
				t.Errorf("an inspection after %d good reads: got %+v, %v; want no damage", good, found, err)
			}
		}
		c.mem.SetHook(nil)
		c.has("large", large)
	}
}

func TestBadSectorIsDamageBesideAWitness(t *testing.T) {
	c, f, off := withThreeObjects(t, noise(2, 9000))
	c.must(c.stop(true))
	c.must(c.openWithWitness(false))
	c.spoil(f, off, everyRead)
	_, err := readObject(c.s, plainBucket, "k", nil)
	if !ais.IsKind(err, ais.Corrupt) {
		t.Fatalf("got %v, want damage", err)
	}
}
