package volume

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

const (
	copyTime  = 12 * time.Hour
	storeDir  = "/mp/.ais"
	volumeDir = storeDir + "/volumes"
)

// newLoneScript is newScript for the only node of a cluster.
func newLoneScript(t *testing.T, seed uint64) *script {
	t.Helper()
	c := &script{t, newWorld(t, seed).life}
	c.alone = true
	c.shelf.keeps = true
	c.must(c.open(false))
	c.run()
	return c
}

// run begins the life of a store that was opened.
func (c *script) run() {
	c.t.Helper()
	c.start()
	c.t.Cleanup(func() {
		if c.quit != nil {
			c.must(c.stop(false))
		}
	})
	c.must(errors.Join(c.resume(), c.upkeep()))
}

// vacuumDirty closes all volumes, and vacuums those that match.
func (c *script) vacuumDirty(match func() bool) {
	c.t.Helper()
	c.must(c.sealOpen(true))
	for _, f := range c.s.fileList() {
		if row, dead := f.known(); f.vacuumable(&row) && dead+row.Tombs > 0 && match() {
			c.must(c.s.vacuum(c.ctx, f))
		}
	}
	c.must(c.upkeep())
}

func always() bool { return true }

func (c *script) pass(milliseconds int64) {
	c.t.Helper()
	c.now += milliseconds
	c.must(errors.Join(c.s.removeRetired(), c.upkeep()))
}

// fileCopy copies a store as tar does: it lists a directory when it comes to it, and reads the files later.
type fileCopy struct {
	from  *script
	to    *disk.Mem
	shelf *shelf
	todo  []string // files and directories; "" is the shelf
}

func (c *script) beginCopy() *fileCopy {
	return &fileCopy{from: c, to: disk.NewMem(disk.Options{}), todo: []string{storeDir, ""}}
}

// take copies the entry at a position of todo.
func (k *fileCopy) take(i int) {
	c, name := k.from, k.todo[i]
	k.todo = slices.Delete(k.todo, i, i+1)
	if name == "" {
		k.shelf = c.shelf.clone()
		k.shelf.keeps = true
		return
	}
	if isDir, _ := c.mem.IsDir(name); isDir {
		names, err := c.mem.List(name)
		c.must(errors.Join(err, k.to.MkdirAll(name)))
		for _, base := range names {
			k.todo = append(k.todo, path.Join(name, base))
		}
		return
	}
	content, err := c.mem.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	if path.Base(name) == originName { // files in memory have no id
		content = encodeChecked(1)
	}
	c.must(errors.Join(err, k.to.WriteFileSync(name, content)))
}

// list takes the directories, and so fixes the files that are copied.
func (k *fileCopy) list() *fileCopy {
	k.take(0)
	k.take(slices.Index(k.todo, volumeDir))
	return k
}

func (k *fileCopy) finish() *fileCopy {
	for len(k.todo) > 0 {
		k.take(0)
	}
	return k
}

// restore starts a store from the copy.
func (k *fileCopy) restore() *script {
	from := k.from
	c := &script{from.t, &life{ctx: from.ctx, mem: k.to, epoch: from.epoch, now: from.now, rng: from.rng, shelf: k.shelf, alone: true}}
	c.epoch++
	opt := c.options(false)
	s, err := Open(c.ctx, opt)
	c.must(err)
	c.s = s
	c.run()
	return c
}

// history has the values of each key since a copy began. nil is none.
type history map[string][][]byte

func (h history) current(name string) []byte {
	if len(h[name]) == 0 {
		return nil
	}
	return h[name][len(h[name])-1]
}

func (h history) note(name string, value []byte) {
	if len(h[name]) == 0 {
		h[name] = [][]byte{nil}
	}
	h[name] = append(h[name], value)
}

// churn does one thing that a running node does, within a minute.
func (c *script) churn(h history) {
	c.t.Helper()
	c.now += 60_000
	name := fmt.Sprint("k", c.rng.IntN(1+c.rng.IntN(40)))
	switch n := c.rng.IntN(100); {
	case n < 35:
		value := periodic(c.rng.Uint64(), []int{100, 3000, ais.InlineMax + 1}[c.rng.IntN(3)])
		c.put(name, value)
		h.note(name, value)
	case n < 55 && h.current(name) != nil:
		c.delete(name)
		h.note(name, nil)
	case n < 63:
		c.must(c.sealOpen(true))
	case n < 80:
		c.purge()
		c.vacuumDirty(func() bool { return c.rng.IntN(2) == 0 })
	case n < 86:
		c.packs += 8 - c.packs%6 // so that pack takes the plain bucket, and writes lists with heads
		c.must(c.pack())
	case n < 90:
		c.must(c.merge())
	case n < 92:
		c.must(c.unpackOne())
	case n < 96:
		c.must(c.s.flushIndex())
		c.compactIndex()
	case n < 98:
		c.again(c.rng.IntN(2) == 0, c.rng.IntN(4) == 0)
	}
	c.must(errors.Join(c.s.reap(c.ctx), c.s.removeRetired(), c.upkeep()))
}

// wantOneOf checks every key against its history.
func (c *script) wantOneOf(h history, when string) {
	c.t.Helper()
	if len(c.damage) > 0 || c.s.Shortfall() != nil || c.s.Doubts().Count() > 0 {
		c.t.Fatalf("%s: a complete copy reports %+v, %+v and %d slots in doubt", when, c.damage, c.s.Shortfall(), c.s.Doubts().Count())
	}
	for name, values := range h {
		got, err := readObject(c.s, plainBucket, name, nil)
		if err != nil && !ais.IsKind(err, ais.NotFound) {
			c.t.Fatalf("%s: %s: %v", when, name, err)
		}
		known := slices.ContainsFunc(values, func(value []byte) bool { return bytes.Equal(value, got) })
		if !known {
			c.t.Fatalf("%s: %s has %d bytes, which is none of the %d values that it had during the copy", when, name, len(got), len(values))
		}
	}
	c.must(c.s.checkAccount())
}

func TestCopiesOfARunningStoreHaveEachKeyAsItOnceWas(t *testing.T) {
	seeds := uint64(5)
	if os.Getenv(longVariable) != "" {
		seeds = 50
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			c := newLoneScript(t, seed)
			h := history{}
			for range 3 {
				for range 30 {
					c.churn(h)
				}
				c.pass(c.rng.Int64N(copyTime.Milliseconds())) // so that earlier waits end during the copy
				for name := range h {
					h[name] = [][]byte{h.current(name)}
				}
				k := c.beginCopy()
				for left := copyTime.Milliseconds() - 1; len(k.todo) > 0; {
					k.take(c.rng.IntN(len(k.todo)))
					if left > 60_000 && c.rng.IntN(3) > 0 {
						pause := c.rng.Int64N(left-60_000) / 8
						left -= pause + 60_000
						c.pass(pause)
						c.churn(h)
					}
				}
				restored := k.restore()
				restored.wantOneOf(h, "restored")
				restored.must(restored.s.reap(c.ctx))
				for _, g := range restored.s.codedGarbage() {
					restored.must(restored.s.obey(c.ctx, &vacuumOrder{ctx: c.ctx, volume: g.Volume}))
				}
				for id := restored.s.shards.unfinished(); id != 0; id = restored.s.shards.unfinished() {
					restored.must(restored.s.vacuum(c.ctx, restored.s.codedFile(id)))
				}
				restored.must(audit(restored.s))
				restored.again(true, true)
				restored.wantOneOf(h, "restored and rebuilt")
				restored.must(restored.stop(false))
			}
		})
	}
}

// halfDead returns a store with the objects "small" and "large" in volumes that are worth a vacuum.
func halfDead(t *testing.T) *script {
	c := newLoneScript(t, 1)
	c.put("small", noise(1, 3000))
	c.put("large", noise(2, 300_000))
	c.put("deleted", noise(3, 300_000))
	c.delete("deleted")
	c.must(c.upkeep())
	return c
}

// fullVolumes counts the files of volumes, without the stubs.
func (c *script) fullVolumes() (n int) {
	names, err := c.mem.List(volumeDir)
	c.must(err)
	for _, name := range names {
		if size, _ := c.mem.Stat(path.Join(volumeDir, name)); strings.HasSuffix(name, ".vol") && size >= headerEnd {
			n++
		}
	}
	return n
}

func TestAnEmptiedVolumeWaitsTwelveHoursAcrossRestarts(t *testing.T) {
	c := halfDead(t)
	c.vacuumDirty(always)
	waiting, files := c.s.Stats().Waiting, c.fullVolumes()
	c.pass(copyTime.Milliseconds() - 1)
	c.again(false, false)
	c.pass(0)
	if got := c.s.Stats().Waiting; got != waiting || got < 600_000 || c.fullVolumes() < files {
		t.Fatalf("%d bytes wait, and %d before the restart", got, waiting)
	}
	c.pass(1)
	if got := c.s.Stats().Waiting; got != 0 || c.fullVolumes() != len(c.s.fileList()) {
		t.Errorf("after the wait: %d bytes wait, and %d files are left of %d volumes", got, c.fullVolumes(), len(c.s.fileList()))
	}
	if got := c.s.Stats().EarlyEnds; got != (EarlyEnds{}) {
		t.Errorf("the wait has ended early: %+v", got)
	}
	c.hasCoded()
}

// takeFile copies one file that the listing has.
func (k *fileCopy) takeFile(name string) { k.take(slices.Index(k.todo, name)) }

func TestACopyGoesBackToBeforeAnObjectWithoutBytes(t *testing.T) {
	c := newLoneScript(t, 1)
	c.put("dump", noise(1, 300_000))
	c.put("inbox", noise(2, 300_000))
	large := c.s.file(c.payloadPlaceOf("dump").Volume)
	c.must(c.upkeep())
	k := c.beginCopy().list()
	k.takeFile(large.path)
	c.put("early", noise(3, 100))
	for seed := range uint64(3) {
		c.put("dump", noise(4+seed, 300_000))
	}
	c.put("done", noise(2, 300_000))
	c.delete("inbox")

	restored := k.finish().restore()
	want := history{"dump": {noise(1, 300_000)}, "inbox": {noise(2, 300_000)}, "early": {noise(3, 100)}, "done": {nil}}
	restored.wantOneOf(want, "restored")
	restored.again(true, true)
	restored.wantOneOf(want, "restored and rebuilt")
}

func TestAnInventoryOfAnEarlierEpochTakesACopyBack(t *testing.T) {
	for name, stopped := range map[string]bool{"another disk is lost": false, "the store starts again": true} {
		t.Run(name, func(t *testing.T) {
			c := newLoneScript(t, 1)
			c.put("dump", noise(1, 300_000))
			large := c.s.file(c.payloadPlaceOf("dump").Volume)
			c.must(c.s.renewOrigin(stopped))
			c.epoch++
			c.s.opt.Clock.Renew(c.epoch)
			for c.s.newestListed().Epoch() < c.epoch { // the lane may have a spare volume
				c.s.endAll([]*file{c.s.small.current})
				c.s.small.current = nil
				c.put("early", noise(2, 100))
			}
			k := c.beginCopy().list()
			k.takeFile(large.path)
			c.put("dump", noise(3, 300_000))

			restored := k.finish().restore()
			if lacking := restored.s.Shortfall(); lacking != nil {
				t.Fatalf("an intact copy lacks %s", lacking.Describe())
			}
			restored.wantOneOf(history{"dump": {noise(1, 300_000)}, "early": {noise(2, 100)}}, "restored")
		})
	}
}

func TestAVolumeWithoutLiveRecordsWaitsToo(t *testing.T) {
	c := newLoneScript(t, 1)
	c.put("small", noise(1, 3000))
	c.put("large", noise(2, 300_000))
	c.must(c.sealOpen(true))
	k := c.beginCopy().list()
	c.put("large", noise(4, 300_000))
	c.put("small", noise(3, 3000))
	c.vacuumDirty(always)
	k.finish().restore().wantOneOf(history{"small": {noise(1, 3000)}, "large": {noise(2, 300_000)}}, "restored")
}

// The new name is in a volume that the listing lacks, and vacuum moves the tombstone of the old one to a volume that it has.
func TestACopyIgnoresWhatVacuumHasMovedFromLaterVolumes(t *testing.T) {
	c := halfDead(t)
	c.vacuumDirty(always)
	small := c.s.small.current
	c.s.endAll([]*file{small})
	c.s.small.current = nil
	c.must(c.upkeep())
	k := c.beginCopy().list()

	renameAlone := func(step func()) *file {
		step()
		f := c.s.small.current
		c.s.endAll([]*file{f})
		c.s.small.current = nil
		c.must(c.upkeep())
		return f
	}
	renameAlone(func() { c.put("renamed", noise(1, 3000)) })
	c.must(c.s.vacuum(c.ctx, renameAlone(func() { c.delete("small") })))
	k.finish().restore().wantOneOf(history{"small": {noise(1, 3000)}, "renamed": {nil}}, "restored")
}

func TestDamageToOldBytesTakesNoCopyBack(t *testing.T) {
	c := newLoneScript(t, 1)
	c.put("damaged", noise(1, 300_000))
	c.put("later", noise(2, 300_000))
	at := c.payloadPlaceOf("damaged")
	c.pass(0)
	c.pass(renewQuiet)
	k := c.beginCopy().finish()
	c.must(k.to.Corrupt(c.s.file(at.Volume).path, at.Off, 1))
	restored := k.restore()
	restored.has("later", noise(2, 300_000))
	_, err := readObject(restored.s, plainBucket, "damaged", nil)
	if lacking := restored.s.Shortfall(); err == nil || ais.IsKind(err, ais.NotFound) || lacking == nil || lacking.Objects != 1 {
		t.Errorf("got the error %v and %+v, want a failed read and one lost object", err, lacking)
	}
}

func TestASlowCopyFindsAnInventory(t *testing.T) {
	c := newLoneScript(t, 1)
	minute := func() {
		c.put("k", noise(1, 100))
		c.pass(time.Minute.Milliseconds())
	}
	for range 15 {
		minute()
	}
	listed := c.now
	k := c.beginCopy().list()
	for range 11 {
		c.pass(time.Hour.Milliseconds())
		minute()
	}
	if found := k.finish().restore().s.copied.inventory; listed-found.Unix > (11 * time.Minute).Milliseconds() {
		t.Errorf("the copy's inventory is %d ms older than its listing", listed-found.Unix)
	}
	c.pass(copyTime.Milliseconds())
	minute()
	if n := len(c.s.inventory.versions); n > 3 {
		t.Errorf("%d versions are left after the wait", n)
	}
}

func TestTombstonesLeaveWhileVolumesWait(t *testing.T) {
	c := halfDead(t)
	c.purge()
	for range 2 {
		c.vacuumDirty(always)
	}
	if c.tombs() != 0 || c.s.Stats().Waiting == 0 {
		t.Fatalf("%d tombstones are left, and %d bytes wait", c.tombs(), c.s.Stats().Waiting)
	}
	c.again(true, true)
	c.gone("deleted", "after a rebuild")
}

func TestWhatEndsTheWait(t *testing.T) {
	for name, end := range map[string]func(*script){
		"a requested vacuum": func(c *script) { NewSweep(c.s).EndWait() },
		"a second node":      func(c *script) { c.alone = false },
		"a shortage of space": func(c *script) {
			if err := c.s.MayGrow(1 << 60); !ais.IsKind(err, ais.Exhausted) {
				c.t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := halfDead(t)
			c.vacuumDirty(always)
			end(c)
			c.pass(0)
			if got := c.s.Stats().Waiting; got != 0 || c.fullVolumes() != len(c.s.fileList()) {
				t.Errorf("%d bytes wait", got)
			}
			ended := c.now
			c.again(false, false)
			if got := c.s.Stats().EarlyEnds; c.alone && (got.From != ended || got.To != ended) {
				t.Errorf("after a restart: got %+v, want an early end at %d", got, ended)
			}
			c.pass(earlyEndsShown.Milliseconds())
			if got := c.s.Stats().EarlyEnds; got != (EarlyEnds{}) {
				t.Errorf("a day later: got %+v", got)
			}
		})
	}
}

func TestTheEndOfAWaitWakesNoDisk(t *testing.T) {
	c := halfDead(t)
	config := *c.s.config.Load()
	config.DiskSleeps = true
	c.must(c.s.SetConfig(config))
	c.vacuumDirty(always)
	c.pass(0)
	c.pass(copyTime.Milliseconds())
	if c.s.Stats().Waiting == 0 {
		t.Fatal("an idle disk was written to")
	}
	c.put("new", noise(4, 100))
	c.pass(0)
	if got := c.s.Stats().Waiting; got != 0 {
		t.Errorf("%d bytes wait although the disk is awake", got)
	}
}

func TestACopyThatLacksOlderDataSaysSo(t *testing.T) {
	for name, spoil := range map[string]func(c *script, file string) *fileCopy{
		"the newest volume is left out": func(c *script, file string) *fileCopy {
			k := c.beginCopy().finish()
			c.must(k.to.Remove(file))
			return k
		},
		"a volume is cut short": func(c *script, file string) *fileCopy {
			k := c.beginCopy().finish()
			content, err := k.to.ReadFile(file)
			c.must(errors.Join(err, k.to.WriteFileSync(file, content[:100_000])))
			return k
		},
		"a requested vacuum ends the wait": func(c *script, _ string) *fileCopy {
			k := c.beginCopy().list()
			NewSweep(c.s).EndWait()
			c.vacuumDirty(always)
			return k.finish()
		},
		"the copy takes too long": func(c *script, _ string) *fileCopy {
			k := c.beginCopy().list()
			c.vacuumDirty(always)
			c.pass(copyTime.Milliseconds())
			return k.finish()
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := halfDead(t)
			lost := c.s.file(c.payloadPlaceOf("large").Volume)
			c.s.inventory.due.Store(true)
			c.must(c.upkeep())
			restored := spoil(c, lost.path).restore()
			restored.put("new", noise(4, 100))
			restored.must(restored.stop(true))
			restored.epoch++
			s, err := Open(c.ctx, restored.options(false))
			c.must(err)
			restored.s = s
			restored.run()
			if got := s.Shortfall(); got == nil || !slices.Contains(got.Volumes, lost.id) || !s.Doubts().Key(plainBucket, "small") {
				t.Fatalf("got %+v and %d slots in doubt, want the loss of volume %s and all keys in doubt", got, s.Doubts().Count(), lost.id)
			}
			restored.has("new", noise(4, 100))
			c.must(s.DropDoubts())
			if _, err := restored.mem.Stat(s.lackingFile()); s.Shortfall() != nil || err == nil {
				t.Error("the loss is still reported")
			}
		})
	}
}

func TestOnlyTheCopyOfAStoppedStoreKeepsItsIndex(t *testing.T) {
	for _, startsAgain := range []bool{false, true} {
		c := halfDead(t)
		c.must(errors.Join(c.s.flushIndex(), c.s.renewOrigin(true)))
		k := c.beginCopy().list()
		index := slices.Index(k.todo, storeDir+"/"+indexName)
		k.todo = slices.Delete(k.todo, index, index+1)
		k.finish()
		if startsAgain {
			c.again(true, false)
			c.vacuumDirty(always)
		}
		k.todo = []string{storeDir + "/" + indexName}
		restored := k.finish().restore()
		restored.hasCoded()
		if (restored.rebuilt > 0) != startsAgain || restored.s.Shortfall() != nil {
			t.Errorf("started again: %v; got %d rebuilds and %+v", startsAgain, restored.rebuilt, restored.s.Shortfall())
		}
	}
}
