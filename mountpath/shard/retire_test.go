package shard

import (
	"errors"
	"testing"

	"github.com/ais/ais/internal/disk"
)

func TestARetiredShardStaysUntilItIsDue(t *testing.T) {
	m := disk.NewMem(disk.Options{})
	f := openOn(t, m)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	tend := func(now int64) {
		t.Helper()
		must(f.Space().TendLeftovers(true, now, func(since int64) bool { return now-since >= 100 }))
	}
	freed, again := nth(1), nth(2)
	write(t, f, freed, random(1, Align))
	write(t, f, again, random(2, Align))
	tend(1)
	must(f.Retire(freed))
	must(f.Retire(again))
	tend(10)
	if f.Len() != 0 || !OnDisk(m, testDir, freed) || f.Space().LeftoverBytes() < 4*Align {
		t.Fatalf("the folder has %d shards, and %d bytes are left over", f.Len(), f.Space().LeftoverBytes())
	}
	write(t, f, again, random(2, Align))
	tend(109)
	if !OnDisk(m, testDir, freed) {
		t.Fatal("the file has gone early")
	}
	tend(110)
	if OnDisk(m, testDir, freed) || !OnDisk(m, testDir, again) || f.Space().LeftoverBytes() != 0 {
		t.Errorf("the due file is there: %v; the one that was written again: %v", OnDisk(m, testDir, freed), OnDisk(m, testDir, again))
	}
}

func TestARestartDoesNotProlongTheWaitOfAShard(t *testing.T) {
	m := disk.NewMem(disk.Options{})
	write(t, openOn(t, m), nth(1), random(1, Align))
	for _, now := range []int64{10, 110} {
		f := openOn(t, m)
		due := func(since int64) bool { return now-since >= 100 }
		if !f.Has(nth(1)) {
			t.Fatalf("a start at %d does not find the shard", now)
		}
		for _, err := range []error{f.Space().TendLeftovers(true, now, due), f.Retire(nth(1)), f.Space().TendLeftovers(true, now, due)} {
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	if OnDisk(m, testDir, nth(1)) {
		t.Error("the file is still there")
	}
}

// snapshotFS keeps the space of removed files.
type snapshotFS struct{ disk.FS }

func (s snapshotFS) Remove(name string) error { return s.Rename(name, name+".snapshot") }

func TestTheSpaceOfAFreedShardIsOwedUntilItComesBack(t *testing.T) {
	for _, c := range []struct{ snapshot, kept bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
		var fsys disk.FS = disk.NewMem(disk.Options{Capacity: 64 << 20})
		if c.snapshot {
			fsys = snapshotFS{fsys}
		}
		f := openOn(t, fsys)
		write(t, f, nth(1), random(1, 16*Align))
		tend := func() error { return f.Space().TendLeftovers(c.kept, 1, func(int64) bool { return true }) }
		if err := errors.Join(tend(), f.Retire(nth(1)), tend()); err != nil {
			t.Fatal(err)
		}
		if owed := f.Space().Owed(); (owed > 0) != c.snapshot {
			t.Errorf("%+v: %d bytes are owed", c, owed)
		}
	}
}
