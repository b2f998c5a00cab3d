package volume

import (
	"context"
	"reflect"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

func unpaced(context.Context, int64) error { return nil }

// restartWithoutShards is again with all sets unreadable while the store opens.
func (c *script) restartWithoutShards(rebuild bool) {
	c.t.Helper()
	c.must(c.stop(false))
	bodies := c.shelf.bodies
	c.shelf.bodies = nil
	c.must(c.open(rebuild))
	c.shelf.bodies = bodies
	c.start()
	c.must(audit(c.s))
}

func TestRecoveryReadsNoShards(t *testing.T) {
	c := newScript(t)
	old := c.storeCoded()
	live, err := c.s.LiveIn(c.ctx, old, 0, 1<<40)
	c.must(err)
	m := NewMerge(c.shelf, ais.MakeSetID(2, 1, 1), live)
	c.must(c.shelf.put(m))
	c.must(m.References(c.ctx, 4096, c.takeAll)) // a list that the flushed index lacks
	for _, rebuild := range []bool{false, true} {
		c.restartWithoutShards(rebuild)
		c.hasCoded()
	}
	c.must(c.s.forLists(placesKey(nil, old), func(y *format.System, _ ais.LSN) error {
		if !y.HasHeads || len(y.Heads) > 0 {
			t.Errorf("the index has %d bytes of heads, and the flag is %t", len(y.Heads), y.HasHeads)
		}
		return nil
	}))
}

func TestBareListsOpenAndAreCompleted(t *testing.T) {
	c := newScript(t)
	c.bare = true
	c.storeCoded()
	c.bare = false
	c.again(true, true)
	c.hasCoded()

	c.must(c.stop(true))
	bodies := c.shelf.bodies
	c.shelf.bodies = nil
	c.epoch++
	o := c.options(true)
	o.DeferShards = true
	s, err := Open(c.ctx, o)
	c.must(err)
	c.s = s
	c.start()
	if !s.Incomplete(func(ais.BucketID) bool { return true }) {
		t.Fatal("no list is deferred")
	}
	if report, err := s.Check(c.ctx); err != nil || len(report.Findings) > 0 {
		t.Errorf("check with deferred lists: got %+v, %v", report, err)
	}
	c.shelf.bodies = bodies
	c.must(s.ReplayDeferred(c.ctx, func(context.Context, ais.SetID) bool { return false }))
	c.hasCoded()

	c.shelf.bodies = nil
	c.must(s.CompleteLists(c.ctx, unpaced)) // skips the shard
	c.shelf.bodies = bodies
	c.must(s.flushIndex())
	c.must(s.CompleteLists(c.ctx, unpaced))
	for _, rebuild := range []bool{false, true, true} {
		c.restartWithoutShards(rebuild)
		c.hasCoded()
		if rebuild {
			c.vacuumVolumes()
		}
	}
}

func TestDamagedListGetsItsHeadsBack(t *testing.T) {
	c := newScript(t)
	prefix := placesKey(nil, c.storeCoded())
	c.sealAll()
	c.must(c.s.forPrefix(c.s.db, prefix, func(_, v []byte) error {
		list, err := decodeSystemRow(v)
		c.must(err)
		return c.mem.Corrupt(c.s.file(list.Place.Volume).path, list.Place.Off+200, 1)
	}))
	c.repairAll(nil)
	c.must(c.s.CompleteLists(c.ctx, unpaced))
	c.restartWithoutShards(true)
	c.hasCoded()
}

func TestStatAvoidsSlowShards(t *testing.T) {
	c := newScript(t)
	c.storeCoded()
	want, err := c.s.Stat(plainBucket, "small", nil)
	c.must(err)

	c.must(c.stop(true))
	c.shelf.bodies = nil
	c.epoch++
	o := c.options(false)
	o.SlowShards = func() bool { return true }
	c.s, err = Open(c.ctx, o)
	c.must(err)
	c.start()
	got, err := c.s.Stat(plainBucket, "small", nil)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("without its shard: got %+v, %v; want %+v", got, err, want)
	}
}
