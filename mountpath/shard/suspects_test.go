package shard

import (
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestDamageOutlastsARestart(t *testing.T) {
	m, f := durableFolder(t)
	rotten := []ais.VolumeID{nth(100), nth(101)}
	write(t, f, rotten[1], random(1, Align))
	for _, v := range rotten {
		if err := m.Corrupt(f.name(v), HeaderSize, 0x10); err != nil {
			t.Fatal(err)
		}
		if f.Verify(t.Context(), v, nil) == nil {
			t.Fatal("the damage is not found")
		}
	}
	for restart := range 3 {
		f.Close()
		if restart == 0 {
			f.suspect(nth(0)) // a late reader must not erase the list
		}
		f = openOn(t, m)
		if !f.Damaged(rotten[0]) || !f.Damaged(rotten[1]) {
			t.Fatalf("restart %d: a shard counts as intact", restart)
		}
	}
	f.Close()
}

func TestARestartClearsAShardThatCanBeReadAgain(t *testing.T) {
	m, f := durableFolder(t)
	m.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpRead {
			return syscall.EIO
		}
		return nil
	})
	_ = f.ReadAt(nth(100), make([]byte, Align), HeaderSize)
	m.SetHook(nil)
	if _, err := m.Stat(f.suspectsName()); err != nil {
		t.Fatal(err)
	}
	f.Close()
	f = openOn(t, m)
	defer f.Close()
	if _, err := m.Stat(f.suspectsName()); err == nil || f.Damaged(nth(100)) {
		t.Errorf("got damaged: %t, and %v for the list; want an intact shard and no list", f.Damaged(nth(100)), err)
	}
}
