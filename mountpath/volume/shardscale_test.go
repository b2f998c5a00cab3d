package volume

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/stripe"
	"github.com/ais/ais/mountpath/volume/format"
)

// stripeOf is the stripe of the nth set of a test.
func stripeOf(n int) ais.VolumeID {
	v, _ := stripe.Of(ais.MakeSetID(uint64(n), 2, 1))
	return v
}

// absentShards confirms every set, and has the bytes of none.
type absentShards struct{ noShards }

func (absentShards) Hold(context.Context, ais.SetID) error { return nil }

// refer gives the store so many objects, named from 0 on, each in a set of its own from the first on.
func (c *script) refer(first, count int) {
	c.t.Helper()
	c.s.opt.Shards = absentShards{}
	defer func() { c.s.opt.Shards = c.shelf }()
	var references [][]byte
	for i := range count {
		name := fmt.Sprint(i)
		rec := format.Record{Type: format.TypePut, Flags: format.FlagNullVersion, Bucket: plainBucket, Slot: c.s.opt.Slot(plainBucket, name),
			Key: []byte(name), Modified: c.s.opt.Clock.Stamp(), Stored: 4096, Logical: 4096, Meta: format.AppendMeta(nil, &format.Meta{ModifiedUnix: 1})}
		references = append(references, referenceTo(&rec, place{Volume: stripeOf(first + i), Off: headerEnd, Size: rec.Size()}))
	}
	c.must(c.s.Take(c.ctx, references, TakeOptions{}))
}

// restart is again without the audit, which reads the shards.
func (c *script) restart(rebuild bool) {
	c.t.Helper()
	c.must(c.stop(true))
	c.must(c.open(rebuild))
	c.start()
	c.must(c.s.checkAccount())
}

// releaseEmpty does what vacuum would.
func (c *script) releaseEmpty() {
	c.t.Helper()
	for due := c.s.codedGarbage(); len(due) > 0; due = c.s.codedGarbage() {
		c.must(c.s.vacuum(c.ctx, c.s.codedFile(due[0].Volume)))
	}
}

func (c *script) blocksRead() int64 {
	cache := kv.Unwrap(c.s.db).Metrics().BlockCache
	return cache.Hits + cache.Misses
}

func (c *script) compactIndex() {
	c.t.Helper()
	c.must(c.s.db.Compact(c.ctx, []byte{0}, []byte{0xff}, false))
}

func (t *shardTable) entries() int {
	return len(t.leaving) + len(t.lost) + len(t.empties) + len(t.pins) + len(t.doubted) + len(t.resting)
}

func TestAStartAndAnIdleStoreReadNoShardRows(t *testing.T) {
	var read [2]int64
	for i, shards := range []int{300, 3000} {
		c := newScript(t)
		c.oneSlot = new(ais.Slot)
		c.refer(1, shards)
		c.compactIndex()
		c.must(c.stop(true))
		c.must(c.open(false))
		c.start()
		read[i] = c.blocksRead()
		if flushed := kv.Unwrap(c.s.db).Metrics().Levels[0].TableBytesFlushed; flushed > 4<<10 {
			t.Errorf("%d shards: the start has written %d bytes of the index", shards, flushed)
		}

		c.must(c.s.removeLetGo())
		want := []CodedTotal{{Bucket: plainBucket, Data: 2, Parity: 1, Shards: int64(shards), Live: c.s.Stats().PackedBytes}}
		if got := c.s.CodedTotals(); !slices.Equal(got, want) || c.s.Stats().Packed != int64(shards) || len(c.s.codedGarbage()) > 0 {
			t.Errorf("got the totals %+v, want %+v and no garbage", got, want)
		}
		if blocks, kept := c.blocksRead()-read[i], c.s.shards.entries(); blocks > 0 || kept > 0 {
			t.Errorf("%d shards: the idle store has read %d blocks of the index, and keeps %d shards in memory", shards, blocks, kept)
		}
	}
	if read[1] > read[0]+read[0]/2 {
		t.Errorf("a start reads %d blocks of the index, and %d with ten times the shards", read[0], read[1])
	}
}

func TestShardRefsComeInPages(t *testing.T) {
	c := newScript(t)
	c.refer(1, 10)
	c.delete("3")
	page, err := c.s.ShardRefsFrom(stripeOf(3), 2)
	c.must(err)
	if len(page) != 2 || page[0].Volume != stripeOf(3) || page[1].Volume != stripeOf(5) || page[1].Bucket != plainBucket {
		t.Errorf("got %+v, want the shards 3 and 5", page)
	}
}

func TestAReadLooksUpNoShardRow(t *testing.T) {
	c := newScript(t)
	c.storeCoded()
	c.restart(false)
	c.has("small", noise(1, 3000)) // its own row is cached now
	before := c.blocksRead()
	c.has("small", noise(1, 3000))
	if blocks := c.blocksRead() - before; blocks > 0 {
		t.Errorf("the read has used %d blocks of the index", blocks)
	}
}

func TestMoreEmptyShardsThanMemoryHoldsAreReleased(t *testing.T) {
	const shards = emptiesKept + 200
	c := newScript(t)
	c.refer(1, shards)
	c.refer(1+shards, shards)
	if kept := c.s.shards.entries(); kept > emptiesKept {
		t.Errorf("%d shards are in memory", kept)
	}
	c.restart(false)
	c.releaseEmpty()
	left, err := unreleasedShards(c.s)
	c.must(errors.Join(err, c.s.checkAccount()))
	if len(left) != shards || left[0].id != stripeOf(1+shards) {
		t.Errorf("%d shards are left, want the newer %d", len(left), shards)
	}
}

func (c *script) refers(shard ais.VolumeID) bool {
	set, _ := shard.Shard()
	return c.s.Refers([]ais.SetID{set})[0]
}

// confirming runs a function while a set is being confirmed.
type confirming struct {
	Shards
	meanwhile func()
}

func (c confirming) Hold(context.Context, ais.SetID) error {
	c.meanwhile()
	return nil
}

func TestAStoreRefersToASetBeforeItConfirmsIt(t *testing.T) {
	c := newScript(t)
	noted := false
	c.s.opt.Shards = confirming{c.shelf, func() { noted = c.refers(stripeOf(1)) }}
	release, err := c.s.hold(c.ctx, ais.MakeSetID(1, 2, 1))
	c.must(err)
	release()
	if !noted || c.refers(stripeOf(1)) {
		t.Errorf("it refers to the set during the confirmation: %t, and afterwards: %t", noted, c.refers(stripeOf(1)))
	}
}

func TestAStoreThatCannotReadItsIndexRefersToAllSets(t *testing.T) {
	c := newScript(t)
	c.must(c.s.db.Set(volumeKey(nil, stripeOf(1)), []byte("no row"), pebble.NoSync))
	if !c.refers(stripeOf(1)) || !c.refers(stripeOf(2)) {
		t.Error("a set is not needed")
	}
}

func TestAReaderKeepsItsReleasedShard(t *testing.T) {
	c := newScript(t)
	shard := c.storeCoded()
	rd, err := c.s.Open(plainBucket, "large", nil)
	c.must(err)
	c.vacuum(c.s.codedFile(shard))
	if !c.refers(shard) {
		t.Error("the set may be freed during the read")
	}
	c.must(errors.Join(rd.Close(), c.s.removeLetGo()))
	if c.refers(shard) {
		t.Error("the set is needed after the read")
	}
}

func TestAReadThatComesAfterTheReleaseLooksAgain(t *testing.T) {
	c := newScript(t)
	shard := c.storeCoded()
	stale, _, err := c.s.lookup(plainBucket, "small", nil)
	c.must(err)
	c.vacuum(c.s.codedFile(shard))
	c.shelf.free(c.s)
	_, opened := c.s.open(&stale, plainBucket, "small", true)
	_, _, copied := c.s.readWire(stale.Place)
	if !errors.Is(opened, errMoved) || !errors.Is(copied, errMoved) {
		t.Errorf("got %v and %v, want both to look for the new place", opened, copied)
	}
}

func TestALostShardIsStillLostAfterARestart(t *testing.T) {
	c := newScript(t)
	c.refer(1, 2)
	c.s.ShardLost(stripeOf(1))
	c.s.ShardLost(stripeOf(3)) // unknown
	c.restart(false)
	if got := slices.Collect(maps.Keys(c.s.shards.lost)); !slices.Equal(got, []ais.VolumeID{stripeOf(1)}) {
		t.Errorf("got the lost shards %v", got)
	}
}

func TestShrunkSetsAreReportedOnce(t *testing.T) {
	c := newScript(t)
	c.refer(1, 3)
	live := c.s.ShardRefs()[1].Live
	c.delete("1")
	got, all := c.s.TakeShrunkSets()
	again, _ := c.s.TakeShrunkSets()
	if want := (map[ais.SetID]int64{ais.MakeSetID(2, 2, 1): live}); !maps.Equal(got, want) || !all || len(again) > 0 {
		t.Errorf("got %v (all: %t) and then %v, want %v once", got, all, again, want)
	}
}

// asEarlierRelease leaves the index as release 0.4.0 does after it has changed the rows of shards and of some volumes:
// without their additions, and with the totals and work lists of an earlier time.
func (c *script) asEarlierRelease(volumes int, change func()) {
	c.t.Helper()
	earlier := map[string][]byte{}
	c.must(c.s.forRange([]byte{spaceShardSum}, []byte{spaceCountedEnd}, func(k, v []byte) error {
		earlier[string(k)] = slices.Clone(v)
		return nil
	}))
	change()
	b := c.s.db.NewBatch()
	c.must(b.DeleteRange([]byte{spaceShardSum}, []byte{spaceCountedEnd}, nil))
	for k, v := range earlier {
		c.must(b.Set([]byte(k), v, nil))
	}
	c.must(c.s.forRange([]byte{spaceVolume}, []byte{spaceVolume + 1}, func(k, v []byte) error {
		volumes--
		if volumes < 0 && !lastID(k).Coded() {
			return nil
		}
		row, err := decodeVolRow(v)
		row.Counted = false
		return errors.Join(err, b.Set(k, row.append(nil), nil))
	}))
	c.must(errors.Join(b.Commit(pebble.NoSync), b.Close()))
	c.restart(false)
}

func TestTotalsAreCountedAgainAfterAnEarlierRelease(t *testing.T) {
	for name, volumes := range map[string]int{"it has served": 1 << 20, "it has died during its recovery": 1} {
		t.Run(name, func(t *testing.T) {
			c := newScript(t)
			c.refer(1, 5)
			c.restart(false)
			var want []ShardRef
			c.asEarlierRelease(volumes, func() {
				c.refer(6, 2)
				c.s.ShardLost(stripeOf(3))
				want = c.s.ShardRefs()
			})
			totals := c.s.CodedTotals()
			if got := c.s.ShardRefs(); !slices.Equal(got, want) || len(totals) != 1 || totals[0].Shards != 5 {
				t.Errorf("got %+v and the totals %+v, want %+v", got, totals, want)
			}
			if empty := c.s.shards.dueEmpties(); len(empty) != 2 || !c.s.shards.isLost(stripeOf(3)) {
				t.Errorf("got the empty shards %v and the lost ones %v, want two and one", empty, c.s.shards.lost)
			}
		})
	}
}

func TestACheckReportsAndCorrectsWrongTotals(t *testing.T) {
	c := newScript(t)
	c.refer(1, 3)
	c.refer(4, 1)
	want, stats := c.s.CodedTotals(), c.s.Stats()
	c.must(c.s.commitFunc(func(b *batch) error {
		b.shards.init()
		b.shards.sums.add(codeOf(plainBucket, stripeOf(1)), shardSum{inUse: 1, live: 5}, +1)
		b.setMember(appendID(shardsEmpty.prefix(), stripeOf(1)), false)
		b.setMember(appendID(shardsBare.prefix(), stripeOf(2)), true)
		c.s.volumes.sum.live++
		return nil
	}))
	for _, findings := range []int{3, 0} {
		report, err := c.s.Check(c.ctx)
		c.must(err)
		if len(report.Findings) != findings {
			t.Errorf("got %+v, want %d findings", report.Findings, findings)
		}
	}
	if got := c.s.CodedTotals(); !slices.Equal(got, want) || c.s.Stats().Live != stats.Live {
		t.Errorf("got %+v and %d live bytes, want %+v and %d", got, c.s.Stats().Live, want, stats.Live)
	}
}

func TestShardsOfABucketWithoutErasureCodingAreDue(t *testing.T) {
	c := newScript(t)
	c.refer(1, returningAtOnce+2)
	c.s.opt.Hot = func(bucket ais.BucketID, _ ais.SetID) bool { return bucket == plainBucket }
	c.s.rest(c.s.codedFile(stripeOf(1)), vacuumStopped)
	if due := c.s.codedGarbage(); len(due) != returningAtOnce || due[0].Volume != stripeOf(2) {
		t.Errorf("got %d shards, want a page that begins with the second", len(due))
	}
}

// A node that has missed a few writes would otherwise have its sources read all their location lists.
func TestTheCostOfAWalkIncludesTheLocationLists(t *testing.T) {
	c := newScript(t)
	c.refer(0, 20*listsPerSeek)
	seeks, _ := NewWalker(c.s).Estimate()
	if seeks < 20 {
		t.Errorf("got %d seeks for %d lists, want at least 20", seeks, 20*listsPerSeek)
	}
}
