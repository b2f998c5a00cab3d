package volume

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/kv"
)

// used returns the bytes that the filesystem has given out.
func (b *bench) used() int64 {
	b.t.Helper()
	usage, err := b.fs.Usage("/")
	b.must(err)
	return usage.Total - usage.Free - b.ballast()
}

func (b *bench) ballast() int64 {
	size, _ := b.fs.Stat("/mp/.ais/ballast") // 0 if there is none
	return size
}

func (b *bench) liveIndexBytes() uint64 { return kv.Unwrap(b.s.db).Metrics().Table.Local.LiveSize }

// sweep does what a requested vacuum job does.
func (b *bench) sweep() {
	b.t.Helper()
	w := NewSweep(b.s)
	for range 3 {
		due, err := w.Garbage(b.t.Context(), func() {})
		b.must(err)
		for _, g := range due {
			b.must(b.s.Vacuum(b.t.Context(), g.Volume, func(int64) {}))
		}
	}
	b.must(w.Finish(b.t.Context()))
}

// startAsNode starts a store with the default sizes, which leaves vacuum to jobs.
func startAsNode(t *testing.T) *bench {
	b := newBench(t, disk.NewMem(disk.Options{Capacity: 1 << 40}))
	b.config.VolumeSize, b.config.VacuumAsked = DefaultConfig().VolumeSize, true
	b.start()
	t.Cleanup(b.end)
	return b
}

func TestSweepLeavesLittleMoreThanTheLiveData(t *testing.T) {
	const objects, slack = 60, 512 << 10
	size := func(i int) int { return []int{30_000, 300_000}[i/5%2] }
	for name, remove := range map[string]func(b *bench, name string){
		"delete": (*bench).delete,
		"dropped slot": func(b *bench, name string) {
			slots := &ais.SlotSet{}
			slots.Add(b.s.opt.Slot(testBucket, name))
			b.must(b.s.GiveUp(b.t.Context(), slots, nil, 1))
		},
		"removed bucket": func(b *bench, name string) {
			b.delete(name)
			_, err := putObject(b.s, testBucket+1, name, periodic(1, 300_000), len(name) == 1)
			b.must(err)
			settled(b.t, "the last bucket is dropped", func() bool { return b.s.Dropping() == 0 })
			b.must(NewSweep(b.s).DropBuckets(b.t.Context(), func(id ais.BucketID) bool { return id != testBucket }))
		},
		"aborted upload": func(b *bench, name string) {
			ctx := b.t.Context()
			b.delete(name)
			u, err := b.s.CreateUpload(ctx, testBucket, name, ais.Attributes{})
			b.must(err)
			g := b.s.Stage(testBucket, name)
			_, err = g.ReadFrom(ctx, bytes.NewReader(periodic(1, 300_000)))
			b.must(err)
			_, err = b.s.PutPart(ctx, testBucket, name, u.ID, 1, g, ais.ETag{}, ais.Checksum{})
			b.must(err)
			tx, err := b.s.Begin(ctx, testBucket, name)
			b.must(err)
			defer tx.End()
			b.must(tx.Abort(ctx, u.ID))
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := startAsNode(t)
			b.config.VacuumMinAge, b.config.VacuumGarbage = time.Hour, 0.9
			b.must(b.s.SetConfig(b.config))
			live := int64(0)
			for i := range objects {
				b.put(fmt.Sprint(i), periodic(uint64(i), size(i)))
			}
			for i := range objects {
				if i%5 < 2 {
					remove(b, fmt.Sprint(i))
				} else {
					live += int64(size(i))
				}
			}
			if b.sweep(); b.used() > live*6/5+slack {
				t.Errorf("%d bytes in use for %d live ones", b.used(), live)
			}
			for i := range objects {
				if i%5 >= 2 {
					b.want(fmt.Sprint(i), periodic(uint64(i), size(i)))
				}
			}
			b.exact()
		})
	}
}

func TestSweepRemovesTombstonesAndTheirIndexRows(t *testing.T) {
	const objects = 2500
	b := startAsNode(t)
	name := func(i int) string { return fmt.Sprintf("%x", noise(uint64(i), 500)) }
	for i := range objects {
		b.put(name(i), nil)
	}
	b.must(b.s.Flush())
	for i := range objects {
		b.delete(name(i))
	}
	b.sweep()
	if bytes, err := NewSweep(b.s).Unpurged(t.Context()); bytes == 0 {
		t.Fatalf("the sweep has no tombstones to wait for (%v)", err)
	}
	// Each slot is purged only as far as its own records go, as when its home has an older clock than another.
	var purges []SlotStamp
	for _, h := range b.s.HeldSlots() {
		newest, err := b.s.Newest(h.Slot, h.Copies)
		b.must(err)
		purges = append(purges, SlotStamp{h.Slot, newest})
	}
	b.must(b.s.Purge(t.Context(), purges))
	if b.sweep(); b.s.Stats().Tombs > 0 || b.liveIndexBytes() > minorBytes {
		t.Errorf("no object is left, but %+v", b.s.Stats())
	}
	settled(t, "Pebble has removed the replaced tables", func() bool { return b.s.Stats().Index <= minorBytes+1<<20 })
}

// Tombstones that have to stay must not make each other's copies look like garbage.
func TestShadowedTombstonesAreCopiedOnce(t *testing.T) {
	c := newScript(t)
	c.put("k", []byte("old"))
	c.put("large", periodic(1, 100_000))
	c.newVolume()
	c.delete("k")
	tombs := c.newVolume()
	c.purge()
	c.keep()
	c.vacuum(tombs)
	if got := c.s.counters.unshadowed.Load(); got != 0 {
		t.Errorf("%d vacuums count as having removed shadows, want none", got)
	}
}

func TestIdleOpenVolumeIsClosedForItsGarbage(t *testing.T) {
	c := newScript(t)
	config := c.s.opt.Config
	config.VolumeSize = 64 << 20
	c.must(c.s.SetConfig(config))
	c.put("dead", periodic(1, 1<<20))
	c.put("live", periodic(2, 1<<20))
	c.delete("dead")
	for idle, want := range []int{0, 1} {
		c.s.cold.tidied = time.Now().Add(-time.Duration(idle) * tidyEvery)
		c.must(c.s.cold.tend(c.ctx, c.s))
		if c.keep(); len(c.s.Garbage()) != want {
			t.Errorf("after %d minutes: got the garbage %+v, want %d volumes", idle, c.s.Garbage(), want)
		}
	}
}

func TestWhichOpenVolumesAreClosed(t *testing.T) {
	rules := vacuumRules{garbage: 0.30, volume: 1 << 30}
	all := []weighed{{id: 1, open: true, size: 1000, dead: 300}, {id: 2, open: true, size: 1000, dead: 301},
		{id: 3, open: true, size: 300, dead: 300}, {id: 4, size: 1000, dead: 1000}}
	if got := rules.toClose(all, 301); len(got) != 1 || got[0] != 2 {
		t.Errorf("got the volumes %v, want only 2", got)
	}
	for live, want := range map[int64]int64{0: 16 << 20, 1 << 30: 32 << 20, 1 << 40: 256 << 20} {
		if got := rules.closeAt(live); got != want {
			t.Errorf("%d live bytes: closed at %d dead ones, want %d", live, got, want)
		}
	}
}
