package volume

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
)

// codeSets stores so many sets with two data shards, and an object in each shard.
func (c *script) codeSets(count int) (shards []ais.VolumeID) {
	for i := range uint64(count) {
		c.put(fmt.Sprint(2*i), noise(1, 3000))
		c.put(fmt.Sprint(2*i+1), noise(2, 3000))
		c.again(true, false)
		set := ais.MakeSetID(1+i, 2, 1)
		p, _, err := c.s.Plan(c.ctx, PlanOptions{Set: set, Bucket: plainBucket, Body: 16 << 20, All: true, Want: func(ais.Slot) bool { return true }})
		c.must(err)
		c.must(c.shelf.put(p))
		c.must(p.References(c.ctx, c.takeAll))
		p.Close()
		shards = append(shards, set.Volume(0), set.Volume(1))
	}
	return shards
}

func TestEmptyShardsShareTwoFlushes(t *testing.T) {
	c := newScript(t)
	shards := c.codeSets(6)
	const kept = 2
	for i := kept; i < len(shards); i++ {
		c.delete(fmt.Sprint(i))
	}
	var flushes atomic.Int64
	c.s.opt.watch.flushed = func(*Store) { flushes.Add(1) }
	for _, id := range shards[kept:] {
		c.must(c.s.obey(c.ctx, &vacuumOrder{ctx: c.ctx, volume: id}))
	}
	if got := flushes.Load(); got != 2 {
		t.Errorf("releasing %d shards has flushed the index %d times, want 2", len(shards)-kept, got)
	}
	c.shelf.free(c.s)
	for _, rebuild := range []bool{false, true} {
		c.again(false, rebuild)
		if left := c.s.ShardRefs(); len(left) != kept || len(c.shelf.bodies) != kept {
			t.Errorf("the store refers to %v, and %d shards exist; want %d", left, len(c.shelf.bodies), kept)
		}
		c.has("0", noise(1, 3000))
		c.gone("2", "after its set was freed")
	}
}

func TestADamagedListIsReadFromItsShard(t *testing.T) {
	c := newScript(t)
	shard := c.storeCoded()
	want, err := c.s.LiveIn(c.ctx, shard, 0, 1<<40)
	c.must(err)
	c.must(c.s.forPrefix(c.s.db, placesKey(nil, shard), func(_, v []byte) error {
		list, err := decodeSystemRow(v)
		c.must(err)
		return c.mem.Corrupt(c.s.file(list.Place.Volume).path, list.Place.Off+200, 1)
	}))
	got, err := c.s.LiveIn(c.ctx, shard, 0, 1<<40)
	if err != nil || len(got) != len(want) || len(got) == 0 {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}
