package volume

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/stripe"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// carrier is a store that carries lists. Its key "a" has a replicated version.
type carrier struct {
	*bench
	mem   *disk.Mem
	shelf *shelf
	away  map[ais.VolumeID][]byte // shards that return after an erasure
	sets  uint64
}

func replicatedBody() []byte { return noise(1, 100) }
func codedBodyBytes() []byte { return noise(2, 300_000) }

// withCarrier runs a test on a clock that stands still while anything works, so no list loses patience by chance.
func withCarrier(t *testing.T, test func(t *testing.T, c *carrier)) {
	synctest.Test(t, func(t *testing.T) {
		c := &carrier{mem: disk.NewMem(disk.Options{SectorSize: 64}), shelf: newShelf()}
		c.bench = newBench(t, c.mem)
		c.open(false)
		defer c.end()
		c.put("a", replicatedBody())
		synctest.Wait()
		test(t, c)
	})
}

func (c *carrier) open(rebuild bool) {
	c.startWith(func(o *Options) {
		o.Shards = c.shelf
		o.Rebuild = rebuild
		o.DeferShards = true
	})
}

// after opens a copy of the disk.
func (c *carrier) after(mem *disk.Mem, rebuild bool) *carrier {
	d := &carrier{mem: mem, shelf: c.shelf, bench: &bench{t: c.t, fs: mem, config: c.config, epoch: c.epoch, log: c.log}}
	d.open(rebuild)
	return d
}

// arrive codes a body of "a", and gives its locations to the store.
func (c *carrier) arrive() *Staged {
	c.sets++
	id, _ := stripe.Of(ais.MakeSetID(c.sets, 2, 1))
	data := codedBodyBytes()
	g := c.s.Stage(testBucket, "a")
	g.Code(&Coding{Size: int64(len(data)), Data: 2, SetSize: ais.ExtentMax, Current: func() bool { return true },
		Open: func(context.Context, int64) (Stripe, error) { return &shelfStripe{shelf: c.shelf, id: id}, nil }})
	_, err := g.ReadFrom(c.t.Context(), bytes.NewReader(data))
	c.must(err)
	c.must(g.Index(c.t.Context()))
	return g
}

func (c *carrier) prepared(g *Staged, write func(*Pending) error) error {
	tx, err := c.s.Begin(c.t.Context(), testBucket, "a")
	c.must(err)
	defer tx.End()
	p, err := tx.Prepare(Entry{Staged: g})
	c.must(err)
	return write(p)
}

func (c *carrier) commitAsHome(g *Staged) error {
	return c.prepared(g, func(p *Pending) error {
		err := p.Write()
		if err != nil {
			return err
		}
		return p.Release()
	})
}

func (c *carrier) commitForGuest(g *Staged) error {
	restaged, err := c.s.Restage(testBucket, "a", g.Write(), g.Size(), g.Saved())
	c.must(err)
	defer restaged.Taken()
	return c.commitAsHome(restaged)
}

func (c *carrier) commitAsReplica(g *Staged) error {
	return c.prepared(g, func(p *Pending) error {
		records := p.Records()
		p.Abandon()
		done := make(chan error, 1)
		c.s.Adopt(records, AdoptOptions{}, func(err error) { done <- err })
		return <-done
	})
}

func (c *carrier) commitAsPart(g *Staged, upload ais.WriteID) error {
	_, err := c.s.PutPart(c.t.Context(), testBucket, "a", upload, 1, g, ais.ETag{}, ais.Checksum{})
	return err
}

// beforeSync calls do before each sync of a volume.
func (c *carrier) beforeSync(do func() error) {
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpSync && strings.HasSuffix(op.Name, ".vol") {
			return do()
		}
		return nil
	})
}

func TestRecordSharesItsSyncWithItsLocations(t *testing.T) {
	for name, commit := range map[string]func(*carrier, *Staged) error{
		"home":    (*carrier).commitAsHome,
		"guest":   (*carrier).commitForGuest,
		"replica": (*carrier).commitAsReplica,
	} {
		withCarrier(t, func(t *testing.T, c *carrier) {
			var syncs atomic.Int32
			c.beforeSync(func() error { syncs.Add(1); return nil })
			g := c.arrive()
			defer g.Taken()
			c.must(commit(c, g))
			if got := syncs.Load(); got != 1 {
				t.Errorf("%s: got %d syncs, want 1", name, got)
			}
			c.mem.SetHook(nil)
			d := c.after(c.mem.Clone().Crash(nil, disk.LoseAll), false)
			defer d.end()
			d.want("a", codedBodyBytes())
			c.s.DropIdleWrites(0)
			c.must(c.s.reap(t.Context()))
			c.want("a", codedBodyBytes())
		})
	}
}

// tears calls check with what power losses in the one sync of commit leave, until each outcome that matters has occurred.
func (c *carrier) tears(commit func(*Staged) error, check func(d *carrier) (stored bool)) {
	g := c.arrive()
	defer g.Taken()
	var unsynced *disk.Mem
	c.beforeSync(func() error { unsynced = c.mem.Clone(); return nil })
	c.must(commit(g))
	c.mem.SetHook(nil)
	erased := 0
	for seed := range uint64(1000) {
		mem := unsynced.Clone().Crash(rand.New(rand.NewPCG(seed, 1)), disk.Random)
		var erasing atomic.Bool
		mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpWrite && op.Len == 64 && strings.HasSuffix(op.Name, ".vol") {
				erasing.Store(true)
			}
			return nil
		})
		d := c.after(mem, seed%2 == 0)
		stored := check(d)
		d.exact()
		d.end()
		if !erasing.Load() {
			continue
		}
		d.shelf = c.shelf.clone()
		maps.Copy(d.shelf.bodies, c.away)
		d = d.after(mem.Crash(nil, disk.LoseAll), true)
		if stored || check(d) {
			c.t.Errorf("seed %d: the erased record is there", seed)
		}
		d.must(d.s.commitFunc(func(*batch) error { return audit(d.s) }))
		d.end()
		erased++
		if erased == 3 {
			return
		}
	}
	c.t.Errorf("only %d crashes have torn the list alone", erased)
}

// hasCodedVersion requires that "a" has that version, or else the replicated one.
func (c *carrier) hasCodedVersion() bool {
	got, err := readObject(c.s, testBucket, "a", nil)
	stored := bytes.Equal(got, codedBodyBytes())
	if err != nil || !stored && !bytes.Equal(got, replicatedBody()) {
		c.t.Errorf("got %d bytes and %v, want the old version or the new", len(got), err)
	}
	return stored
}

// arriveBare is arrive as in release 0.3.0: the list has no heads, and is durable before its record.
func (c *carrier) arriveBare() *Staged {
	c.s.WriteBareLists(true)
	defer c.s.WriteBareLists(false)
	g := c.arrive()
	c.s.carried.settle(g.write)
	return g
}

func TestCarriedListIsTornWhileABareOneIsDeferred(t *testing.T) {
	withCarrier(t, func(t *testing.T, c *carrier) {
		c.must(c.commitAsHome(c.arriveBare()))
		c.put("a", replicatedBody())
		c.end()
		c.away = maps.Clone(c.shelf.bodies)
		clear(c.shelf.bodies)
		c.open(true)
		if !c.s.Incomplete(func(ais.BucketID) bool { return true }) {
			t.Fatal("no list is deferred")
		}
		c.put("a", replicatedBody()) // opens a volume
		synctest.Wait()
		c.tears(c.commitAsHome, (*carrier).hasCodedVersion)
	})
}

// A record that one recovery has kept is served, and other replicas count on it. The tear before it stays in the volume.
func TestRebuildKeepsARecordBehindAnOldTear(t *testing.T) {
	withCarrier(t, func(t *testing.T, c *carrier) {
		rebuilt := func(o *Options) {
			o.Shards = c.shelf
			o.Rebuild = true
		}
		c.end()
		c.startWith(rebuilt)
		g := c.arriveBare()
		synctest.Wait()
		c.commitBehindATear(g)
		g.Taken()
		c.end()
		c.startWith(rebuilt)
		c.want("a", codedBodyBytes())
		c.put("b", replicatedBody())
		c.end()

		away := maps.Clone(c.shelf.bodies)
		clear(c.shelf.bodies)
		c.open(true)
		maps.Copy(c.shelf.bodies, away)
		c.must(c.s.ReplayDeferred(t.Context(), func(context.Context, ais.SetID) bool { return false }))
		c.want("a", codedBodyBytes())
	})
}

// commitBehindATear leaves a gap where the first record of the COMMIT's group would be.
func (c *carrier) commitBehindATear(g *Staged) {
	f := c.s.small.current
	torn := c.s.systemOp(&format.System{Kind: format.SystemSettled})
	c.must(f.appendOps([]*op{torn}, new(files.Group), c.s.volumeSize()))
	f.data.Indexed(torn.at) // so that the index does not wait for it
	w, err := c.s.opt.FS.OpenFile(f.path, disk.ReadWrite)
	c.must(err)
	_, err = w.WriteAt(make([]byte, torn.at.To-torn.at.From), torn.at.From)
	c.must(errors.Join(err, w.Close()))
	c.must(c.commitAsHome(g))
}

func TestCrashInTheSyncOfACarriedList(t *testing.T) {
	withCarrier(t, func(_ *testing.T, c *carrier) { c.tears(c.commitAsHome, (*carrier).hasCodedVersion) })
	withCarrier(t, func(t *testing.T, c *carrier) {
		u, err := c.s.CreateUpload(t.Context(), testBucket, "a", ais.Attributes{})
		c.must(err)
		c.tears(func(g *Staged) error { return c.commitAsPart(g, u.ID) }, func(d *carrier) bool {
			parts, _, err := d.s.Parts(testBucket, "a", u.ID, 0, 10)
			d.must(err)
			if len(parts) > 0 && d.s.Stats().Packed == 0 {
				t.Error("the part is there without its extent")
			}
			return len(parts) > 0
		})
	})
}

func TestListIsWrittenAloneIfItsRecordIsLate(t *testing.T) {
	withCarrier(t, func(t *testing.T, c *carrier) {
		g := c.arrive()
		c.must(flow.Sleep(t.Context(), 2*carryPatience))
		if got := c.s.Stats().Packed; got != 1 {
			t.Errorf("%d extents are indexed, want 1", got)
		}
		c.must(c.commitAsHome(g))
		c.want("a", codedBodyBytes())
		c.exact()
	})
}

func TestRecordIsRefusedAfterItsListHasFailed(t *testing.T) {
	withCarrier(t, func(t *testing.T, c *carrier) {
		g := c.arrive()
		defer g.Abort()
		var failed atomic.Bool
		c.beforeSync(func() error {
			if failed.Swap(true) {
				return nil
			}
			return syscall.EIO
		})
		c.must(flow.Sleep(t.Context(), 2*carryPatience))
		if err := c.commitAsHome(g); err == nil {
			t.Error("the record was written without its list")
		}
		c.want("a", replicatedBody())
	})
}

func TestWaitingListIsGivenUpWithItsWrite(t *testing.T) {
	for name, giveUp := range map[string]func(*carrier, *Staged){
		"abort": func(_ *carrier, g *Staged) { g.Abort() },
		"drop":  func(c *carrier, g *Staged) { g.Taken(); c.s.DropWrite(g.Write()) },
	} {
		withCarrier(t, func(t *testing.T, c *carrier) {
			giveUp(c, c.arrive())
			c.must(flow.Sleep(t.Context(), 2*carryPatience))
			c.must(c.s.reap(t.Context()))
			if left := c.s.Stats().Packed; left != 0 {
				t.Errorf("%s: %d extents are still live", name, left)
			}
		})
	}
}

// Two stores that each waited for a list of the other would hold up all their uploads until those lists lose patience.
func TestWaitingListDoesNotHoldUpTheReleaseOfAnotherSet(t *testing.T) {
	withCarrier(t, func(t *testing.T, c *carrier) {
		old := c.arrive()
		shard := old.coded.sets[0].Volume()
		old.Abort()
		c.must(c.s.reap(t.Context()))
		g := c.arrive()
		defer g.Abort()
		c.must(c.s.Vacuum(t.Context(), shard, func(int64) {}))
		if c.s.carried.of(g.Write()) == nil {
			t.Error("the release has waited for the list")
		}
		set, _ := shard.Shard()
		if c.s.Refers([]ais.SetID{set})[0] {
			t.Error("the set is not released")
		}
	})
}

func TestWaitingListKeepsNoTombstone(t *testing.T) {
	withCarrier(t, func(t *testing.T, c *carrier) {
		c.put("b", noise(3, 100))
		c.delete("b")
		slot := c.s.opt.Slot(testBucket, "b")
		c.must(c.s.Purge(t.Context(), []SlotStamp{{Slot: slot, UpTo: c.s.opt.Clock.Stamp()}}))
		g := c.arrive()
		defer g.Abort()
		for range 3 {
			files := c.s.fileList()
			c.must(c.s.sealAll(t.Context(), files))
			for _, f := range files {
				c.must(c.s.Vacuum(t.Context(), f.id, func(int64) {}))
			}
		}
		if c.s.carried.of(g.Write()) == nil {
			t.Fatal("the list has not waited")
		}
		if left := c.s.Stats().Tombs; left != 0 {
			t.Errorf("%d bytes of tombstones are left", left)
		}
	})
}
