package shard

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestNoCrashBringsADamagedShardBack(t *testing.T) {
	m, f := durableFolder(t)
	v := nth(1)
	write(t, f, v, random(1, Align))
	if err := m.Corrupt(f.name(v), HeaderSize, 0x10); err != nil {
		t.Fatal(err)
	}
	if err := f.Verify(t.Context(), v, nil); !ais.IsKind(err, ais.Corrupt) {
		t.Fatalf("got %v, want Corrupt", err)
	}
	if err := f.Remove(v); err != nil {
		t.Fatal(err)
	}
	if _, err := m.Crash(nil, disk.LoseAll).Stat(f.name(v)); err == nil {
		t.Error("the damaged shard is back after a power loss")
	}
}
