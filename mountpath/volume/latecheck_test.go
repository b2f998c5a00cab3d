package volume

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// withSealed returns a stopped store whose volume i holds the object named i, and a copy of object 0.
func withSealed(t *testing.T, count int) (*script, []*file, map[string]kept) {
	c := newScript(t)
	var files []*file
	for i := range count {
		c.put(fmt.Sprint(i), noise(uint64(i), 3000))
		files = append(files, c.newVolume())
	}
	c.mark(5, 0, 7)
	c.keep()
	copies := c.keepCopies("0")
	c.must(c.stop(true))
	return c, files, copies
}

func TestOpenCostsTheSameWithTenTimesTheVolumes(t *testing.T) {
	cost := func(volumes int) int64 {
		c, _, _ := withSealed(t, volumes)
		var ops atomic.Int64
		c.mem.SetHook(func(op disk.Op) error {
			if strings.HasSuffix(op.Name, ".vol") {
				ops.Add(1)
			}
			return nil
		})
		c.reopen(false)
		defer c.has("0", noise(0, 3000))
		return ops.Load()
	}
	if few, many := cost(10), cost(100); many != few {
		t.Errorf("%d operations on 100 volumes, and %d on 10", many, few)
	}
}

func TestLateCheckFindsDamage(t *testing.T) {
	damages := map[string]func(*disk.Mem, string) error{
		"header":    wreckHeader,
		"truncated": func(m *disk.Mem, name string) error { return m.Truncate(name, headerEnd+64) },
		"empty":     func(m *disk.Mem, name string) error { return m.Truncate(name, 0) },
		"missing":   (*disk.Mem).Remove,
	}
	finders := map[string]func(*script, ais.VolumeID){
		"pass":       func(c *script, _ ais.VolumeID) { c.s.checkVolumes(c.ctx, false) },
		"inspection": func(c *script, _ ais.VolumeID) { c.inspectAll() },
		"vacuum":     func(c *script, id ais.VolumeID) { c.must(c.s.vacuum(c.ctx, c.s.file(id))) },
		"read": func(c *script, _ ais.VolumeID) {
			if _, err := readObject(c.s, plainBucket, "0", nil); !ais.IsKind(err, ais.Corrupt) {
				c.t.Errorf("got %v, want kind Corrupt", err)
			}
		},
	}
	for what, damage := range damages {
		for who, find := range finders {
			t.Run(what+"/"+who, func(t *testing.T) {
				c, files, copies := withSealed(t, checkedAtOpen+2)
				id := files[0].id
				c.must(damage(c.mem, files[0].path))
				c.reopen(false)
				find(c, id)
				c.must(c.s.quarantineChecked())
				if !slices.ContainsFunc(c.s.Inspections(), func(v Inspection) bool { return v.Volume == id && v.Lacking }) {
					t.Fatalf("the volume is not reported: %+v", c.s.Inspections())
				}
				c.wantMark("the index knows what was lost", 7, Mark{Version: 5}, true)
				c.repairAll(copies)
				if c.s.file(id) != nil {
					t.Error("the volume is still there after its repair")
				}
				c.has("0", noise(0, 3000))
			})
		}
	}
}

func TestTruncationIsReportedBeforeItsQuarantine(t *testing.T) {
	c, files, _ := withSealed(t, checkedAtOpen+2)
	c.must(c.mem.Truncate(files[0].path, headerEnd+64))
	c.reopen(false)
	c.s.checkVolumes(c.ctx, false)
	if !slices.ContainsFunc(c.s.Inspections(), func(v Inspection) bool { return v.Lacking }) {
		t.Errorf("the volume is not reported: %+v", c.s.Inspections())
	}
}

func TestRecordOfATruncatedVolumeIsNotPresent(t *testing.T) {
	c, files, copies := withSealed(t, checkedAtOpen+2)
	rec, _, err := decodeWire(copies["0"].records[0])
	c.must(err)
	reference := referenceTo(&rec, place{Volume: files[0].id, Off: headerEnd, Size: rec.Size()})
	c.must(c.mem.Truncate(files[0].path, headerEnd+64))
	c.reopen(false)
	if got, err := c.s.Presence(reference); got != Unusable || err != nil {
		t.Errorf("got presence %d and %v, want Unusable", got, err)
	}
}

func TestAdoptReplacesARecordOfAnUncheckedVolumeThatIsTruncated(t *testing.T) {
	c, files, copies := withSealed(t, checkedAtOpen+2)
	c.must(c.mem.Truncate(files[0].path, headerEnd+64))
	c.reopen(false)
	o, err := c.s.adoptable(copies["0"].records, AdoptOptions{Cold: true})
	c.must(err)
	if o == nil {
		t.Fatal("the store takes the lost record for present")
	}
	c.s.abandon(o)
}

func TestExtentOfAnUncheckedVolumeThatIsTruncatedIsMissing(t *testing.T) {
	c := newScript(t)
	c.put("large", noise(1, ais.InlineMax+1))
	row, _, err := c.s.rowAt(c.s.db, currentKey(nil, plainBucket, "large"))
	c.must(err)
	x, _, err := c.s.extentAt(c.s.db, row.First, 0)
	c.must(err)
	f := c.s.file(x.Place.Volume)
	c.s.retireFile(f)
	c.s.large.current = nil
	for i := range checkedAtOpen + 2 {
		c.put(fmt.Sprint(i), nil)
		c.newVolume()
	}
	c.keep()
	c.must(c.stop(true))
	c.must(c.mem.Truncate(f.path, headerEnd+64))
	c.reopen(false)
	if !c.s.file(f.id).unchecked() {
		t.Fatal("the volume was checked at the start")
	}
	if present, err := c.s.HasExtent(row.First, 0); present || err != nil {
		t.Errorf("got %v and %v, want a missing extent", present, err)
	}
}

func TestRebuildRemembersTruncationFoundLate(t *testing.T) {
	c, files, _ := withSealed(t, checkedAtOpen+2)
	c.must(c.mem.Truncate(files[0].path, headerEnd+64))
	c.reopen(false)
	c.s.checkVolumes(c.ctx, false)
	c.must(c.s.quarantineChecked())
	c.must(c.stop(false))
	c.reopen(true)
	c.wantMark("a key is lost", 7, Mark{}, false)
	c.has("1", noise(1, 3000))
}

func TestSwappedVolumeStopsTheStore(t *testing.T) {
	c, files, _ := withSealed(t, checkedAtOpen+2)
	other, err := c.mem.ReadFile(files[1].path)
	c.must(err)
	c.must(c.mem.WriteFileSync(files[0].path, other))
	c.reopen(false)
	_, err = readObject(c.s, plainBucket, "0", nil)
	if !ais.IsKind(err, ais.Unavailable) || !strings.Contains(fmt.Sprint(c.s.Err()), "does not belong") {
		t.Errorf("read: %v; store: %v; want the volume refused", err, c.s.Err())
	}
}

// One header cannot be read once, and another one never.
func TestIdleStoreChecksAllVolumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, files, _ := withSealed(t, checkedAtOpen+2)
		var failed atomic.Bool
		c.mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpRead && (op.Name == files[0].path || op.Name == files[1].path && !failed.Swap(true)) {
				return syscall.EIO
			}
			return nil
		})
		b := newBench(t, c.mem)
		b.epoch = c.epoch
		b.config.VacuumAsked = true
		b.start()
		defer b.end()
		unchecked := func() bool {
			return slices.ContainsFunc(b.s.Inspections(), func(v Inspection) bool { return v.Unchecked })
		}
		if !unchecked() {
			t.Error("no volume is reported as unchecked")
		}
		<-time.After((lateCheckPasses + 1) * lateCheckPause)
		if got := b.s.Stats().Quarantined; got != 1 || unchecked() {
			t.Errorf("%d volumes in quarantine, want 1; some unchecked: %v", got, unchecked())
		}
	})
}
