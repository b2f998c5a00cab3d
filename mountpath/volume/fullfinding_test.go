package volume

import (
	"path"
	"testing"

	"github.com/ais/ais/internal/disk"
)

func TestFullDiskWithSeparateIndexOpensWithDamage(t *testing.T) {
	for _, damage := range []string{"none", "in the tail", "the open volume is missing", "the index is lost"} {
		c := newScript(t)
		c.must(c.stop(false))
		c.mem = disk.NewMem(disk.Options{Capacity: 256 << 20})
		device := newIndexDisk(t)
		open := func() (err error) {
			c.epoch++
			opt := c.options(false)
			opt.Index = IndexDevice{FS: device, Dir: "/a"}
			c.s, err = Open(c.ctx, opt)
			return err
		}
		c.must(open())
		c.start()
		c.put("first", noise(1, 100))
		c.newVolume()
		c.put("second", noise(1, 100))
		c.keep()
		c.must(c.s.flushIndex())
		c.must(c.s.Space().Spares().Tend())
		c.put("k", noise(2, 9000))
		c.put("behind", noise(3, 5000))
		k := c.placeOf("k")
		f := c.s.file(k.Volume)
		c.must(c.stop(false))
		if x, ok := findings()[damage]; ok {
			x.hurt(c, f, k.Off+k.Size/2)
		}
		if damage == "the index is lost" {
			c.must(open()) // it gives back the space behind the open volume
			c.must(c.stop(true))
			device = newIndexDisk(t)
		}
		other, err := c.mem.OpenFile("/other", disk.Create)
		c.must(err)
		var end int64
		for _, step := range []int64{1 << 20, 4096} {
			for zeros := make([]byte, step); ; end += step {
				if _, err := other.WriteAt(zeros, end); err != nil {
					break
				}
			}
		}
		c.must(other.Close())
		if err := open(); err != nil {
			t.Errorf("damage %q: got %v, want a store that serves reads", damage, err)
			continue
		}
		c.has("first", noise(1, 100))
		_, err = c.mem.Stat(path.Join(c.s.opt.Dir, RevivedName))
		if (err == nil) != (damage == "the index is lost") {
			t.Errorf("damage %q: the file %s gives %v", damage, RevivedName, err)
		}
		c.must(c.stop(false))
	}
}
