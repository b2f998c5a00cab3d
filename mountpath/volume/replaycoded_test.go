package volume

import (
	"context"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
)

// storeCoded stores a small and a large object, and erasure-codes them into one data shard.
func (c *script) storeCoded() ais.VolumeID {
	c.t.Helper()
	c.put("small", noise(1, 3000))
	c.put("large", noise(2, 300_000))
	return c.encodeAll()
}

func (c *script) hasCoded() {
	c.t.Helper()
	c.has("small", noise(1, 3000))
	c.has("large", noise(2, 300_000))
}

// encodeAll erasure-codes all objects into one data shard, and removes their local records.
func (c *script) encodeAll() ais.VolumeID {
	c.t.Helper()
	c.again(true, false)
	set := ais.MakeSetID(1, 1, 1)
	p, _, err := c.s.Plan(c.ctx, PlanOptions{Set: set, Bucket: plainBucket, Body: 16 << 20, All: true, Want: func(ais.Slot) bool { return true }})
	c.must(err)
	c.must(c.shelf.put(p))
	c.must(p.References(c.ctx, c.takeAll))
	p.Close()
	c.vacuumVolumes()
	return set.Volume(0)
}

func (c *script) takeAll(all []Packed) error {
	var references [][]byte
	for _, x := range all {
		references = append(references, x.Reference)
	}
	return c.s.Take(c.ctx, references, TakeOptions{Held: true})
}

// vacuumVolumes restarts the store, and vacuums its volumes, the newest first.
func (c *script) vacuumVolumes() {
	c.t.Helper()
	c.again(true, false)
	files := c.s.fileList()
	for i := len(files) - 1; i >= 0; i-- {
		if row, _ := files[i].known(); files[i].vacuumable(&row) {
			c.vacuum(files[i])
		}
	}
}

func TestNoticeOfRemovalFollowsTheIndexFlush(t *testing.T) {
	for name, coded := range map[string]bool{"shard": true, "volume": false} {
		t.Run(name, func(t *testing.T) {
			c := newScript(t)
			id := c.storeCoded()
			if !coded {
				c.put("local", noise(3, 100))
				id = c.sealVolume().id
			}
			c.must(c.s.flushIndex())
			var crashed *disk.Mem
			c.s.opt.watch.batch = func(s *Store) {
				noticed, err := s.isKey(s.db, systemKey(nil, &format.System{Kind: format.SystemVolumeGone, Volume: id}, 0))
				if err == nil && noticed && crashed == nil {
					crashed = c.mem.Clone().Crash(rand.New(rand.NewPCG(1, 1)), disk.LoseAll)
				}
			}
			c.must(c.s.obey(c.ctx, &vacuumOrder{ctx: c.ctx, volume: id}))
			c.must(audit(c.s))
			c.must(c.stop(false))
			c.mem = crashed
			c.must(c.open(false))
			c.start()
			var row volRow
			if coded {
				shard, err := c.s.shardAt(c.s.db, id)
				c.must(err)
				row = volRow{Count: shard.Count, VacuumTo: shard.VacuumTo}
			} else {
				row, _ = c.s.file(id).known()
			}
			if row.Count != 0 || row.VacuumTo <= 1 {
				t.Errorf("the notice is durable before the index has left the %s: %+v", name, row)
			}
			c.vacuumVolumes()
			c.again(true, true)
			c.hasCoded()
		})
	}
}

func TestRebuildPrefersACopyToTheVolumeThatItLeft(t *testing.T) {
	c := newScript(t)
	c.storeCoded()
	c.put("local", noise(3, 100))
	c.put("extents", noise(4, 300_000))
	c.again(true, false)
	for _, f := range c.s.fileList() {
		id := f.id
		var crashed *disk.Mem
		c.s.opt.watch.batch = func(s *Store) {
			noticed, err := s.isKey(s.db, noticeKey(id))
			if err == nil && noticed && crashed == nil {
				crashed = c.mem.Clone().Crash(rand.New(rand.NewPCG(1, 1)), disk.LoseAll)
			}
		}
		c.must(c.s.obey(c.ctx, &vacuumOrder{ctx: c.ctx, volume: id}))
		c.must(c.stop(false))
		c.mem = crashed
		c.must(c.open(true))
		c.start()
		if row, _ := c.s.file(id).known(); row.Count != 0 {
			t.Errorf("the index has %d records in volume %s, whose loss nobody would report", row.Count, id)
		}
		c.must(audit(c.s))
		c.hasCoded()
		c.has("local", noise(3, 100))
		c.has("extents", noise(4, 300_000))
	}
}

func TestShardThatWasReleasedTooEarlyIsEmptiedAgain(t *testing.T) {
	c := newScript(t)
	shard := c.storeCoded()
	c.must(c.s.writeSystem(&format.System{Kind: format.SystemVolumeGone, Volume: shard}))
	c.again(true, false)
	f := c.s.vacuumCandidate()
	if f == nil || f.id != shard {
		t.Fatal("vacuum does not take up the shard")
	}
	c.vacuum(f)
	c.again(true, true)
	c.hasCoded()
}

func TestReplayPrefersACopyToTheShardThatItLeft(t *testing.T) {
	for _, rebuild := range []bool{false, true} {
		c := newScript(t)
		shard := c.storeCoded()
		c.must(c.s.emptyShard(c.ctx, shard))
		c.again(false, rebuild)
		clear(c.shelf.bodies)
		c.hasCoded()
	}
}

func TestReplayPrefersTheNewestList(t *testing.T) {
	c := newScript(t)
	old := c.storeCoded()
	c.again(true, false)
	live, err := c.s.LiveIn(c.ctx, old, 0, 1<<40)
	c.must(err)
	m := NewMerge(c.shelf, ais.MakeSetID(2, 1, 1), live)
	c.must(c.shelf.put(m))
	c.must(m.References(c.ctx, 4096, c.takeAll))
	c.vacuumVolumes() // moves the old list behind the new one
	c.again(true, true)
	delete(c.shelf.bodies, old)
	c.hasCoded()
}

func TestMissingExtentsAreFound(t *testing.T) {
	c := newScript(t)
	c.completeUpload("parts", c.uploadOf("parts"))
	c.uploadOf("open")
	c.put("large", noise(2, 300_000))
	c.must(c.s.writeSystem(&format.System{Kind: format.SystemVolumeGone, Volume: c.encodeAll()}))
	c.must(c.stop(true))
	c.must(c.open(true))
	c.start()

	report, err := c.s.Check(c.ctx)
	c.must(err)
	findings := ""
	for _, f := range report.Findings {
		findings += f.What
	}
	for _, name := range []string{"parts", "large", "open"} {
		if !strings.Contains(findings, `"`+name+`" is incomplete`) {
			t.Errorf("the check overlooks %q: %+v", name, report.Findings)
		}
	}
	items, err := c.s.NameItems(plainBucket, "large")
	c.must(err)
	if _, err := c.s.Verify(c.ctx, items[0]); !ais.IsKind(err, ais.Corrupt) {
		t.Errorf("verify: got %v, want kind Corrupt", err)
	}
}

func TestInterruptedReleaseOfAShardResumesAtOnce(t *testing.T) {
	c := newScript(t)
	shard := c.storeCoded()
	ctx, interrupt := context.WithCancel(c.ctx)
	defer interrupt()
	c.must(c.s.commitFunc(func(*batch) error {
		c.s.opt.watch.batch = func(*Store) {
			if c.s.shards.isLeaving(shard) {
				interrupt()
			}
		}
		return nil
	}))
	if err := c.s.obey(ctx, &vacuumOrder{ctx: ctx, volume: shard}); !ais.IsKind(err, ais.Canceled) {
		t.Fatalf("got %v, want an interrupted vacuum", err)
	}
	if c.s.shards.isResting(shard) {
		t.Error("vacuum leaves the shard alone, which refuses every backfill of its objects meanwhile")
	}
}

// A restored disk can have one data shard of a set that was freed. A reference to it would repair nothing.
func TestRecordInALostSetIsGivenWithItsBytes(t *testing.T) {
	c := newScript(t)
	shard := c.storeCoded()
	wantBytes := func(want bool) {
		t.Helper()
		records, err := c.s.ReadItem(c.ctx, c.itemOf("small"), true)
		c.must(err)
		if got := len(records[0]) > 3000; got != want {
			t.Errorf("got a record of %d bytes; want the payload in it: %t", len(records[0]), want)
		}
	}
	wantBytes(false)
	c.s.ShardLost(shard)
	wantBytes(true)
}

// An operator may put the files of a set back after the cluster has given it up.
func TestLostSetIsReadAgainWhenItReturns(t *testing.T) {
	c := newScript(t)
	shard := c.storeCoded()
	c.s.ShardLost(shard)
	c.hasCoded()

	delete(c.shelf.bodies, shard)
	_, err := c.s.Open(plainBucket, "large", nil)
	if !ais.IsKind(err, ais.Corrupt) {
		t.Errorf("got %v, want damage, which starts a repair", err)
	}
}
